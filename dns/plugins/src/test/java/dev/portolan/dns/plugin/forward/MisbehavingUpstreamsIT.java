package dev.portolan.dns.plugin.forward;

import static dev.portolan.dns.plugin.forward.FakeUpstream.addressResponse;
import static dev.portolan.dns.plugin.forward.FakeUpstream.emptyResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.DnsTestServers;
import dev.portolan.dns.fixture.ExternalNameServer;
import dev.portolan.dns.plugin.forward.FakeUpstream.WireResponder;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Gives Portolan and a real CoreDNS the same Corefile, misbehaving upstreams and queries. Both must
 * give the outcomes of one table, which marks the intended differences.
 */
class MisbehavingUpstreamsIT {
    private static final String ANSWER = "NOERROR 1";
    private static final String TRUNCATED = "NOERROR 0 tc";
    private static final int ANCOUNT = 6;
    private static final int ARCOUNT = 10;

    private enum Client {
        PLAIN,
        EDNS,
        TCP
    }

    /** A query, and the response code, number of answers and TC flag that each server gives. */
    private record Step(Client client, String portolan, String coreDns) {}

    private record Case(String name, String directives, WireResponder upstream, List<Step> steps) {}

    private final ForwardFixture fixture = new ForwardFixture();
    private final int port = LoopbackPorts.allocate();
    private final AtomicInteger probes = new AtomicInteger();
    private final List<Case> cases = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void portolanCopes() throws Exception {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (var _ = DnsTestServers.start(startUpstreams(), registry)) {
            check(Step::portolan);
        }
    }

    @Test
    @Tag("slow")
    void coreDnsCopes(@TempDir Path directory) throws Exception {
        try (var server = ExternalNameServer.coreDns(directory, startUpstreams())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> server.log().contains("CoreDNS-"));
            check(Step::coreDns);
        }
    }

    private void addEdnsCases() {
        Step[] fallsBack = {both(Client.EDNS, "FORMERR 0"), both(Client.PLAIN, ANSWER)};
        add(
                "edns-formerr",
                "",
                onEdns(query -> emptyResponse(query, Rcode.FORMERR).toWire()),
                fallsBack);
        add("edns-bare-formerr", "", onEdns(query -> bareHeader(query, Rcode.FORMERR)), fallsBack);
        add("edns-bare-notimp", "", onEdns(query -> bareHeader(query, Rcode.NOTIMP)), fallsBack);
        add(
                "edns-header-with-counts",
                "",
                onEdns(query -> Arrays.copyOf(emptyResponse(query, Rcode.FORMERR).toWire(), 12)),
                fallsBack);
        add("edns-ignored", "", always(query -> answer(query)), both(Client.EDNS, ANSWER));
        add(
                "edns-dropped",
                "",
                (query, _) -> query.getOPT() == null ? List.of(answer(query)) : List.of(),
                both(Client.PLAIN, ANSWER));
        add(
                "edns-counted-but-absent",
                "",
                always(query -> withCount(answer(query), ARCOUNT, 1)),
                both(Client.EDNS, ANSWER),
                both(Client.TCP, ANSWER));
        add("edns-unasked", "", withOption(""), both(Client.PLAIN, ANSWER));
        add("edns-short-cookie", "", withOption("000a0003010203"), both(Client.EDNS, ANSWER));
        add(
                "edns-subnet-without-family",
                "",
                withOption("0008000400000000"),
                both(Client.EDNS, ANSWER));
        addBlock(
                "large-datagrams-lost",
                "bufsize 512\nforward . UPSTREAM",
                (query, _) ->
                        query.getOPT().getPayloadSize() > 512 ? List.of() : List.of(answer(query)),
                both(Client.EDNS, ANSWER));
        addBlock(
                "edns-behind-cache",
                "cache\nforward . UPSTREAM",
                onEdns(query -> bareHeader(query, Rcode.FORMERR)),
                both(Client.EDNS, "FORMERR 0"),
                // The cache of CoreDNS 1.8.4 adds EDNS to every query.
                new Step(Client.PLAIN, ANSWER, "FORMERR 0"));
    }

    private void addTruncationCases() {
        WireResponder truncates = overUdp(query -> withTc(emptyResponse(query, 0).toWire()));
        add("truncated", "", truncates, both(Client.EDNS, TRUNCATED), both(Client.TCP, ANSWER));
        Step[] retries = {
            both(Client.PLAIN, ANSWER), both(Client.EDNS, ANSWER), both(Client.TCP, ANSWER)
        };
        add("prefer-udp", "prefer_udp", truncates, retries);
        add(
                "prefer-udp-bare-header",
                "prefer_udp",
                overUdp(query -> withTc(bareHeader(query, 0))),
                retries);
        add(
                "prefer-udp-always-truncated",
                "prefer_udp",
                always(query -> withTc(answer(query))),
                both(Client.EDNS, ANSWER + " tc"));
        // Later versions of CoreDNS set TC too.
        add(
                "cut-in-a-record",
                "",
                overUdp(query -> Arrays.copyOf(answer(query), answer(query).length - 2)),
                new Step(Client.EDNS, TRUNCATED, "SERVFAIL 0"));
        add(
                "cut-between-records",
                "",
                overUdp(query -> withCount(manyAnswers(query, 40), ANCOUNT, 50)),
                new Step(Client.EDNS, TRUNCATED, "NOERROR 40"));
        add(
                "answers-overcounted",
                "",
                always(query -> withCount(answer(query), ANCOUNT, 2)),
                both(Client.EDNS, ANSWER),
                both(Client.TCP, ANSWER));
    }

    private void addMessageCases() {
        Step[] twice = {
            both(Client.EDNS, ANSWER),
            both(Client.EDNS, ANSWER),
            both(Client.TCP, ANSWER),
            both(Client.TCP, ANSWER)
        };
        add("duplicates", "", (query, _) -> List.of(answer(query), answer(query)), twice);
        add(
                "wrong-id-first",
                "",
                (query, _) ->
                        List.of(
                                withCount(answer(query), 0, query.getHeader().getID() ^ 1),
                                answer(query)),
                twice);
        add("trailing-bytes", "", always(query -> append(answer(query), "ffffff")), twice);
        add("upper-case", "", always(query -> answer(renamed(query, "UPPER-CASE."))), twice);
        add(
                "other-question",
                "",
                always(query -> answer(renamed(query, "other."))),
                both(Client.EDNS, "FORMERR 0"));
        add(
                "bare-refused",
                "",
                always(query -> bareHeader(query, Rcode.REFUSED)),
                both(Client.EDNS, "FORMERR 0"));
        add(
                "refused",
                "",
                always(query -> emptyResponse(query, Rcode.REFUSED).toWire()),
                both(Client.EDNS, "REFUSED 0"));
        add(
                "ttl-with-high-bit",
                "",
                withRecord(Type.A, "ffffffff", "c0000201"),
                both(Client.EDNS, ANSWER));
        add("empty-txt", "", withRecord(Type.TXT, "0000003c", ""), both(Client.EDNS, ANSWER));
        add("unknown-type", "", withRecord(65_280, "0000003c", "c00c"), both(Client.EDNS, ANSWER));
        add(
                "compressed-srv",
                "",
                withRecord(Type.SRV, "0000003c", "000100010050c00c"),
                both(Client.EDNS, ANSWER));
        add(
                "short-ds",
                "",
                withRecord(Type.DS, "0000003c", "00010802abcd"),
                both(Client.EDNS, ANSWER));
        // Portolan relays no record that breaks the format of its type.
        var malformed = new Step(Client.TCP, "SERVFAIL 0", ANSWER);
        add(
                "https-lacks-mandatory-key",
                "",
                withRecord(Type.HTTPS, "0000003c", "000100000000020003"),
                malformed);
        add(
                "loc-of-version-1",
                "",
                withRecord(Type.LOC, "0000003c", "01121613899e5d5c70f2a5f800989680"),
                malformed);
        add("empty-address", "", withRecord(Type.A, "0000003c", ""), malformed);
    }

    /** Starts the upstreams, and returns a Corefile with one zone for each. */
    private String startUpstreams() throws IOException {
        addEdnsCases();
        addTruncationCases();
        addMessageCases();
        var corefile = new StringBuilder();
        for (Case each : cases) {
            corefile.append(
                    block(
                            each.name(),
                            each.directives().replace("UPSTREAM", start(each.upstream()))));
        }
        String refusesProbes =
                start((query, _) -> {
                    if (query.getQuestion().getType() == Type.NS) {
                        probes.incrementAndGet();
                        return List.of(bareHeader(query, Rcode.REFUSED));
                    }
                    if (query.getQuestion().getName().getLabelString(0).equals("fail")) {
                        throw new EOFException();
                    }
                    return List.of(answer(query));
                });
        String fallback = start(always(query -> manyAnswers(query, 2)));
        return corefile
                + block(
                        "probed",
                        "forward . %s %s {\npolicy sequential\nforce_tcp\nhealth_check 10ms\n}"
                                .formatted(refusesProbes, fallback));
    }

    private void check(Function<Step, String> expected) throws IOException {
        var softly = new SoftAssertions();
        for (Case each : cases) {
            for (Step step : each.steps()) {
                softly.assertThat(ask(each.name(), step.client()))
                        .as("%s, %s", each.name(), step.client())
                        .isEqualTo(expected.apply(step));
            }
        }
        softly.assertAll();

        // A failed query starts the probes. Their refusal is a sign of life.
        assertThat(ask("fail.probed", Client.EDNS)).isEqualTo("NOERROR 2");
        await().until(() -> probes.get() > 0);
        await().during(Duration.ofMillis(300))
                .until(() -> ask("probed", Client.EDNS).equals(ANSWER));
    }

    private String ask(String zone, Client client) throws IOException {
        var query =
                Message.newQuery(Record.newRecord(Name.fromString(zone + "."), Type.A, DClass.IN));
        if (client != Client.PLAIN) {
            query.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
        }
        var response =
                ByteBuffer.wrap(
                        client == Client.TCP
                                ? sendOverTcp(query.toWire())
                                : sendOverUdp(query.toWire()));
        int flags = response.getShort(2);
        return Rcode.string(flags & 0xf)
                + " "
                + response.getShort(ANCOUNT)
                + ((flags & 0x200) == 0 ? "" : " tc");
    }

    private byte[] sendOverUdp(byte[] query) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(20_000);
            socket.send(
                    new DatagramPacket(
                            query, query.length, InetAddress.getLoopbackAddress(), port));
            var response = new DatagramPacket(new byte[4096], 4096);
            socket.receive(response);
            return response.getData();
        }
    }

    private byte[] sendOverTcp(byte[] query) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(2 + query.length)
                                    .putShort((short) query.length)
                                    .put(query)
                                    .array());
            var input = new DataInputStream(socket.getInputStream());
            return input.readNBytes(input.readUnsignedShort());
        }
    }

    private void add(String name, String option, WireResponder upstream, Step... steps) {
        addBlock(name, "forward . UPSTREAM {\n" + option + "\n}", upstream, steps);
    }

    private void addBlock(String name, String directives, WireResponder upstream, Step... steps) {
        cases.add(new Case(name, directives, upstream, List.of(steps)));
    }

    private static Step both(Client client, String outcome) {
        return new Step(client, outcome, outcome);
    }

    private String start(WireResponder responder) throws IOException {
        FakeUpstream upstream = fixture.closeAfterTest(FakeUpstream.withAddress(1));
        upstream.answerOnWireWith(responder);
        return upstream.address();
    }

    private String block(String zone, String directives) {
        return "%s:%d {\nbind 127.0.0.1\n%s\n}\n".formatted(zone, port, directives);
    }

    private static WireResponder always(Function<Message, byte[]> response) {
        return (query, _) -> List.of(response.apply(query));
    }

    private static WireResponder onEdns(Function<Message, byte[]> response) {
        return always(query -> query.getOPT() == null ? answer(query) : response.apply(query));
    }

    private static WireResponder overUdp(Function<Message, byte[]> response) {
        return (query, tcp) -> List.of(tcp ? answer(query) : response.apply(query));
    }

    /** Answers with an OPT record that has these options, in hexadecimal. */
    private static WireResponder withOption(String options) {
        String opt = "00002904d000000000%04x%s".formatted(options.length() / 2, options);
        return always(query -> withCount(append(answer(query), opt), ARCOUNT, 1));
    }

    /** Answers with one record, whose TTL and data are in hexadecimal. */
    private static WireResponder withRecord(int type, String ttl, String data) {
        String record = "c00c%04x0001%s%04x%s".formatted(type, ttl, data.length() / 2, data);
        return always(
                query -> withCount(append(emptyResponse(query, 0).toWire(), record), ANCOUNT, 1));
    }

    private static byte[] answer(Message query) {
        return addressResponse(query, 1).toWire();
    }

    private static byte[] manyAnswers(Message query, int count) {
        Message response = emptyResponse(query, 0);
        for (int i = 0; i < count; i++) {
            response.addRecord(
                    addressResponse(query, i).getSection(Section.ANSWER).getFirst(),
                    Section.ANSWER);
        }
        return response.toWire();
    }

    private static byte[] bareHeader(Message query, int code) {
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setRcode(code);
        return response.toWire();
    }

    private static Message renamed(Message query, String name) {
        var renamed = Message.newQuery(query.getQuestion().withName(Name.fromConstantString(name)));
        renamed.getHeader().setID(query.getHeader().getID());
        return renamed;
    }

    private static byte[] withCount(byte[] message, int offset, int count) {
        return ByteBuffer.wrap(message).putShort(offset, (short) count).array();
    }

    private static byte[] withTc(byte[] message) {
        message[2] |= 2;
        return message;
    }

    private static byte[] append(byte[] message, String hex) {
        return HexFormat.of().parseHex(HexFormat.of().formatHex(message) + hex);
    }
}
