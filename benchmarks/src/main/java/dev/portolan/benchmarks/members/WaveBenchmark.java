package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.simulator.SimulatedCluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures the pause between the waves of a staged rollout, in which each member is a wave. Both
 * ends are taken in the members' stores, so the pause includes observing and applying.
 */
record WaveBenchmark(BenchmarkDaemon daemon, List<SimulatedCluster> members) {
    private static final Duration SOAK = Duration.ofSeconds(1);
    private static final double GOAL_MILLIS = 1_000;

    ResultRow measure(int rollouts) throws Exception {
        var workload = new FleetWorkload(daemon, "staged");
        workload.create("\"rollout\": {\"waves\": [" + waves() + "]}", _ -> {});
        workload.awaitRollout(members.size());
        List<Double> pauses = new ArrayList<>();
        for (int rollout = 0; rollout < rollouts; rollout++) {
            pauses.addAll(pausesBeyondSoak(workload, "rollout-" + rollout));
            workload.awaitRollout(members.size());
        }
        Collections.sort(pauses);
        if (pauses.getFirst() < 0) {
            throw new IllegalStateException("a wave started before the soak time had passed");
        }
        return ResultRow.atMost(
                        "a wave is healthy until the next one starts, beyond its soak time; longest"
                                + " of "
                                + pauses.size(),
                        pauses.getLast(),
                        "ms",
                        GOAL_MILLIS)
                .withPeer("its own median: %.0f ms".formatted(pauses.get(pauses.size() / 2)));
    }

    private String waves() {
        return members.stream()
                .map(member ->
                        """
                        {"name": "%1$s", "clusters": {"clusterNames": ["%1$s"]}, "soak": "%2$ds"}
                        """
                                .formatted(member.name(), SOAK.toSeconds()))
                .collect(Collectors.joining(","));
    }

    private List<Double> pausesBeyondSoak(FleetWorkload workload, String tag) throws Exception {
        List<WatchStopwatch> started =
                members.stream().map(member -> workload.watch(member, tag, _ -> true)).toList();
        List<WatchStopwatch> healthy =
                members.stream()
                        .map(member ->
                                workload.watch(
                                        member, tag, copy -> FleetWorkload.isRolledOut(copy, 1)))
                        .toList();
        try {
            long origin = System.nanoTime();
            workload.setImageTag(tag);
            List<Double> pauses = new ArrayList<>();
            for (int wave = 1; wave < members.size(); wave++) {
                pauses.add(
                        started.get(wave).awaitMillisSince(origin, FleetWorkload.TIMEOUT)
                                - healthy.get(wave - 1)
                                        .awaitMillisSince(origin, FleetWorkload.TIMEOUT)
                                - SOAK.toMillis());
            }
            return pauses;
        } finally {
            Stream.concat(started.stream(), healthy.stream()).forEach(WatchStopwatch::close);
        }
    }
}
