package dev.portolan.daemon.demo;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.simulator.journal.JournalCheck;
import dev.portolan.simulator.journal.JournalLine;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The scripted outage of {@code portolan demo --story}. After the DNS checks of {@link AnswerOrder}, the cluster with the database's primary loses power (failover), returns (failback), and is then paused and resumed (fencing). Every step is verified through the public API, DNS queries and the data on disk.
 */
final class Story {
    private static final String FRONTEND = "frontend.boutique.svc.clusterset.local";
    private static final Duration REPLICATED = Duration.ofSeconds(40);
    private static final Duration DETECTED = Duration.ofSeconds(15);
    private static final Duration MOVED = Duration.ofSeconds(40);
    private static final Duration RETURNED = Duration.ofSeconds(60);
    private static final Duration AWAKE = Duration.ofSeconds(5);

    private final Federation federation;
    private final StoryWorld world;
    private final Narrator narrator;
    private final Checks checks;
    private final Patience patience;
    private final InstantSource clock;
    private final Duration answersFollow;

    /**
 * Creates the story.
 * @param answersFollow the time within which DNS answers must reflect a change
 */
    Story(
            Federation federation,
            StoryWorld world,
            Narrator narrator,
            InstantSource clock,
            Duration answersFollow) {
        this.answersFollow = answersFollow;
        this.federation = federation;
        this.world = world;
        this.narrator = narrator;
        this.checks = new Checks(narrator);
        this.patience = new Patience(clock);
        this.clock = clock;
    }

    /**
 * The member that may write the database's volume, and its fencing epoch.
 */
    private record Owner(ClusterName member, Epoch epoch) {}

    /**
 * Runs all steps, and returns true if every check passed.
 */
    boolean play() throws InterruptedException {
        namesFollow();
        Optional<Owner> first = beforeTheOutage();
        if (first.isPresent()) {
            Optional<Owner> second = powerCut(first.get());
            if (second.isPresent()) {
                Optional<Owner> third = powerReturns(first.get(), second.get());
                if (third.isPresent()) {
                    pausedPrimary(third.get());
                }
            }
        }
        narrator.chapter("Result: " + checks.summary());
        return checks.allHeld();
    }

    private void namesFollow() throws InterruptedException {
        List<ClusterName> serving =
                federation.placement("frontend-deployment").stream()
                        .flatMap(placement -> placement.spec().clusters().stream())
                        .map(ClusterReplicas::cluster)
                        .toList();
        Optional<ClusterName> client =
                federation.members().stream()
                        .map(MemberCluster::name)
                        .filter(member -> !serving.contains(member))
                        .findFirst();
        if (client.isPresent()) {
            new AnswerOrder(world, narrator, checks, clock, FRONTEND, client.get(), answersFollow)
                    .play();
        }
    }

    private Optional<Owner> beforeTheOutage() throws InterruptedException {
        narrator.chapter("Before the outage");
        Optional<Owner> owner = patience.await(REPLICATED, () -> owner().filter(o -> hasCopy()));
        checks.that(owner.isPresent(), "the database has a primary and a complete replica in another cluster");
        owner.ifPresent(o -> {
            narrator.say("the database's primary is " + o.member() + ", in epoch " + o.epoch());
            narrator.show(copies());
            narrator.say(FRONTEND + " → " + world.resolve(FRONTEND));
            checks.that(leadsTo(o.member()), "DNS answers include that cluster");
        });
        return owner;
    }

    private Optional<Owner> powerCut(Owner before) throws InterruptedException {
        ClusterName lost = before.member();
        narrator.chapter("Power failure in " + lost);
        List<String> answers = world.resolve(FRONTEND);
        world.kill(lost);
        Instant cut = clock.instant();
        narrator.say("power is off");
        checks.that(
                patience.until(DETECTED, () -> !federation.isReady(lost)),
                lost + " is no longer Ready" + after(cut));
        checks.that(
                patience.until(MOVED, () -> !leadsTo(lost)),
                "DNS answers omit it" + after(cut) + ": " + answers + " → " + world.resolve(FRONTEND));
        Optional<Owner> after =
                patience.await(MOVED, () -> owner().filter(o -> !o.member().equals(lost)));
        checks.that(after.isPresent(), "the database has a new primary" + after(cut));
        checks.that(
                patience.until(
                        MOVED,
                        () -> federation.placements().stream().noneMatch(p -> isOn(p, lost))),
                "all its workloads are rescheduled" + after(cut));
        federation.placements().forEach(placement -> narrator.show(line(placement)));
        checks.that(
                patience.until(MOVED, () -> federation.readiness().isComplete()),
                "the shop has recovered" + after(cut) + ": " + federation.readiness().describe());
        after.ifPresent(owner -> compareJournals(before, owner));
        return after;
    }

    /**
 * Checks that the new primary started from an exact prefix of the old primary's journal.
 */
    private void compareJournals(Owner before, Owner after) {
        JournalCheck old = world.journal(before.member());
        JournalCheck now = world.journal(after.member());
        JournalCheck kept =
                new JournalCheck(
                        now.lines().stream()
                                .takeWhile(line -> line.epoch().compareTo(after.epoch()) < 0)
                                .toList(),
                        List.of());
        checks.that(
                kept.lastSequence() > 0 && old.continues(kept),
                "the replicated journal matches the old primary's, line for line");
        narrator.say(
                "        " + kept.lastSequence() + " lines were replicated; " + (old.lastSequence() - kept.lastSequence()) + " were written after the last complete snapshot");
        narrator.say("        " + federation.told("Failover"));
        checks.that(
                now.lastSequence() > kept.lastSequence() && now.isSound(),
                after.member() + " continues the journal without a gap, in epoch " + after.epoch() + told(now.problems()));
    }

    private Optional<Owner> powerReturns(Owner before, Owner during) throws InterruptedException {
        ClusterName home = before.member();
        narrator.chapter("Power returns to " + home);
        world.restart(home);
        Instant back = clock.instant();
        checks.that(
                patience.until(RETURNED, () -> federation.isReady(home)),
                home + " is Ready" + after(back));
        Optional<Owner> after =
                patience.await(RETURNED, () -> owner().filter(o -> o.member().equals(home)));
        checks.that(after.isPresent(), "the database has failed back" + after(back));
        if (after.isEmpty()) {
            return after;
        }
        checks.that(
                after.get().epoch().compareTo(during.epoch()) > 0,
                "the epoch has advanced to " + after.get().epoch());
        narrator.say("        " + federation.told("Failback"));
        JournalCheck left = world.journal(during.member());
        checks.that(
                patience.until(
                        RETURNED,
                        () -> {
                            JournalCheck now = world.journal(home);
                            return now.lastSequence() > left.lastSequence() && now.continues(left);
                        }),
                "no data is lost: all " + left.lastSequence() + " lines from " + during.member() + " are present, and writes continue");
        checks.that(
                world.journal(home).isSound(),
                "the journal is intact" + told(world.journal(home).problems()));
        checks.that(
                patience.until(RETURNED, () -> leadsTo(home)),
                "DNS answers include the cluster again" + after(back) + ": " + world.resolve(FRONTEND));
        return after;
    }

    private void pausedPrimary(Owner before) throws InterruptedException {
        ClusterName asleep = before.member();
        narrator.chapter(asleep + " is paused while it is the primary");
        checks.that(
                patience.until(REPLICATED, () -> hasCopy()),
                "the database has a complete replica in another cluster");
        world.pause(asleep);
        Instant paused = clock.instant();
        long written = world.journal(asleep).lastSequence();
        narrator.say("the cluster is frozen at journal line " + written);
        Optional<Owner> after =
                patience.await(MOVED, () -> owner().filter(o -> !o.member().equals(asleep)));
        checks.that(after.isPresent(), "the database has a new primary" + after(paused));
        if (after.isEmpty()) {
            return;
        }
        narrator.say(after.get().member() + " is the primary in epoch " + after.get().epoch());
        narrator.say("        " + federation.told("Failover"));
        long denied = world.deniedWrites(asleep);
        world.resume(asleep);
        narrator.say(asleep + " resumes and still acts as the primary");
        checks.that(
                patience.until(AWAKE, () -> world.deniedWrites(asleep) > denied),
                "its writes are fenced (" + (world.deniedWrites(asleep) - denied) + " rejected so far)");
        List<JournalLine> stale = world.journal(asleep).acceptedAfter(before.epoch(), paused);
        checks.that(
                stale.isEmpty() && world.journal(asleep).lastSequence() == written,
                "no further write was accepted in the old epoch " + before.epoch() + told(stale));
        JournalCheck journal = world.journal(after.get().member());
        checks.that(
                journal.isSound(), "the new primary's journal is intact" + told(journal.problems()));
    }

    private Optional<Owner> owner() {
        return federation
                .database()
                .flatMap(d -> d.status().primary().map(p -> new Owner(p, d.status().epoch())));
    }

    private boolean leadsTo(ClusterName member) {
        return world.resolve(FRONTEND).stream().anyMatch(address -> world.leadsTo(member, address));
    }

    private boolean hasCopy() {
        return federation
                .database()
                .filter(d ->
                        d.status().replicas().stream().anyMatch(r -> r.generation().value() > 0))
                .isPresent();
    }

    private String copies() {
        return federation.database().stream()
                .flatMap(d -> d.status().replicas().stream())
                .map(Story::copy)
                .collect(Collectors.joining("\n"));
    }

    private static String copy(ProtectedApplication.Replica replica) {
        return "replica in " + replica.member() + ": generation " + replica.generation() + ", " + replica.lagSeconds().map(lag -> lag + " s behind").orElse("lag unknown");
    }

    private static boolean isOn(Placement placement, ClusterName member) {
        return placement.spec().clusters().stream()
                .anyMatch(share -> share.cluster().equals(member));
    }

    private static String line(Placement placement) {
        String where =
                placement.spec().clusters().stream()
                        .map(share -> share.cluster() + "=" + share.replicas())
                        .collect(Collectors.joining(", "));
        return "%-16s %s".formatted(placement.spec().workload().name(), where);
    }

    private String after(Instant event) {
        return " after %.1f s"
                .formatted(Duration.between(event, clock.instant()).toMillis() / 1000.0);
    }

    private static String told(List<?> problems) {
        return problems.isEmpty() ? "" : ": " + problems;
    }
}
