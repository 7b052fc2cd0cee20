package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench daemon-memory}: the resident memory of a daemon that runs a small
 * federation. The goal is for the steady state, a minute after the last workload has reached its
 * member. The row also shows the peak.
 */
public final class DaemonMemorySuite implements BenchmarkSuite {
    private static final int MEMBERS = 3;
    private static final double GOAL_MEBIBYTES = 256;

    @Override
    public String name() {
        return "daemon-memory";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        DaemonLauncher.deleteClassArchives();
        int workloads = quick ? 100 : 1_000;
        try (var directory = ScratchDirectory.create("portolan-bench-memory");
                var members = new SimulatedMembers(MEMBERS, directory.path());
                var daemon = BenchmarkDaemon.start(directory.path())) {
            members.join(daemon);
            LostMemberSuite.createWorkloads(daemon, workloads);
            LostMemberSuite.awaitDeployments(members.all(), workloads);
            Thread.sleep(Duration.ofSeconds(quick ? 20 : 60));
            ResidentMemory memory = daemon.memory();
            if (!members.areHealthy(daemon)) {
                throw new IllegalStateException("a member became unhealthy during the measurement");
            }
            String label =
                    "daemon with %d simulated members and %,d placed Deployments, resident memory"
                            .formatted(MEMBERS, workloads);
            rows.accept(
                    ResultRow.atMost(label, memory.mebibytes(), "MiB", GOAL_MEBIBYTES)
                            .withPeer("its own peak: %.0f MiB".formatted(memory.peakMebibytes())));
        }
    }
}
