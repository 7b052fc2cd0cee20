package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench members-idle}: the daemon's CPU and memory use with many idle
 * member clusters.
 */
public final class IdleMembersSuite implements BenchmarkSuite {
    private static final double GOAL_CORE_PERCENT = 30;
    private static final double GOAL_MEBIBYTES = 2_048;

    @Override
    public String name() {
        return "members-idle";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int count = quick ? 10 : 500;
        // One minute covers the daemon's least frequent periodic task, API discovery.
        Duration window = Duration.ofSeconds(quick ? 6 : 60);
        try (var directory = ScratchDirectory.create("portolan-bench-idle");
                var members = new SimulatedMembers(count, directory.path());
                var daemon = BenchmarkDaemon.start(directory.path())) {
            members.join(daemon);
            Thread.sleep(window.dividedBy(3));
            double percent = daemon.measureCorePercent(window);
            if (!members.areHealthy(daemon)) {
                throw new IllegalStateException("a member became unhealthy during the measurement");
            }
            String label =
                    count + " idle simulated members (heartbeats, no latency reports), daemon's ";
            rows.accept(ResultRow.atMost(label + "CPU", percent, "% of a core", GOAL_CORE_PERCENT));
            double mebibytes = daemon.memory().mebibytes();
            rows.accept(
                    ResultRow.atMost(label + "resident memory", mebibytes, "MiB", GOAL_MEBIBYTES));
        }
    }
}
