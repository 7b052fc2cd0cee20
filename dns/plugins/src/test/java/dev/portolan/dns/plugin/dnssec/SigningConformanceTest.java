package dev.portolan.dns.plugin.dnssec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.PluginSetupRunner;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSKEYRecord;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.Name;
import org.xbill.DNS.RRSIGRecord;
import org.xbill.DNS.RRset;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks signed answers and denials against CoreDNS's test tables. The cases include no private
 * key, so the test compares which RRsets are signed and verifies the signatures with a generated
 * key.
 */
class SigningConformanceTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private static final AtomicInteger PASSED = new AtomicInteger();

    @TempDir Path directory;

    private DNSKEYRecord key;
    private Plugin plugin;
    private UnsignedZoneHandler zone;

    private void start(String fixtureName) throws Exception {
        JsonNode fixture = ConformanceData.dnsFixture(fixtureName);
        String origin = fixture.path("origin").asText("miek.nl.");
        key = DnssecKeyFiles.write(directory.resolve("Kzone"), origin, DnssecKeyFiles.KSK_FLAGS);
        plugin =
                PluginSetupRunner.plugin(
                        "dnssec",
                        new DnssecSetup(),
                        "dnssec "
                                + origin
                                + " {\nkey file "
                                + directory.resolve("Kzone.key")
                                + "\n}",
                        () -> NOW,
                        new ServerContext());
        zone = new UnsignedZoneHandler(origin, fixture.path("zone_text").asText());
    }

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "dns", node -> node.path("fixture").asText().startsWith("dnssec."))
                .stream()
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void signsSameRrsetsAsCoreDns(Case testCase) throws Exception {
        JsonNode json = testCase.json();
        start(json.path("fixture").asText());

        Reply reply =
                resolve(
                        json.path("qname").asText(),
                        json.path("qtype").asText(),
                        json.path("flags").path("do").asBoolean());

        assertThat(Rcode.string(reply.code())).isEqualTo(json.path("rcode").asText());
        assertThat(formatRecords(reply.answers()))
                .containsExactlyInAnyOrderElementsOf(expected(json.path("answer")));
        assertThat(formatRecords(reply.authority()))
                .containsExactlyInAnyOrderElementsOf(expected(json.path("ns")));
        assertSignaturesVerify(reply);
        PASSED.incrementAndGet();
    }

    @Test
    void provesWhetherDelegationIsSecure() throws Exception {
        start("dnssec.harbor");
        Reply signed = resolve("island.harbor.test.", "A", true);
        assertThat(formatRecords(signed.authority()))
                .contains("island.harbor.test. 600 RRSIG DS 13 3 harbor.test.")
                .noneMatch(text -> text.contains("RRSIG NS"));

        Reply unsigned = resolve("reef.harbor.test.", "DS", true);
        assertThat(formatRecords(unsigned.authority()))
                .contains(
                        "reef.harbor.test. 600 NSEC \\000.reef.harbor.test. NS RRSIG NSEC",
                        "reef.harbor.test. 600 RRSIG NSEC 13 3 harbor.test.");
        assertSignaturesVerify(signed);
        assertSignaturesVerify(unsigned);
    }

    @Test
    void doesNotSignWithoutDoFlag() throws Exception {
        start("dnssec.harbor");
        assertThat(resolve("www.harbor.test.", "A", false).allRecords())
                .extracting(ResourceRecord::type)
                .doesNotContain(Type.RRSIG);
        assertThat(resolve("missing.harbor.test.", "A", false).code()).isEqualTo(Rcode.NXDOMAIN);
    }

    private Reply resolve(String name, String type, boolean dnssecOk) {
        Query query =
                Query.of(DomainName.parse(name), Type.value(type))
                        .withEdns(
                                dnssecOk
                                        ? Optional.of(new Query.Edns(4096, 0, true, List.of()))
                                        : Optional.empty());
        return plugin.serve(DnsTestRequests.of(query), zone);
    }

    private void assertSignaturesVerify(Reply reply) throws DNSSEC.DNSSECException {
        List<Record> records = reply.allRecords().stream().map(ResourceRecord::toRecord).toList();
        for (Record record : records) {
            if (record instanceof RRSIGRecord signature) {
                var rrset = new RRset();
                records.stream()
                        .filter(candidate -> candidate.getType() == signature.getTypeCovered())
                        .filter(candidate -> candidate.getName().equals(signature.getName()))
                        .forEach(rrset::addRR);
                DNSSEC.verify(rrset, signature, key, NOW);
            }
        }
    }

    private static List<String> formatRecords(List<ResourceRecord> records) {
        return records.stream()
                .map(ResourceRecord::toRecord)
                .map(record ->
                        formatRecord(
                                record.getName() + " " + record.getTTL(),
                                Type.string(record.getType()),
                                record.rdataToString()))
                .toList();
    }

    private static List<String> expected(JsonNode lines) throws IOException {
        List<String> texts = new ArrayList<>();
        for (JsonNode line : lines) {
            String[] words = line.asText().split("\\s+", 5);
            boolean abridged = words[3].equals("RRSIG") || words[3].equals("DNSKEY");
            String data =
                    abridged
                            ? words[4]
                            : Record.fromString(
                                            Name.root,
                                            Type.value(words[3]),
                                            DClass.IN,
                                            0,
                                            words[4],
                                            Name.root)
                                    .rdataToString();
            texts.add(formatRecord(words[0] + " " + words[1], words[3], data));
        }
        return texts;
    }

    private static String formatRecord(String ownerAndTtl, String type, String data) {
        String[] words = data.split("\\s+");
        String comparedData =
                switch (type) {
                    case "RRSIG" -> String.join(" ", Arrays.copyOf(words, 3)) + " " + words[7];
                    case "DNSKEY" -> String.join(" ", Arrays.copyOf(words, 3));
                    default -> data;
                };
        return ownerAndTtl + " " + type + " " + comparedData;
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-dnssec", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.path("id").asText()
                    + " "
                    + json.path("qname").asText()
                    + " "
                    + json.path("qtype").asText();
        }
    }
}
