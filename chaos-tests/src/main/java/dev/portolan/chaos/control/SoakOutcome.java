package dev.portolan.chaos.control;

import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.TsvFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The result of a soak test.
 *
 * @param written the number of acknowledged writes
 * @param failed the number of writes that failed, or that a failover lost
 * @param finalUsage each process's last sample, as text
 * @param violations empty if the test passed
 */
public record SoakOutcome(
        long minutes, long written, long failed, String finalUsage, List<String> violations) {
    public SoakOutcome {
        violations = List.copyOf(violations);
    }

    public void appendTo(Path results) throws IOException, InterruptedException {
        new TsvFile(results, "outcome\tminutes\twritten\tfailed\tcommit\tdetails")
                .append(
                        List.of(
                                violations.isEmpty() ? "ok" : "ANOMALY",
                                minutes,
                                written,
                                failed,
                                GitCommit.describe(),
                                violations.isEmpty() ? finalUsage : String.join("; ", violations)));
    }
}
