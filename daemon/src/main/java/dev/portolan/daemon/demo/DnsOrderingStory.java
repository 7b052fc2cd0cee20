package dev.portolan.daemon.demo;

import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * The DNS part of {@code portolan demo --story}. A client in one member cluster resolves a service
 * that runs in several others. The story raises the latency to the nearest one, then exhausts its
 * capacity, and checks that the answers adapt within seconds.
 */
final class DnsOrderingStory {
    private static final double DEGRADED_ROUND_TRIP_MILLIS = 400;
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

    private final StoryWorld world;
    private final DemoNarrator narrator;
    private final StoryChecks checks;
    private final ConditionPoller poller;
    private final InstantSource clock;
    private final String hostname;
    private final ClusterName client;
    private final Duration reactionTimeout;

    /**
     * Creates the story.
     *
     * @param hostname the DNS name of a service that resolves to the gateways of several members
     * @param client the member that sends the queries; it must not run the service
     * @param reactionTimeout the time within which answers must reflect a change
     */
    DnsOrderingStory(
            StoryWorld world,
            DemoNarrator narrator,
            StoryChecks checks,
            InstantSource clock,
            String hostname,
            ClusterName client,
            Duration reactionTimeout) {
        this.world = world;
        this.narrator = narrator;
        this.checks = checks;
        this.poller = new ConditionPoller(DemoFederation.POLL_INTERVAL);
        this.clock = clock;
        this.hostname = hostname;
        this.client = client;
        this.reactionTimeout = reactionTimeout;
    }

    void run() throws InterruptedException {
        narrator.printHeading("A pod in " + client + " resolves the shop's frontend");
        boolean settled = poller.until(SETTLE_TIMEOUT, () -> isNearestFirst(resolveMembers()));
        checks.check(settled, "DNS returns several members, nearest first: " + resolveMembers());
        if (!settled) {
            return;
        }
        narrator.printDetail(world.explainAnswer(hostname, client));
        raiseLatency(resolveMembers().getFirst());
        exhaustCapacity(resolveMembers().getFirst());
    }

    /**
     * Checks the order against the simulated latencies, because CPU load at startup inflates the
     * first measurements.
     */
    private boolean isNearestFirst(List<ClusterName> answer) {
        return answer.size() > 1
                && answer.stream()
                        .allMatch(other ->
                                world.roundTripMillis(client, answer.getFirst())
                                        <= world.roundTripMillis(client, other));
    }

    private void raiseLatency(ClusterName nearest) throws InterruptedException {
        double originalMillis = world.roundTripMillis(client, nearest);
        world.setRoundTrip(client, nearest, DEGRADED_ROUND_TRIP_MILLIS);
        narrator.printStep(
                "a link fails: the round trip to %s is now %.0f ms, up from %.0f ms"
                        .formatted(nearest, DEGRADED_ROUND_TRIP_MILLIS, originalMillis));
        checkAnswerBecomes(
                answer -> !answer.getFirst().equals(nearest), "another member comes first");
        world.setRoundTrip(client, nearest, originalMillis);
        narrator.printStep("the link is repaired");
        checkAnswerBecomes(
                answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void exhaustCapacity(ClusterName nearest) throws InterruptedException {
        world.exhaustCapacity(nearest);
        narrator.printStep(
                "a workload outside the federation uses all free capacity in " + nearest);
        checkAnswerBecomes(answer -> !answer.contains(nearest), "DNS omits the full member");
        narrator.printDetail(world.explainAnswer(hostname, client));
        world.releaseCapacity(nearest);
        narrator.printStep("that workload is deleted");
        checkAnswerBecomes(
                answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void checkAnswerBecomes(Predicate<List<ClusterName>> expected, String description)
            throws InterruptedException {
        Instant changedAt = clock.instant();
        boolean matched =
                poller.until(
                        reactionTimeout,
                        () -> {
                            List<ClusterName> current = resolveMembers();
                            return !current.isEmpty() && expected.test(current);
                        });
        double seconds = Duration.between(changedAt, clock.instant()).toMillis() / 1000.0;
        checks.check(
                matched,
                String.format(
                        Locale.ROOT,
                        "%s after %.1f s: %s",
                        description,
                        seconds,
                        resolveMembers()));
    }

    /** Resolves the service and returns the member of each address, in answer order. */
    private List<ClusterName> resolveMembers() {
        return world.resolve(hostname, client).stream()
                .flatMap(address -> world.memberOf(address).stream())
                .toList();
    }
}
