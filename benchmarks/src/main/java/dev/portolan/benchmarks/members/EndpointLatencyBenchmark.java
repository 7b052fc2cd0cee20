package dev.portolan.benchmarks.members;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;

import java.time.Duration;
import java.util.Random;

/**
 * A benchmark of the time from an endpoint becoming ready in a member cluster until the control
 * cluster stores it in a MemberService. That object reports one service's endpoints in one member,
 * and DNS answers are built from it.
 */
final class EndpointLatencyBenchmark {
    private static final int WARM_UPS = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The controllers batch changes for 20 ms. A random delay spreads the samples over that window.
     */
    private static final int MAX_JITTER_MILLIS = 60;

    private final SingleMemberFixture fixture;
    private final Random random = new Random(1);

    EndpointLatencyBenchmark(SingleMemberFixture fixture) {
        this.fixture = fixture;
    }

    LatencySamples measure(int count) throws Exception {
        SingleMemberFixture.upsert(
                fixture.controlStore(),
                ResourceType.SERVICE_EXPORTS,
                Document.parse(
                        """
                        {"apiVersion": "multicluster.x-k8s.io/v1alpha1", "kind": "ServiceExport",
                         "metadata": {"namespace": "default", "name": "web", "uid": "export"}}
                        """));
        SingleMemberFixture.upsert(
                fixture.memberStore(),
                ResourceType.SERVICES,
                Document.parse(
                        """
                        {"apiVersion": "v1", "kind": "Service",
                         "metadata": {"namespace": "default", "name": "web", "uid": "web"},
                         "spec": {"clusterIP": "10.41.0.7", "ports": [{"port": 80}]}}
                        """));
        try (WatchStopwatch firstReport = watchForEndpoint(0)) {
            setEndpoint("10.141.0.0");
            fixture.join();
            firstReport.awaitMillisSince(System.nanoTime(), TIMEOUT);
        }
        return LatencySamples.collect(WARM_UPS, count, this::measureOnce);
    }

    private double measureOnce(int number) throws Exception {
        Thread.sleep(random.nextInt(MAX_JITTER_MILLIS));
        int unique = WARM_UPS + number + 1;
        try (WatchStopwatch reported = watchForEndpoint(unique)) {
            long start = System.nanoTime();
            setEndpoint(address(unique));
            return reported.awaitMillisSince(start, TIMEOUT);
        }
    }

    private static String address(int number) {
        return "10.141." + number / 256 + "." + number % 256;
    }

    private WatchStopwatch watchForEndpoint(int number) {
        String address = address(number);
        return new WatchStopwatch(
                fixture.controlStore(),
                ResourceType.MEMBER_SERVICES,
                "a MemberService with the endpoint " + address,
                object ->
                        MemberService.read(object.content()).spec().endpoints().stream()
                                .anyMatch(endpoint ->
                                        endpoint.ready() && endpoint.address().equals(address)));
    }

    /** Replaces the service's endpoints with one ready address. */
    private void setEndpoint(String address) {
        SingleMemberFixture.upsert(
                fixture.memberStore(),
                ResourceType.ENDPOINT_SLICES,
                Document.parse(
                        """
                        {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
                         "metadata": {"namespace": "default", "name": "web-1", "uid": "slice",
                                      "labels": {"kubernetes.io/service-name": "web"}},
                         "addressType": "IPv4",
                         "endpoints": [{"addresses": ["%s"], "conditions": {"ready": true}}],
                         "ports": [{"port": 80}]}
                        """
                                .formatted(address)));
    }
}
