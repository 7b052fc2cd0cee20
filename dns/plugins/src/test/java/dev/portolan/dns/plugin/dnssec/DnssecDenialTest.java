package dev.portolan.dns.plugin.dnssec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tests the NSEC records that the {@code dnssec} plugin generates on the fly. The next name must be
 * the owner's immediate successor (RFC 4471), even at the length limit of 255 bytes. Otherwise an
 * attacker could replay the signed record to deny names that exist.
 */
class DnssecDenialTest {
    /** A name of 251 bytes, which leaves room for a label of three. */
    private static final String SUFFIX = "p." + ("x".repeat(60) + ".").repeat(4) + "org.";

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "a., \\000.a.p",
        "ab., ab\\000.p",
        "abc., abd.p",
        "abZ., ab{.p",
        "ab\\@., ab[.p",
        "a\\255\\255., b.p",
        "\\255\\255\\255., p\\000"
    })
    void nextNameIsTheImmediateSuccessor(String prefix, String expected) throws IOException {
        var nsec =
                (NSECRecord)
                        CompactDenial.forNxDomain(DomainName.parse(prefix + SUFFIX), 30).toRecord();

        assertThat(nsec.getNext())
                .isEqualTo(new Name(expected + SUFFIX.substring(1)))
                .isGreaterThan(nsec.getName());
    }

    @Test
    void presignedReferralGetsNoSecondProof() throws Exception {
        List<ResourceRecord> authority =
                List.of(
                        record(Type.NS, "ns.net."),
                        record(Type.NSEC, "z.org. NS RRSIG NSEC"),
                        record(
                                Type.RRSIG,
                                "NSEC 13 2 30 20300101000000 20200101000000 1 org. AAAA"));
        Reply referral =
                Reply.answer("file", List.of(), List.of())
                        .withSections(List.of(), authority, List.of());

        assertThat(sign(Type.A, referral).authority()).isEqualTo(authority);
    }

    @Test
    void aQueryForNsecIsAnsweredWithTheDenial() throws Exception {
        Reply reply =
                sign(
                        Type.NSEC,
                        Reply.negative(
                                "file", ResponseCode.NOERROR, record(Type.SOA, "a. b. 1 2 3 4 5")));

        assertThat(reply.answers())
                .extracting(ResourceRecord::type)
                .containsExactly(Type.NSEC, Type.RRSIG);
        assertThat(((NSECRecord) reply.answers().getFirst().toRecord()).getTypes())
                .contains(Type.NSEC, Type.RRSIG);
    }

    @Test
    void signsOnlyTheFirstAddressesOfALargeSrvResponse() throws Exception {
        List<ResourceRecord> addresses =
                IntStream.range(0, 2_000)
                        .mapToObj(i ->
                                ResourceRecord.address(
                                        DomainName.parse(i + ".org"), 30, new byte[4]))
                        .toList();

        Reply reply =
                sign(
                        Type.SRV,
                        Reply.answer(
                                "file", List.of(record(Type.SRV, "0 0 80 0.org.")), addresses));

        assertThat(reply.additional()).hasSize(2 * 64);
    }

    private Reply sign(int type, Reply unsigned) throws Exception {
        DnssecKeyFiles.write(directory.resolve("K"), "org.", DnssecKeyFiles.ZSK_FLAGS);
        Query query =
                Query.of(DomainName.parse("sub.org"), type)
                        .withEdns(Optional.of(new Query.Edns(1232, 0, true, List.of())));
        return PluginUnderTest.of("dnssec org {\nkey file " + directory.resolve("K") + "\n}")
                .query(query, _ -> unsigned);
    }

    private static ResourceRecord record(int type, String data) throws IOException {
        return ResourceRecord.of(
                Record.fromString(new Name("sub.org."), type, DClass.IN, 30, data, Name.root));
    }
}
