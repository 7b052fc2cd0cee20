package dev.portolan.demo;

import static dev.portolan.demo.DemoFederation.POLLER;

import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * The DNS part of {@code portolan demo --story}. A client in one member cluster resolves a service
 * that runs in several others. The story raises the latency to the nearest one, then exhausts its
 * capacity, and checks that the answers adapt within seconds.
 *
 * @param hostname the DNS name of a service that resolves to the gateways of several members
 * @param client the member that sends the queries; it must not run the service
 * @param reactionTimeout the time within which answers must reflect a change
 */
record DnsOrderingStory(
        StoryWorld world,
        DemoNarrator narrator,
        StoryChecks checks,
        InstantSource clock,
        String hostname,
        ClusterName client,
        Duration reactionTimeout) {
    private static final double DEGRADED_ROUND_TRIP_MILLIS = 400;
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

    void run() throws InterruptedException {
        narrator.printHeading("A pod in " + client + " resolves the shop's frontend");
        boolean settled = POLLER.until(SETTLE_TIMEOUT, () -> isNearestFirst(resolveMembers()));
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
        Comparator<ClusterName> byDistance =
                Comparator.comparingDouble(
                        member -> world.fleet().network().roundTripMillis(client, member));
        return answer.size() > 1 && Collections.min(answer, byDistance).equals(answer.getFirst());
    }

    private void raiseLatency(ClusterName nearest) throws InterruptedException {
        double originalMillis = world.fleet().network().roundTripMillis(client, nearest);
        world.fleet().network().setRoundTrip(client, nearest, DEGRADED_ROUND_TRIP_MILLIS);
        narrator.printStep(
                "a link fails: the round trip to %s is now %.0f ms, up from %.0f ms"
                        .formatted(nearest, DEGRADED_ROUND_TRIP_MILLIS, originalMillis));
        checkAnswerBecomes(
                answer -> !answer.getFirst().equals(nearest), "another member comes first");
        world.fleet().network().setRoundTrip(client, nearest, originalMillis);
        narrator.printStep("the link is repaired");
        checkAnswerBecomes(
                answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void exhaustCapacity(ClusterName nearest) throws InterruptedException {
        NoisyNeighbour.deployTo(world.member(nearest));
        narrator.printStep(
                "a workload outside the federation uses all free capacity in " + nearest);
        checkAnswerBecomes(answer -> !answer.contains(nearest), "DNS omits the full member");
        narrator.printDetail(world.explainAnswer(hostname, client));
        NoisyNeighbour.removeFrom(world.member(nearest));
        narrator.printStep("that workload is deleted");
        checkAnswerBecomes(
                answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void checkAnswerBecomes(Predicate<List<ClusterName>> expected, String description)
            throws InterruptedException {
        Instant changedAt = clock.instant();
        boolean matched =
                POLLER.until(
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
