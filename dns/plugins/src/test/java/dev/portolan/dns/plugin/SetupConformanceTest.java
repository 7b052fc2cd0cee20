package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.fixture.DnsTestCertificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Checks that each supported plugin accepts and rejects the same directives as in CoreDNS. */
class SetupConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("setup-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();

    @TempDir static Path directory;

    /** Creates the files that CoreDNS's tests refer to. */
    @BeforeAll
    static void writeFiles() throws Exception {
        new DnsTestCertificates(directory).issue("server", "EC");
        Files.writeString(directory.resolve("empty.conf"), "");
        Files.writeString(
                directory.resolve("resolv.conf"),
                "nameserver 10.10.255.252\nnameserver 10.10.255.253\n");
    }

    static Stream<Case> cases() {
        return ConformanceCases.select(
                        "corefile",
                        node ->
                                node.path("kind").asText().equals("plugin-setup")
                                        && CorefilePlugins.find(node.path("plugin").asText())
                                                .isPresent())
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void acceptsAndRejectsLikeCoreDns(Case testCase) {
        Corefile corefile = Corefile.parse(".:0 {\n" + testCase.text() + "\n}");

        List<CorefileProblem> problems = DnsServer.check(corefile, DnsOptions.DEFAULT);

        assertThat(!problems.isEmpty())
                .as("%s: %s", testCase.text(), problems)
                .isEqualTo(testCase.json().path("should_err").asBoolean());
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("plugin-setup", PASSED.get(), EXCLUDED.size());
    }

    record Case(JsonNode json) {
        /**
         * Returns the input as a complete directive. Some of CoreDNS's cache tests contain only the
         * block body, and its erratic test misspells the plugin name.
         */
        String text() {
            String input =
                    json.path("input")
                            .asText()
                            .replace("erraric", "erratic")
                            .replace("test_cert.pem", directory + "/server.pem")
                            .replace("test_key.pem", directory + "/server.key")
                            .replace("test_ca.pem", directory + "/ca.pem")
                            .replaceAll(" (empty|resolv)[.]conf", " " + directory + "/$1.conf");
            boolean isBlockBodyOnly =
                    json.path("plugin").asText().equals("cache")
                            && !input.strip().startsWith("cache");
            return isBlockBodyOnly ? "cache {\n" + input + "\n}" : input;
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("plugin").asText();
        }
    }
}
