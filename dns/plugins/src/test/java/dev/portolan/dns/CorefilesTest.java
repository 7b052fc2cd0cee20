package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.net.HostPort;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Tests the validation of complete Corefiles, both real-world and invalid ones. */
class CorefilesTest {
    static List<Path> corefiles() throws IOException {
        try (Stream<Path> files = Files.list(ConformanceData.requireShared("data/corefiles"))) {
            return files.filter(file -> file.toString().endsWith(".Corefile")).sorted().toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("corefiles")
    void acceptsRealWorldCorefiles(Path file) throws IOException {
        String text = Files.readString(file);
        if (isTemplate(text)) {
            // Not a Corefile yet: another tool must fill in the placeholders.
            assertThat(text).containsAnyOf("__PILLAR__", "{{", "CLUSTER_DOMAIN");
            return;
        }
        if (text.contains("k8s_crd")) {
            // This third-party plugin appears only in a snippet that no block imports.
            assertThat(Corefile.read(file).blocks()).isNotEmpty();
            return;
        }
        Corefile corefile = Corefile.read(file);

        assertThat(corefile.blocks()).isNotEmpty();
        assertThat(DnsServer.check(corefile, DnsOptions.DEFAULT)).isEmpty();
    }

    private static boolean isTemplate(String text) {
        return text.contains("__PILLAR__")
                || text.contains("{{")
                || text.contains("CLUSTER_DOMAIN");
    }

    @Test
    void reportsAllErrorsWithLineNumbers() {
        Corefile corefile =
                Corefile.parse(
                        """
                        clusterset.local {
                            portolan {
                                ttl 9999
                            }
                            route53
                            cache {
                                prefetch 10 1m 95%
                            }
                        }
                        quic://example.org {
                            whoami extra
                        }
                        clusterset.local {
                            whoami
                        }
                        """);

        assertThat(
                        DnsServer.check(corefile, DnsOptions.DEFAULT).stream()
                                .map(CorefileProblem::toString)
                                .toList())
                .containsExactlyInAnyOrder(
                        "Corefile:3 - plugin/portolan: ttl must be in range [0, 3600]: 9999",
                        "Corefile:5 - Error during parsing: plugin/route53: not available in"
                                + " Portolan",
                        "Corefile:7 - plugin/cache: percentage should fall in range [10, 90]: 95",
                        "Corefile:11 - plugin/whoami: Wrong argument count or unexpected line"
                                + " ending after 'extra'",
                        "Corefile:10 - cannot serve quic://example.org.:853: quic is not available",
                        "Corefile:13 - cannot serve dns://clusterset.local.:53 - it is already"
                                + " defined");
    }

    @Test
    void builtInCorefileIsValid() {
        var anyPort = new HostPort("127.0.0.1", 0);
        Corefile corefile =
                new BuiltInCorefile(anyPort, anyPort, anyPort, anyPort)
                        .corefile(List.of("example.org"));

        assertThat(DnsServer.check(corefile, DnsOptions.DEFAULT)).isEmpty();
        assertThat(corefile.blocks()).hasSize(2);
    }

    @Test
    void unsupportedDirectiveErrorSuggestsAlternative() {
        Corefile corefile =
                Corefile.parse(
                        """
                        .:53 {
                            errors
                            on startup /bin/true
                        }
                        """);

        assertThat(DnsServer.check(corefile, DnsOptions.DEFAULT))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.line()).isEqualTo(3);
                    assertThat(problem.message()).contains("service manager");
                });
    }

    @Test
    void digestCoversImportsButNotComments(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("Corefile");
        Path imported = directory.resolve("part.conf");
        Files.writeString(imported, "whoami\n");
        Files.writeString(file, ". {\n import part.conf\n}\n");
        String before = Corefile.read(file).digest();

        Files.writeString(file, "# a remark\n. {\n\n import part.conf # another\n}\n");
        assertThat(Corefile.read(file).digest()).isEqualTo(before);

        Files.writeString(imported, "whoami\nerrors\n");
        assertThat(Corefile.read(file).digest()).isNotEqualTo(before);
    }

    @Test
    void reportsMissingFile(@TempDir Path directory) {
        assertThat(
                        org.assertj.core.api.Assertions.catchThrowableOfType(
                                        CorefileException.class,
                                        () -> Corefile.read(directory.resolve("nowhere")))
                                .problems())
                .hasSize(1);
    }
}
