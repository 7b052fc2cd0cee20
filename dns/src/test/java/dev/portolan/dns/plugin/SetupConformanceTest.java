package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.Problem;
import dev.portolan.dns.fixture.Certificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks that each supported plugin accepts and rejects the same directives as in CoreDNS.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class SetupConformanceTest {
    private static final Map<String, String> EXCLUDED = Cases.exclusions("setup-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();

    @TempDir static Path folder;

    /**
 * Creates the files that CoreDNS's tests refer to.
 */
    @BeforeAll
    static void writeFiles() throws Exception {
        new Certificates(folder).issue("server", "EC");
        Files.writeString(folder.resolve("empty.conf"), "");
        Files.writeString(
                folder.resolve("resolv.conf"),
                "nameserver 10.10.255.252\nnameserver 10.10.255.253\n");
    }

    static Stream<Case> cases() {
        return Cases.select(
                        "corefile-cases.json",
                        node ->
                                node.path("kind").asText().equals("plugin-setup")
                                        && PluginList.find(node.path("plugin").asText())
                                                .isPresent())
                .stream()
                .filter(node -> !EXCLUDED.containsKey(node.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void takesAndRefusesWhatCoreDnsDoes(Case given) {
        Corefile corefile = Corefile.parse(".:0 {\n" + given.text() + "\n}");

        List<Problem> problems = DnsServer.check(corefile, DnsOptions.DEFAULT);

        assertThat(!problems.isEmpty())
                .as("%s: %s", given.text(), problems)
                .isEqualTo(given.json().path("should_err").asBoolean());
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        Cases.report("plugin-setup", PASSED.get(), EXCLUDED.size());
    }

    record Case(JsonNode json) {
        /**
 * Returns the input as a complete directive. Some of CoreDNS's cache tests contain only the block body, and its erratic test misspells the plugin name.
 */
        String text() {
            String input =
                    json.path("input")
                            .asText()
                            .replace("erraric", "erratic")
                            .replace("test_cert.pem", folder + "/server.pem")
                            .replace("test_key.pem", folder + "/server.key")
                            .replace("test_ca.pem", folder + "/ca.pem")
                            .replaceAll(" (empty|resolv)[.]conf", " " + folder + "/$1.conf");
            boolean bare =
                    json.path("plugin").asText().equals("cache")
                            && !input.strip().startsWith("cache");
            return bare ? "cache {\n" + input + "\n}" : input;
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("plugin").asText();
        }
    }
}
