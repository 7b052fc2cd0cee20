package dev.portolan.chaos.dns;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A short version of {@code portolan chaos dns}. */
@Tag("slow")
class FuzzedServerIT {
    private static final int PACKETS = 30_000;

    @Test
    @Timeout(300)
    void survivesFuzzedPacketsAndSendsOnlyValidResponses(@TempDir Path directory) throws Exception {
        long seed = Long.getLong("portolan.seed", 1);
        try (FuzzedServer server = new FuzzedServer(directory)) {
            DnsFuzzRound.Result result = new DnsFuzzRound(server, seed, PACKETS).run();

            writeSummary(result);
            assertThat(result.findings()).as("seed %d", seed).isEmpty();
            assertThat(result.responses()).isGreaterThan(PACKETS / 2);
        }
    }

    private static void writeSummary(DnsFuzzRound.Result result) throws IOException {
        Files.writeString(
                Files.createDirectories(Path.of("target", "summary")).resolve("dns-fuzzed.txt"),
                "dns seed %d: %d fuzzed packets, %d responses, %d findings%n"
                        .formatted(
                                result.seed(),
                                result.packets(),
                                result.responses(),
                                result.findings().size()));
    }
}
