package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.simulator.SimulatedCluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Measures what overrides cost in time and in stored bytes. */
record OverrideBenchmark(BenchmarkDaemon daemon, List<SimulatedCluster> members) {
    private static final double GOAL_SLOWDOWN = 1.3;
    private static final double GOAL_BYTES_PER_MEMBER = 300;
    private static final int WARM_UPS = 5;
    private static final int FEW_MEMBERS = 10;
    private static final int TEMPLATE_BYTES = 100_000;
    private static final String PORTOLAN = "/apis/portolan.dev/v1alpha1";

    private static final String EVERYWHERE = "\"clusterAffinity\": {}";

    /** Five rules that apply to every member. The expression makes every copy different. */
    private static final String OVERRIDES =
            """
            "overrides": [
              {"name": "mirror", "images": [{"registry": "mirror.example.com"}]},
              {"name": "member", "env": [{"name": "MEMBER", "valueExpression": "cluster.name"}]},
              {"name": "verbose", "args": [{"add": ["--verbose"]}]},
              {"name": "tier", "labels": {"set": {"tier": "edge"}}},
              {"name": "grace", "jsonPatch": [
                {"op": "add", "path": "/spec/template/spec/terminationGracePeriodSeconds", "value": 5}]}]
            """;

    /** Compares the median times of a new image tag with and without overrides, in alternation. */
    ResultRow measureChange(int rounds) throws Exception {
        var plain = new FleetWorkload(daemon, "plain");
        var overridden = new FleetWorkload(daemon, "overridden");
        plain.create(EVERYWHERE, _ -> {});
        overridden.create(EVERYWHERE, OVERRIDES, _ -> {});
        plain.awaitRollout(members.size());
        overridden.awaitRollout(members.size());
        List<Double> without = new ArrayList<>();
        LatencySamples.Operation changeBoth =
                round -> {
                    String tag = "round-" + (WARM_UPS + round);
                    without.add(timeChange(plain, tag, _ -> true));
                    return timeChange(
                            overridden,
                            tag,
                            copy -> FleetWorkload.image(copy).startsWith("mirror."));
                };
        LatencySamples with = LatencySamples.collect(WARM_UPS, rounds, changeBoth);
        double baseline =
                new LatencySamples(without.subList(WARM_UPS, without.size())).quantile(0.5);
        return ResultRow.atMost(
                        "a change to %d simulated members with five overrides each, p50"
                                .formatted(members.size()),
                        with.quantile(0.5) / baseline,
                        "times",
                        GOAL_SLOWDOWN)
                .withPeer(
                        "%.0f ms, and %.0f ms without overrides"
                                .formatted(with.quantile(0.5), baseline));
    }

    /** Returns the milliseconds from the request until the last member has stored the change. */
    private double timeChange(FleetWorkload workload, String tag, Predicate<Document> isExpected)
            throws Exception {
        List<WatchStopwatch> watches =
                members.stream().map(member -> workload.watch(member, tag, isExpected)).toList();
        double millis = 0;
        try {
            long start = System.nanoTime();
            workload.setImageTag(tag);
            for (WatchStopwatch watch : watches) {
                millis = Math.max(millis, watch.awaitMillisSince(start, FleetWorkload.TIMEOUT));
            }
        } finally {
            watches.forEach(WatchStopwatch::close);
        }
        workload.awaitRollout(members.size());
        return millis;
    }

    /** Compares a large template with overrides on a few members with the same on all. */
    ResultRow measureStoredBytes() {
        long few = storedBytes("few", FEW_MEMBERS);
        long all = storedBytes("all", members.size());
        return ResultRow.atMost(
                        "stored JSON per further member of a 100 KB template with overrides",
                        (double) (all - few) / (members.size() - FEW_MEMBERS),
                        "bytes",
                        GOAL_BYTES_PER_MEMBER)
                .withPeer(
                        "%,d bytes with %d members, %,d with %d"
                                .formatted(few, FEW_MEMBERS, all, members.size()));
    }

    /** Returns the size of the template, its policies, its Placement and its events. */
    private long storedBytes(String name, int memberCount) {
        var workload = new FleetWorkload(daemon, name);
        List<String> names =
                members.stream().limit(memberCount).map(member -> member.name().value()).toList();
        workload.create(
                "\"clusterAffinity\": {\"clusterNames\": " + Json.array(names) + "}",
                OVERRIDES,
                root ->
                        root.withObject("/spec/template/metadata/annotations")
                                .put("padding", "x".repeat(TEMPLATE_BYTES)));
        workload.awaitRollout(memberCount);
        return Stream.of(
                        workload.deployments(),
                        workload.collection(PORTOLAN, "placementpolicies"),
                        workload.collection(PORTOLAN, "overridepolicies"),
                        workload.collection(PORTOLAN, "placements"),
                        workload.collection("/api/v1", "events"))
                .flatMap(path -> daemon.api().list(path).stream())
                .mapToLong(object -> object.toJson().length())
                .sum();
    }
}
