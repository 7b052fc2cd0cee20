package dev.portolan.chaos.fencing;

import dev.portolan.chaos.fuzz.FuzzResults;
import dev.portolan.chaos.fuzz.ResumableRunOptions;
import dev.portolan.replication.simulation.FencingSimulation;
import dev.portolan.replication.simulation.FencingSimulation.Outcome;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * {@code portolan chaos fencing}: runs {@link FencingSimulation} on all cores, and records one row
 * for each batch of schedules.
 */
@Command(
        name = "fencing",
        description = "Simulate fault schedules of volume fencing; exit code 1 after a violation.")
public final class FencingChaos implements Callable<Integer> {
    private static final long SCHEDULES_PER_BATCH = 10_000;
    private static final int MAX_FINDINGS = 10;

    @Spec private CommandSpec spec;

    @Option(
            names = "--rounds",
            description =
                    "Total number of schedules, rounded up to batches of 10,000 (default:"
                            + " ${DEFAULT-VALUE}).")
    private long rounds = 1_000_000;

    @Mixin private ResumableRunOptions run = new ResumableRunOptions("fencing.tsv");

    private FencingChaos() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        var file = new FuzzResults(run, "schedules", "grants", "writes", "seconds");
        int failed = 0;
        for (long batch = 1; (batch - 1) * SCHEDULES_PER_BATCH < rounds; batch++) {
            if (file.tryStart(batch) && !runBatch(batch, file)) {
                failed++;
            }
        }
        return run.finish(spec.commandLine().getOut(), failed);
    }

    /** Runs and records one batch, and returns true if no schedule broke an invariant. */
    private boolean runBatch(long batch, FuzzResults file) throws IOException {
        long startNanos = System.nanoTime();
        List<Outcome> outcomes =
                LongStream.range((batch - 1) * SCHEDULES_PER_BATCH, batch * SCHEDULES_PER_BATCH)
                        .parallel()
                        .mapToObj(FencingSimulation::run)
                        .toList();
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        List<String> findings =
                outcomes.stream()
                        .flatMap(outcome -> outcome.violations().stream())
                        .limit(MAX_FINDINGS)
                        .toList();
        long grants = outcomes.stream().mapToLong(Outcome::grants).sum();
        long writes = outcomes.stream().mapToLong(Outcome::writes).sum();
        file.append(batch, findings, outcomes.size(), grants, writes, seconds);
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                "batch=%d %s schedules=%d grants=%d writes=%d seconds=%d%n",
                batch,
                findings.isEmpty() ? "ok" : "BROKEN",
                outcomes.size(),
                grants,
                writes,
                seconds);
        findings.forEach(finding -> out.println("  ! " + finding));
        out.flush();
        return findings.isEmpty();
    }
}
