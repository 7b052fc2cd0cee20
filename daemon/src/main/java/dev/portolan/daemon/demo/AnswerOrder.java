package dev.portolan.daemon.demo;

import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;

/**
 * The chapter about names: a client inside a member asks for a service that runs in others. The way
 * to the nearest becomes longer, then the nearest becomes full; the answers follow within seconds.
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
     * @param name of a service that several members serve, answered with their gateways
     * @param client the member from which it is asked for, which does not serve it
     * @param limit until answers follow a change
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
        narrator.chapter("A pod in " + client + " asks for the shop");
        boolean several = patience.until(SETTLED, () -> startsWithTheNearest(answer()));
        checks.that(several, "several members are offered, the nearest first: " + answer());
        if (!several) {
            return;
        }
        narrator.show(world.why(name, client));
        longerWay(answer().getFirst());
        fullMember(answer().getFirst());
    }

    /** Compares with the simulated network: the load of the start inflates the first probes. */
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
                "a cable breaks: %s is now %.0f ms away, not %.0f"
                        .formatted(nearest, DETOUR_MILLIS, before));
        follows(answer -> !answer.getFirst().equals(nearest), "another member comes first");
        world.delay(client, nearest, before);
        narrator.say("the cable is mended");
        follows(answer -> answer.getFirst().equals(nearest), nearest + " comes first again");
    }

    private void fullMember(ClusterName nearest) throws InterruptedException {
        world.fill(nearest);
        narrator.say("somebody else's work takes all the room in " + nearest);
        follows(answer -> !answer.contains(nearest), "no new clients are sent there");
        narrator.show(world.why(name, client));
        world.empty(nearest);
        narrator.say("it ends");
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

    /** The members that the answer leads to, in its order. */
    private List<ClusterName> answer() {
        return world.resolve(name, client).stream().flatMap(a -> world.owner(a).stream()).toList();
    }
}
