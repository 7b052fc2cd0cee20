package dev.portolan.chaos.dns;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A short version of {@code portolan chaos dns}.
 */
class FuzzedServerIT {
    private static final int PACKETS = 30_000;

    @Test
    @Timeout(300)
    void staysWellWhateverItIsSent(@TempDir Path folder) throws Exception {
        long seed = Long.getLong("portolan.seed", 1);
        try (FuzzedServer server = FuzzedServer.start(folder)) {
            FuzzRound.Result result = new FuzzRound(server, seed, PACKETS).run();

            note(result);
            assertThat(result.findings()).as("seed %d", seed).isEmpty();
            assertThat(result.replies()).isGreaterThan(PACKETS / 2);
        }
    }

    private static void note(FuzzRound.Result result) throws IOException {
        Files.writeString(
                Files.createDirectories(Path.of("target", "summary")).resolve("dns-fuzzed.txt"),
                "dns seed %d: %d fuzzed packets, %d responses, %d findings%n"
                        .formatted(
                                result.seed(),
                                result.packets(),
                                result.replies(),
                                result.findings().size()));
    }
}
