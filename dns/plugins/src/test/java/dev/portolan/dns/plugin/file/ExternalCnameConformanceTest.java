package dev.portolan.dns.plugin.file;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Checks CNAMEs that point outside a zone file, to names for which another plugin returns NXDOMAIN,
 * SERVFAIL or NODATA.
 */
class ExternalCnameConformanceTest {
    private static final String ZONE =
            """
            $ORIGIN example.org.
            $TTL 3600
            @ SOA ns hostmaster 1 7200 3600 1209600 3600
            @ NS ns.example.com.
            chain1 CNAME nxdomain
            chain2 CNAME srvfail
            chain3 CNAME nodata
            nxdomain CNAME nxdomain.example.net.
            srvfail CNAME srvfail.example.net.
            nodata CNAME nodata.example.net.
            """;

    @TempDir private Path directory;

    static List<JsonNode> cases() {
        return ConformanceCases.select(
                "dns",
                json ->
                        json.path("kind").asText().equals("external-cname")
                                || json.path("source")
                                        .asText()
                                        .contains("test/file_upstream_test.go"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void propagatesResponseCodeOfCnameTarget(JsonNode json) throws IOException {
        Path file = Files.writeString(directory.resolve("zone"), ZONE);
        TestPluginChain chain =
                TestPluginChain.of(
                        """
                        . {
                            template ANY A nxdomain.example.net {
                                rcode NXDOMAIN
                            }
                            template ANY A srvfail.example.net {
                                rcode SERVFAIL
                            }
                            template ANY A nodata.example.net
                            file %s example.org
                        }
                        """
                                .formatted(file),
                        Optional::empty);
        Query query =
                Query.of(
                        DomainName.parse(json.path("qname").asText()),
                        Type.value(json.path("qtype").asText()));

        // CoreDNS's table does not check the authority and additional sections.
        ObjectNode answers = json.deepCopy();
        answers.remove(List.of("ns", "extra"));
        ExpectedAnswer.of(answers).check(query, chain.query(query));
    }
}
