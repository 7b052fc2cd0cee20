package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.fuzz.ResumableRunOptions;
import dev.portolan.control.engines.LogEngine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Tests {@code --resume} for long chaos runs. A seed is skipped only if its latest round passed,
 * and a run that reaches its time limit exits with 3, so that it is not mistaken for a pass.
 */
class ResumeTest {
    @Test
    void skipsARoundOnlyIfItsLatestRunPassed(@TempDir Path directory) throws IOException {
        var file = new RoundResultsFile(directory.resolve("new/control.tsv"));
        file.append(killRound(), "commit");
        assertThat(file.hasPassed(LogEngine.EMBEDDED, FaultKind.KILL, 1)).isTrue();
        assertThat(file.hasPassed(LogEngine.EMBEDDED, FaultKind.KILL, 2)).isFalse();
        assertThat(file.hasPassed(LogEngine.EMBEDDED, FaultKind.WIPE, 1)).isFalse();
        assertThat(file.hasPassed(LogEngine.ATOMIX, FaultKind.KILL, 1)).isFalse();

        file.append(killRound("a write\twas\nlost"), "commit");
        assertThat(file.hasPassed(LogEngine.EMBEDDED, FaultKind.KILL, 1)).isFalse();
    }

    @Test
    void seedsThatWereNotRunAreNoSuccess() {
        var run =
                CommandLine.populateCommand(new ResumableRunOptions("control.tsv"), "--minutes=0");
        var output = new StringWriter();
        assertThat(run.tryStartSeed()).isFalse();
        assertThat(run.finish(new PrintWriter(output), 0)).isEqualTo(3);
        assertThat(output.toString()).contains("continue with --resume");
    }

    private static RoundResult killRound(String... anomalies) {
        return new RoundResult(
                LogEngine.EMBEDDED,
                FaultKind.KILL,
                1,
                0,
                0,
                Duration.ZERO,
                List.of(),
                List.of(anomalies));
    }
}
