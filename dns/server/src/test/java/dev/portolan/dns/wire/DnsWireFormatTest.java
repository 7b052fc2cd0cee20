package dev.portolan.dns.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.QueryDecoder.Result;

import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Tests the decoder and the encoder against dnsjava. */
class DnsWireFormatTest {
    private static final DomainName NAME = DomainName.parse("cart.boutique.svc.clusterset.local.");

    @Test
    void decodesQueryFromDnsjava() throws IOException {
        Message message =
                Message.newQuery(
                        Record.newRecord(
                                Name.fromString("Cart.Boutique.svc.clusterset.local."),
                                Type.SRV,
                                DClass.IN));
        message.addRecord(new OPTRecord(1232, 0, 0, 0x8000), Section.ADDITIONAL);
        byte[] bytes = message.toWire();

        var valid = (Result.Valid) QueryDecoder.decode(bytes, bytes.length);

        Query query = valid.query();
        assertThat(query.id()).isEqualTo(message.getHeader().getID());
        assertThat(query.name()).isEqualTo(NAME);
        assertThat(query.name().toString()).isEqualTo("Cart.Boutique.svc.clusterset.local.");
        assertThat(query.type()).isEqualTo(Type.SRV);
        assertThat(query.recursionDesired()).isTrue();
        assertThat(query.udpLimit()).isEqualTo(1232);
        assertThat(query.dnssecOk()).isTrue();
    }

    @Test
    void dnsjavaDecodesEncodedReply() throws IOException {
        var soa =
                ResourceRecord.soa(
                        DomainName.parse("clusterset.local."),
                        5,
                        DomainName.parse("ns.dns.clusterset.local."),
                        DomainName.parse("hostmaster.clusterset.local."),
                        (1L << 32) - 1,
                        5);
        Reply reply =
                Reply.answer(
                                "test",
                                List.of(ResourceRecord.address(NAME, 5, new byte[] {10, 0, 0, 1})),
                                List.of(ResourceRecord.srv(NAME, 5, 0, 100, 80, NAME)))
                        .withSections(
                                List.of(
                                        ResourceRecord.address(NAME, 5, new byte[] {10, 0, 0, 1}),
                                        ResourceRecord.txt(NAME, 5, "1.0.0"),
                                        ResourceRecord.name(NAME, RecordType.PTR, 5, NAME)),
                                List.of(soa),
                                List.of(ResourceRecord.srv(NAME, 5, 0, 100, 80, NAME)));

        Message message = encode(Query.of(NAME, RecordType.A), reply, 1232);

        assertThat(message.getHeader().getFlag(org.xbill.DNS.Flags.AA)).isTrue();
        assertThat(message.getSection(Section.ANSWER)).hasSize(3);
        assertThat(message.getSection(Section.AUTHORITY).getFirst().rdataToString())
                .isEqualTo(
                        "ns.dns.clusterset.local. hostmaster.clusterset.local. 4294967295 7200 1800"
                                + " 86400 5");
        assertThat(message.getSection(Section.ADDITIONAL).getFirst().rdataToString())
                .isEqualTo("0 100 80 cart.boutique.svc.clusterset.local.");
    }

    @Test
    void truncatesAtRecordBoundaryAndSetsTc() throws IOException {
        List<ResourceRecord> records = new ArrayList<>();
        for (int i = 0; i < 4000; i++) {
            records.add(
                    ResourceRecord.address(
                            DomainName.below(NAME, "endpoint-" + i),
                            5,
                            new byte[] {10, 0, (byte) (i >> 8), (byte) i}));
        }
        Reply reply = Reply.answer("test", records, List.of());
        for (int limit : new int[] {512, 1232, 4096, ReplyEncoder.MAX_MESSAGE_BYTES}) {
            var encoder = new ReplyEncoder();
            int length = encoder.encode(Query.of(NAME, RecordType.A), reply, limit);
            Message message = new Message(Arrays.copyOf(encoder.buffer(), length));

            assertThat(length).isLessThanOrEqualTo(limit).isGreaterThan(limit - 64);
            assertThat(message.getHeader().getFlag(org.xbill.DNS.Flags.TC)).isTrue();
            int last = message.getSection(Section.ANSWER).size() - 1;
            assertThat(message.getSection(Section.ANSWER).getLast().rdataToString())
                    .isEqualTo("10.0." + (last >> 8) + "." + (last & 0xff));
        }
    }

    @Test
    void dropsOversizedOptionButKeepsCookie() throws IOException {
        Message request = Message.newQuery(Record.newRecord(Name.root, Type.A, DClass.IN));
        request.addRecord(new OPTRecord(512, 0, 0), Section.ADDITIONAL);
        byte[] bytes = request.toWire();
        Query query = ((Result.Valid) QueryDecoder.decode(bytes, bytes.length)).query();
        Reply reply =
                Reply.answer("test", List.of(), List.of())
                        .with(EdnsOption.extendedError(0, "x".repeat(470)))
                        .with(new EdnsOption(EdnsOption.COOKIE, new byte[24]));

        Message response = encode(query, reply, 512);

        assertThat(response.getOPT().getOptions())
                .extracting(option -> option.getCode())
                .containsExactly(EdnsOption.COOKIE);
        assertThat(response.getHeader().getFlag(org.xbill.DNS.Flags.TC)).isTrue();
        assertThat(encode(query, reply, 1232).getOPT().getOptions()).hasSize(2);
    }

    @Test
    void encoderResetsBetweenMessages() throws IOException {
        var encoder = new ReplyEncoder();
        Reply reply =
                Reply.answer(
                        "test", List.of(ResourceRecord.address(NAME, 5, new byte[4])), List.of());
        int first = encoder.encode(Query.of(NAME, RecordType.A), reply, 512);
        byte[] before = Arrays.copyOf(encoder.buffer(), first);
        encoder.encode(Query.of(DomainName.parse("other.example."), RecordType.A), reply, 512);
        int again = encoder.encode(Query.of(NAME, RecordType.A), reply, 512);

        assertThat(Arrays.copyOf(encoder.buffer(), again)).isEqualTo(before);
    }

    /** Stale bytes from an earlier message can look like a suffix of the name being written. */
    @Test
    void doesNotCompressNameAgainstItself() {
        var encoder = new ReplyEncoder();
        var random = new SplittableRandom(1);
        for (int i = 0; i < 5000; i++) {
            String name = "x.".repeat(random.nextInt(1, 100)) + "y" + random.nextInt(100) + ".";
            Query query = Query.of(DomainName.parse(name), Type.A);

            assertThat(encoder.encode(query, Reply.failure(0, "", ""), 512))
                    .as(name)
                    .isEqualTo(12 + query.name().length() + 4);
        }
    }

    @Test
    void splitsTransferAcrossMessages() throws IOException {
        List<ResourceRecord> records = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            records.add(
                    ResourceRecord.address(
                            DomainName.below(NAME, "host-" + i),
                            5,
                            new byte[] {10, 0, (byte) (i >> 8), (byte) i}));
        }
        Reply reply = Reply.answer("test", records, List.of());
        var encoder = new ReplyEncoder();
        List<String> received = new ArrayList<>();
        int messages = 0;
        while (received.size() < records.size()) {
            int length =
                    encoder.encodeTransferPart(
                            Query.of(NAME, RecordType.AXFR), reply, received.size());
            Message message = new Message(Arrays.copyOf(encoder.buffer(), length));
            assertThat(message.getSection(Section.ANSWER)).hasSize(encoder.answerCount());
            assertThat(message.getHeader().getFlag(org.xbill.DNS.Flags.TC)).isFalse();
            message.getSection(Section.ANSWER).forEach(record -> received.add(record.toString()));
            messages++;
        }

        assertThat(messages).isGreaterThan(1);
        assertThat(received).isEqualTo(records.stream().map(ResourceRecord::toString).toList());
    }

    @Test
    void decodesIxfrSerial() throws IOException {
        Name zone = Name.fromString("example.org.");
        Message message = Message.newQuery(Record.newRecord(zone, Type.IXFR, DClass.IN));
        message.addRecord(
                new org.xbill.DNS.SOARecord(
                        zone, DClass.IN, 0, zone, zone, 4_000_000_000L, 1, 2, 3, 4),
                Section.AUTHORITY);
        byte[] bytes = message.toWire();

        assertThat(QueryDecoder.decode(bytes, bytes.length))
                .isInstanceOfSatisfying(
                        Result.Valid.class,
                        valid -> assertThat(valid.query().serial()).hasValue(4_000_000_000L));
    }

    @Test
    void extractsTargetFromRdata() {
        DomainName target = DomainName.parse("Target.example.");

        assertThat(ResourceRecord.srv(NAME, 5, 1, 2, 3, target).target()).contains(target);
        assertThat(ResourceRecord.name(NAME, RecordType.CNAME, 5, target).target())
                .contains(target);
        assertThat(ResourceRecord.address(NAME, 5, new byte[4]).target()).isEmpty();
    }

    @Test
    void answersEdnsWithEdns() throws IOException {
        var query =
                new Query(
                        7,
                        0,
                        HeaderFlags.RECURSION_DESIRED,
                        NAME,
                        RecordType.A,
                        RecordType.CLASS_IN,
                        Optional.of(new Query.Edns(1400, 0, true, List.of())));

        Message message = encode(query, Reply.failure(ResponseCode.BADVERS, "", ""), 1232);

        assertThat(message.getOPT().getPayloadSize()).isEqualTo(1400);
        assertThat(message.getOPT().getFlags()).isEqualTo(0x8000);
        assertThat(message.getRcode()).isEqualTo(ResponseCode.BADVERS);
    }

    @Test
    void ignoresResponsesAndShortPackets() throws IOException {
        Message response = Message.newQuery(Record.newRecord(Name.root, Type.NS, DClass.IN));
        response.getHeader().setFlag(org.xbill.DNS.Flags.QR);
        byte[] bytes = response.toWire();

        assertThat(QueryDecoder.decode(bytes, bytes.length)).isInstanceOf(Result.Ignored.class);
        assertThat(QueryDecoder.decode(new byte[11], 11)).isInstanceOf(Result.Ignored.class);
    }

    @Test
    void decoderSurvivesRandomMutations() throws IOException {
        Message message =
                Message.newQuery(
                        Record.newRecord(Name.fromString("a.b.example."), Type.A, DClass.IN));
        message.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
        byte[] original = message.toWire();
        var random = new SplittableRandom(20260101);
        for (int round = 0; round < 200_000; round++) {
            byte[] mutated = original.clone();
            for (int change = random.nextInt(1, 6); change > 0; change--) {
                mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            }
            int length = random.nextInt(mutated.length + 1);
            Result result = QueryDecoder.decode(mutated, length);
            if (result instanceof Result.Valid valid) {
                assertThat(valid.query().name().length()).isBetween(1, 255);
            }
        }
    }

    @Test
    void rejectsInvalidNames() {
        assertThatThrownBy(() -> DomainName.parse("a..b"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> DomainName.parse("x".repeat(64) + ".org"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> DomainName.parse("abcdefg.".repeat(33)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void zoneMatchRespectsLabelBoundaries() {
        assertThat(NAME.isWithin(DomainName.parse("ClusterSet.Local"))).isTrue();
        assertThat(NAME.isWithin(DomainName.parse("set.local"))).isFalse();
        assertThat(NAME.isWithin(DomainName.ROOT)).isTrue();
        assertThat(NAME.isWithin(NAME)).isTrue();
    }

    private static Message encode(Query query, Reply reply, int limit) throws IOException {
        var encoder = new ReplyEncoder();
        int length = encoder.encode(query, reply, limit);
        return new Message(Arrays.copyOf(encoder.buffer(), length));
    }
}
