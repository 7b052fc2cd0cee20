package dev.portolan.dns.plugin.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class FileSetupTest {
    @TempDir private Path directory;

    @BeforeEach
    void writeZones() throws IOException {
        Files.writeString(
                directory.resolve("db.example.org"),
                "@ 60 IN SOA ns hostmaster 1 2 3 4 5\nwww 60 IN A 192.0.2.1\n");
        Files.writeString(
                directory.resolve("db.broken"),
                "@ 60 IN SOA ns hostmaster 1 2 3 4 5\n# not a comment\n");
    }

    @Test
    void acceptsSupportedOptions() {
        assertThat(
                        check(
                                """
                                file db.example.org example.org {
                                    reload 30s
                                    reload_by_mtime
                                    fallthrough lab.example.org
                                }
                                file db.example.org example.net
                                """))
                .isEmpty();
    }

    @Test
    void allowsMissingFileOnlyWhenReloadIsEnabled() {
        assertThat(check("file db.later example.org")).isEmpty();
        assertThat(check("file db.later example.org {\nreload 0\n}"))
                .containsExactly(
                        "Corefile:3 plugin/file: no such file: " + directory.resolve("db.later"));
    }

    @Test
    void reportsZoneSyntaxErrorWithFileAndLine() {
        assertThat(check("file db.broken example.org"))
                .singleElement()
                .asString()
                .startsWith("Corefile:3 plugin/file: ")
                .contains("db.broken:2:");
    }

    @Test
    void rejectsUnknownOptionAndMissingArgument() {
        assertThat(check("file db.example.org example.org {\n    transfer to *\n}"))
                .containsExactly("Corefile:4 plugin/file: unknown property 'transfer'");
        assertThat(check("file")).hasSize(1);
    }

    private List<String> check(String directives) {
        Corefile corefile =
                Corefile.parse(".:0 {\nroot \"" + directory + "\"\n" + directives + "\n}");
        return DnsServer.check(corefile, DnsOptions.DEFAULT).stream()
                .map(FileSetupTest::format)
                .toList();
    }

    private static String format(CorefileProblem problem) {
        return "Corefile:" + problem.line() + " " + problem.message();
    }
}
