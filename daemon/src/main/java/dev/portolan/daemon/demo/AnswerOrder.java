package dev.portolan.daemon.demo;

import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;

/**
 * The DNS part of {@code portolan demo --story}. A client in one member cluster resolves a service that runs in several others. The story raises the latency to the nearest one, then exhausts its capacity, and checks that the answers adapt within seconds.
 */
final class AnswerOrder {
    private static final double DETOUR_MILLIS = 400;
    private static final Duration SETTLED = Duration.ofSeconds(30);

    private final StoryWorld world;
    private final Narrator narrator;
    private final Checks checks;
    private final Patience patience;
    private final InstantSource clock;
    private final String name;
    private final ClusterName client;
    private final Duration limit;

    /**
 * Creates the story.
 * @param name the DNS name of a service that resolves to the gateways of several members
 * @param client the member that sends the queries; it must not run the service
 * @param limit the time within which answers must reflect a change
 */
    AnswerOrder(
            StoryWorld world,
            Narrator narrator,
            Checks checks,
            InstantSource clock,
            String name,
            ClusterName client,
            Duration limit) {
        this.world = world;
        this.narrator = narrator;
        this.checks = checks;
        this.patience = new Patience(clock);
        this.clock = clock;
        this.name = name;
        this.client = client;
        this.limit = limit;
    }

    void play() throws InterruptedException {
        narrator.chapter("A pod in " + client + " resolves the shop's frontend");
        boolean several = patience.until(SETTLED, () -> startsWithTheNearest(answer()));
        checks.that(several, "DNS returns several members, nearest first: " + answer());
        if (!several) {
            return;
        }
        narrator.show(world.why(name, client));
        longerWay(answer().getFirst());
        fullMember(answer().getFirst());
    }

    /**
 * Checks the order against the simulated latencies, because CPU load at startup inflates the first measurements.
 */
    private boolean startsWithTheNearest(List<ClusterName> answer) {
        return answer.size() > 1
                && answer.stream()
                        .allMatch(other ->
                                world.roundTrip(client, answer.getFirst())
                                        <= world.roundTrip(client, other));
    }

    private void longerWay(ClusterName nearest) throws InterruptedException {
        double before = world.roundTrip(client, nearest);
        world.delay(client, nearest, DETOUR_MILLIS);
        narrator.say(
                "a link fails: the round trip to %s is now %.0f ms, up from %.0f ms"
                        .formatted(nearest, DETOUR_MILLIS, before));
        follows(answer -> !answer.getFirst().equals(nearest), "another member comes first");
        world.delay(client, nearest, before);
        narrator.say("the link is repaired");
        follows(answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void fullMember(ClusterName nearest) throws InterruptedException {
        world.fill(nearest);
        narrator.say("a workload outside the federation uses all free capacity in " + nearest);
        follows(answer -> !answer.contains(nearest), "DNS omits the full member");
        narrator.show(world.why(name, client));
        world.empty(nearest);
        narrator.say("that workload is deleted");
        follows(answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void follows(Predicate<List<ClusterName>> expected, String claim)
            throws InterruptedException {
        Instant changed = clock.instant();
        boolean followed =
                patience.until(
                        limit,
                        () -> {
                            List<ClusterName> now = answer();
                            return !now.isEmpty() && expected.test(now);
                        });
        double seconds = Duration.between(changed, clock.instant()).toMillis() / 1000.0;
        checks.that(followed, "%s after %.1f s: %s".formatted(claim, seconds, answer()));
    }

    /**
 * Resolves the service and returns the member of each address, in answer order.
 */
    private List<ClusterName> answer() {
        return world.resolve(name, client).stream().flatMap(a -> world.owner(a).stream()).toList();
    }
}
