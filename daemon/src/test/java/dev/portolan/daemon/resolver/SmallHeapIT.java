package dev.portolan.daemon.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.fixture.ExternalPrograms;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

/** Tests that a flood of new names cannot make the resolver's caches fill a heap of 24 MiB. */
@Timeout(180)
@Tag("slow")
class SmallHeapIT {
    static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    @TempDir private Path directory;

    /** Without the cache plugin, the listener's own cache keeps the responses. */
    @ParameterizedTest
    @CsvSource({"cache, 40, 10000", "prometheus 127.0.0.1:0, 5, 60000"})
    void answersEveryName(String plugin, int records, int names) throws Exception {
        int port = LocalPorts.findFree(1).getFirst();
        Path log = directory.resolve("log");
        Process resolver =
                start("-Xmx24m", QUICK_COMPILER, writeCorefile(port, plugin, records), log);
        try {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(log).content().contains("example.:" + port));

            assertThat(queryNewNames(port, names))
                    .as(Files.readString(log))
                    .contains("NOERROR " + names + " ");
        } finally {
            resolver.destroyForcibly().waitFor();
        }
    }

    /** Each name gets its own copy of the wildcard's records, with the name as their owner. */
    private Path writeCorefile(int port, String plugin, int records) throws IOException {
        var zone = new StringBuilder("@ 60 SOA ns hostmaster 1 7200 1800 86400 60\n");
        for (int i = 1; i <= records; i++) {
            zone.append("* 60 A 192.0.2.").append(i).append('\n');
        }
        return Files.writeString(
                directory.resolve("Corefile"),
                "example:%d {\n bind 127.0.0.1\n %s\n file %s\n}\n"
                        .formatted(
                                port, plugin, Files.writeString(directory.resolve("zone"), zone)));
    }

    static Process start(String heapOption, String compilerOption, Path corefile, Path log)
            throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@../deploy/jvm/dns.options",
                        heapOption,
                        compilerOption,
                        // The indexes of the jars on the tests' class path would fill a third of
                        // this heap.
                        "-jar",
                        "target/portolan.jar",
                        "dns",
                        "-conf",
                        corefile.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private String queryNewNames(int port, int count) throws IOException {
        Path queries =
                Files.write(
                        directory.resolve("queries"),
                        IntStream.range(0, count).mapToObj(i -> i + ".example A").toList());
        Process dnsperf =
                new ProcessBuilder(
                                ExternalPrograms.require("dnsperf").toString(),
                                "-p" + port,
                                "-d" + queries,
                                "-n1",
                                "-t30",
                                "-l60")
                        .redirectErrorStream(true)
                        .start();
        return new String(dnsperf.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
