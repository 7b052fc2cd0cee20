package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that every plugin has a manual page with valid Corefile examples. */
class PluginManualsTest {
    private static final Path PLUGIN_DIRECTORY = Path.of("src/main/java/dev/portolan/dns/plugin");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)~~~\\n(.*?)~~~");

    static List<Path> pages() throws IOException {
        try (Stream<Path> directories = Files.list(PLUGIN_DIRECTORY)) {
            return directories
                    .filter(Files::isDirectory)
                    .map(directory -> directory.resolve("README.md"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void examplesAreValidCorefiles(Path page) throws IOException {
        String text = Files.readString(page);
        List<String> examples =
                EXAMPLE.matcher(text.substring(text.indexOf("## Examples")))
                        .results()
                        .map((MatchResult result) -> result.group(1))
                        .toList();

        assertThat(text).startsWith("# " + page.getParent().getFileName()).contains("## Syntax");
        assertThat(examples).isNotEmpty();
        assertThat(examples)
                .allSatisfy(example ->
                        assertThat(DnsServer.check(Corefile.parse(example), DnsOptions.DEFAULT))
                                .allMatch(problem -> isMissingFileError(problem.message())));
    }

    /** Returns true for the expected errors about files that exist only in the examples. */
    private static boolean isMissingFileError(String problem) {
        return Stream.of("No such file", "/var/lib/", "/etc/").anyMatch(problem::contains);
    }
}
