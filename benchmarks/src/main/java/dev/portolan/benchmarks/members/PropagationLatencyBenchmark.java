package dev.portolan.benchmarks.members;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.util.Random;

/**
 * A benchmark of the time from writing a Placement until its Deployment exists in the member
 * cluster. A Placement is a stored scheduling decision; the benchmark writes it directly, so
 * scheduling time is excluded.
 */
final class PropagationLatencyBenchmark {
    private static final int WARM_UPS = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The controllers batch changes for 20 ms. A random delay spreads the samples over that window.
     */
    private static final int MAX_JITTER_MILLIS = 60;

    private final SingleMemberFixture fixture;
    private final Random random = new Random(1);

    PropagationLatencyBenchmark(SingleMemberFixture fixture) {
        this.fixture = fixture;
    }

    LatencySamples measure(int count) throws Exception {
        try (WatchStopwatch joined =
                new WatchStopwatch(
                        fixture.controlStore(),
                        ResourceType.MEMBER_CLUSTERS,
                        "the member to become Ready",
                        object -> MemberCluster.read(object.content()).isReady())) {
            fixture.join();
            joined.awaitMillisSince(System.nanoTime(), TIMEOUT);
        }
        return LatencySamples.collect(WARM_UPS, count, this::measureOnce);
    }

    /** Propagates a new Deployment, and returns the latency in milliseconds. */
    private double measureOnce(int number) throws Exception {
        String name = "web-" + (WARM_UPS + number);
        SingleMemberFixture.upsert(
                fixture.controlStore(), ResourceType.DEPLOYMENTS, deployment(name));
        Thread.sleep(random.nextInt(MAX_JITTER_MILLIS));
        try (WatchStopwatch applied =
                new WatchStopwatch(
                        fixture.memberStore(),
                        ResourceType.DEPLOYMENTS,
                        "Deployment " + name + " in the member",
                        object -> object.key().name().equals(name))) {
            long start = System.nanoTime();
            SingleMemberFixture.upsert(
                    fixture.controlStore(), ResourceType.PLACEMENTS, placement(name));
            return applied.awaitMillisSince(start, TIMEOUT);
        }
    }

    static Document deployment(String name) {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment",
                 "metadata": {"namespace": "default", "name": "%1$s", "uid": "uid-%1$s", "generation": 1},
                 "spec": {"replicas": 1, "selector": {"matchLabels": {"app": "%1$s"}},
                          "template": {"metadata": {"labels": {"app": "%1$s"}},
                                       "spec": {"containers": [{"name": "main", "image": "nginx:1.27",
                                           "resources": {"requests": {"cpu": "100m"}}}]}}}}
                """
                        .formatted(name));
    }

    private static Document placement(String name) {
        return Document.parse(
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "Placement",
                 "metadata": {"namespace": "default", "name": "%1$s-deployment", "uid": "placement-%1$s"},
                 "spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "%1$s"},
                          "replicas": 1, "request": {"cpu": "100m", "pods": "1"},
                          "clusters": [{"cluster": "bench", "replicas": 1}]}}
                """
                        .formatted(name));
    }
}
