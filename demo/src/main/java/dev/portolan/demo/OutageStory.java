package dev.portolan.demo;

import static dev.portolan.demo.DemoFederation.POLLER;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ReplicaStatus;
import dev.portolan.simulator.journal.JournalCheck;
import dev.portolan.simulator.journal.JournalLine;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The scripted outage of {@code portolan demo --story}. After the DNS checks of {@link
 * DnsOrderingStory}, the cluster with the database's primary loses power (failover), returns
 * (failback), and is then paused and resumed (fencing). Every step is verified through the public
 * API, DNS queries and the data on disk.
 *
 * <p>The simulated database appends numbered lines to a journal file on its volume. Each line
 * carries the writer's epoch, so the file reveals lost writes and writes by a deposed primary.
 */
final class OutageStory {
    private static final String FRONTEND_HOSTNAME = "frontend.boutique.svc.clusterset.local";
    private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(40);

    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration FAILBACK_TIMEOUT = Duration.ofSeconds(60);

    private final DemoFederationClient federation;
    private final StoryWorld world;
    private final DemoNarrator narrator;
    private final StoryChecks checks;
    private final InstantSource clock;
    private final Duration reactionTimeout;

    /**
     * Creates the story.
     *
     * @param reactionTimeout the time within which DNS answers and fencing must reflect a change;
     *     failure detection gets three times as long
     */
    OutageStory(
            DemoFederationClient federation,
            StoryWorld world,
            DemoNarrator narrator,
            InstantSource clock,
            Duration reactionTimeout) {
        this.reactionTimeout = reactionTimeout;
        this.federation = federation;
        this.world = world;
        this.narrator = narrator;
        this.checks = new StoryChecks(narrator);
        this.clock = clock;
    }

    /**
     * The member that may write the database's volume, and its epoch: a fencing token that
     * increases with every new primary.
     */
    private record Primary(ClusterName member, Epoch epoch) {}

    /** Runs all steps, and returns true if every check passed. */
    boolean run() throws InterruptedException {
        checkDnsOrdering();
        Optional<Primary> initial = awaitReplication();
        if (initial.isPresent()) {
            Optional<Primary> afterFailover = checkFailover(initial.get());
            if (afterFailover.isPresent()) {
                Optional<Primary> afterFailback = checkFailback(initial.get(), afterFailover.get());
                if (afterFailback.isPresent()) {
                    checkFencing(afterFailback.get());
                }
            }
        }
        narrator.printHeading("Result: " + checks.summary());
        return checks.allPassed();
    }

    private void checkDnsOrdering() throws InterruptedException {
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
            new DnsOrderingStory(
                            world,
                            narrator,
                            checks,
                            clock,
                            FRONTEND_HOSTNAME,
                            client.get(),
                            reactionTimeout)
                    .run();
        }
    }

    private Optional<Primary> awaitReplication() throws InterruptedException {
        narrator.printHeading("Before the outage");
        Optional<Primary> primary =
                POLLER.await(
                        REPLICATION_TIMEOUT,
                        () -> currentPrimary().filter(candidate -> hasReplica()));
        checks.check(
                primary.isPresent(),
                "the database has a primary and a complete replica in another cluster");
        primary.ifPresent(candidate -> {
            narrator.printStep(
                    "the database's primary is "
                            + candidate.member()
                            + ", in epoch "
                            + candidate.epoch());
            narrator.printDetail(describeReplicas());
            narrator.printStep(FRONTEND_HOSTNAME + " → " + world.resolve(FRONTEND_HOSTNAME));
            checks.check(resolvesTo(candidate.member()), "DNS answers include that cluster");
        });
        return primary;
    }

    private Optional<Primary> checkFailover(Primary before) throws InterruptedException {
        ClusterName lost = before.member();
        narrator.printHeading("Power failure in " + lost);
        List<String> answers = world.resolve(FRONTEND_HOSTNAME);
        world.member(lost).kill();
        Instant poweredOffAt = clock.instant();
        narrator.printStep("power is off");
        checks.check(
                POLLER.until(reactionTimeout.multipliedBy(3), () -> !federation.isReady(lost)),
                lost + " is no longer Ready" + elapsedSince(poweredOffAt));
        checks.check(
                POLLER.until(FAILOVER_TIMEOUT, () -> !resolvesTo(lost)),
                "DNS answers omit it"
                        + elapsedSince(poweredOffAt)
                        + ": "
                        + answers
                        + " → "
                        + world.resolve(FRONTEND_HOSTNAME));
        Optional<Primary> after =
                POLLER.await(
                        FAILOVER_TIMEOUT,
                        () ->
                                currentPrimary()
                                        .filter(candidate -> !candidate.member().equals(lost)));
        checks.check(
                after.isPresent(), "the database has a new primary" + elapsedSince(poweredOffAt));
        checks.check(
                POLLER.until(
                        FAILOVER_TIMEOUT,
                        () ->
                                federation.placements().stream()
                                        .noneMatch(placement -> isOn(placement, lost))),
                "all its workloads are rescheduled" + elapsedSince(poweredOffAt));
        federation
                .placements()
                .forEach(placement -> narrator.printDetail(describePlacement(placement)));
        checks.check(
                POLLER.until(FAILOVER_TIMEOUT, () -> federation.readiness().isComplete()),
                "the shop has recovered"
                        + elapsedSince(poweredOffAt)
                        + ": "
                        + federation.readiness().describe());
        if (after.isPresent()) {
            compareJournals(before, after.get());
        }
        return after;
    }

    /** Checks that the new primary started from an exact prefix of the old primary's journal. */
    private void compareJournals(Primary before, Primary after) throws InterruptedException {
        // The pod can be ready before its first write.
        boolean hasWritten =
                POLLER.until(
                        reactionTimeout,
                        () ->
                                world.journal(after.member()).lines().stream()
                                        .anyMatch(line -> line.epoch().equals(after.epoch())));
        JournalCheck oldJournal = world.journal(before.member());
        JournalCheck currentJournal = world.journal(after.member());
        JournalCheck replicated =
                new JournalCheck(
                        currentJournal.lines().stream()
                                .takeWhile(line -> line.epoch().compareTo(after.epoch()) < 0)
                                .toList(),
                        List.of());
        checks.check(
                replicated.lastSequence() > 0 && oldJournal.startsWith(replicated),
                "the replicated journal matches the old primary's, line for line");
        narrator.printStep(
                "        "
                        + replicated.lastSequence()
                        + " lines were replicated; "
                        + (oldJournal.lastSequence() - replicated.lastSequence())
                        + " were written after the last complete snapshot");
        narrator.printStep("        " + federation.latestDatabaseEvent("Failover"));
        checks.check(
                hasWritten
                        && currentJournal.lastSequence() > replicated.lastSequence()
                        && currentJournal.isValid(),
                after.member()
                        + " continues the journal without a gap, in epoch "
                        + after.epoch()
                        + describeProblems(currentJournal.problems()));
    }

    private Optional<Primary> checkFailback(Primary before, Primary interim)
            throws InterruptedException {
        ClusterName originalMember = before.member();
        narrator.printHeading("Power returns to " + originalMember);
        world.member(originalMember).restart();
        Instant restartedAt = clock.instant();
        checks.check(
                POLLER.until(FAILBACK_TIMEOUT, () -> federation.isReady(originalMember)),
                originalMember + " is Ready" + elapsedSince(restartedAt));
        Optional<Primary> after =
                POLLER.await(
                        FAILBACK_TIMEOUT,
                        () ->
                                currentPrimary()
                                        .filter(candidate ->
                                                candidate.member().equals(originalMember)));
        checks.check(after.isPresent(), "the database has failed back" + elapsedSince(restartedAt));
        if (after.isEmpty()) {
            return after;
        }
        checks.check(
                after.get().epoch().compareTo(interim.epoch()) > 0,
                "the epoch has advanced to " + after.get().epoch());
        narrator.printStep("        " + federation.latestDatabaseEvent("Failback"));
        JournalCheck interimJournal = world.journal(interim.member());
        checks.check(
                POLLER.until(
                        FAILBACK_TIMEOUT,
                        () -> {
                            JournalCheck currentJournal = world.journal(originalMember);
                            return currentJournal.lastSequence() > interimJournal.lastSequence()
                                    && currentJournal.startsWith(interimJournal);
                        }),
                "no data is lost: all "
                        + interimJournal.lastSequence()
                        + " lines from "
                        + interim.member()
                        + " are present, and writes continue");
        checks.check(
                world.journal(originalMember).isValid(),
                "the journal is intact"
                        + describeProblems(world.journal(originalMember).problems()));
        checks.check(
                POLLER.until(FAILBACK_TIMEOUT, () -> resolvesTo(originalMember)),
                "DNS answers include the cluster again"
                        + elapsedSince(restartedAt)
                        + ": "
                        + world.resolve(FRONTEND_HOSTNAME));
        return after;
    }

    private void checkFencing(Primary before) throws InterruptedException {
        ClusterName pausedMember = before.member();
        narrator.printHeading(pausedMember + " is paused while it is the primary");
        checks.check(
                POLLER.until(REPLICATION_TIMEOUT, () -> hasReplica()),
                "the database has a complete replica in another cluster");
        world.member(pausedMember).pause();
        Instant pausedAt = clock.instant();
        long lastSequence = world.journal(pausedMember).lastSequence();
        narrator.printStep("the cluster is frozen at journal line " + lastSequence);
        Optional<Primary> after =
                POLLER.await(
                        FAILOVER_TIMEOUT,
                        () ->
                                currentPrimary()
                                        .filter(candidate ->
                                                !candidate.member().equals(pausedMember)));
        checks.check(after.isPresent(), "the database has a new primary" + elapsedSince(pausedAt));
        if (after.isEmpty()) {
            return;
        }
        narrator.printStep(
                after.get().member() + " is the primary in epoch " + after.get().epoch());
        narrator.printStep("        " + federation.latestDatabaseEvent("Failover"));
        long deniedBefore = world.member(pausedMember).deniedWrites();
        world.member(pausedMember).resume();
        narrator.printStep(pausedMember + " resumes and still acts as the primary");
        checks.check(
                POLLER.until(
                        reactionTimeout,
                        () -> world.member(pausedMember).deniedWrites() > deniedBefore),
                "its writes are fenced ("
                        + (world.member(pausedMember).deniedWrites() - deniedBefore)
                        + " rejected so far)");
        List<JournalLine> stale =
                world.journal(pausedMember).acceptedAfter(before.epoch(), pausedAt);
        checks.check(
                stale.isEmpty() && world.journal(pausedMember).lastSequence() == lastSequence,
                "no further write was accepted in the old epoch "
                        + before.epoch()
                        + describeProblems(stale));
        JournalCheck journal = world.journal(after.get().member());
        checks.check(
                journal.isValid(),
                "the new primary's journal is intact" + describeProblems(journal.problems()));
    }

    private Optional<Primary> currentPrimary() {
        return federation
                .database()
                .flatMap(database ->
                        database.status()
                                .primary()
                                .map(member -> new Primary(member, database.status().epoch())));
    }

    private boolean resolvesTo(ClusterName member) {
        return world.resolve(FRONTEND_HOSTNAME).stream()
                .anyMatch(address -> world.ownsAddress(member, address));
    }

    /**
     * Returns true if another member holds a complete copy of the volume. A generation is a
     * numbered snapshot, and 0 means that none has arrived.
     */
    private boolean hasReplica() {
        return federation
                .database()
                .filter(database ->
                        database.status().replicas().stream()
                                .anyMatch(replica -> replica.generation().value() > 0))
                .isPresent();
    }

    private String describeReplicas() {
        return federation.database().stream()
                .flatMap(database -> database.status().replicas().stream())
                .map(OutageStory::describeReplica)
                .collect(Collectors.joining("\n"));
    }

    private static String describeReplica(ReplicaStatus replica) {
        return "replica in "
                + replica.member()
                + ": generation "
                + replica.generation()
                + ", "
                + replica.lagSeconds().map(lag -> lag + " s behind").orElse("lag unknown");
    }

    private static boolean isOn(Placement placement, ClusterName member) {
        return placement.spec().clusters().stream()
                .anyMatch(share -> share.cluster().equals(member));
    }

    private static String describePlacement(Placement placement) {
        String clusters =
                placement.spec().clusters().stream()
                        .map(share -> share.cluster() + "=" + share.replicas())
                        .collect(Collectors.joining(", "));
        return "%-16s %s".formatted(placement.spec().workload().name(), clusters);
    }

    private String elapsedSince(Instant event) {
        return String.format(
                Locale.ROOT,
                " after %.1f s",
                Duration.between(event, clock.instant()).toMillis() / 1000.0);
    }

    private static String describeProblems(List<?> problems) {
        return problems.isEmpty() ? "" : ": " + problems;
    }
}
