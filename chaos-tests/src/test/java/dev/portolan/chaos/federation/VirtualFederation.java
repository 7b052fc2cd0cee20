package dev.portolan.chaos.federation;

import dev.portolan.chaos.federation.UserIntent.Consent;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RestoredState;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.VolumeGroup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A whole federation on the calling thread, in virtual time. It plays {@link Act}s, and throws a
 * {@link Violation} as soon as an invariant breaks. The seed and the acts determine the run.
 */
final class VirtualFederation {
    /** The time that a deposed leader takes to notice. */
    private static final Duration DEPOSED_TIME = Duration.ofSeconds(2);

    private static final Duration RESUME_TIMEOUT = Duration.ofMinutes(1);

    private record Backup(Instant takenAt, FederationState state) {}

    final List<VirtualMember> members = new ArrayList<>();
    final FederationClock clock = new FederationClock();
    final Trace trace = new Trace(clock);
    final UserIntent intent = new UserIntent();
    final Operator operator = new Operator(this::endpoint, intent, trace);
    final Commands commands = new Commands(this);
    final VirtualAgents agents;
    final SchedulingFaults schedulingFaults;
    final PlacementChecks placements = new PlacementChecks(this);

    private final Random seeds;
    private final LeaseLapses lapses = new LeaseLapses(clock);
    private final FleetChanges fleet = new FleetChanges(this);
    private final Path directory;
    private final LossChecks losses;
    private final Map<VirtualMember, ChangeCursor> uncheckedChanges = new LinkedHashMap<>();
    private final List<Backup> backups = new ArrayList<>();

    /** The leader, unless there is no quorum, and any deposed or rehearsing ones. */
    private final List<VirtualLeader> running = new ArrayList<>();

    private UnaryOperator<ControlEndpoint> interceptor = UnaryOperator.identity();
    private VirtualLeader leader;

    /** The node that makes the current writes, which may be a deposed one. */
    private VirtualLeader stepping;

    private ChangeCursor controlChanges;
    private Instant deposedUntil = Instant.MIN;

    /** Starts a federation whose members have joined, and have no application yet. */
    VirtualFederation(long seed, Path directory) {
        seeds = new Random(seed);
        this.directory = directory;
        schedulingFaults = new SchedulingFaults(clock, seed);
        agents = new VirtualAgents(clock, intent, seed);
        losses = new LossChecks(members, intent, agents, operator);
        Manifests.MEMBERS.forEach(this::startMember);
        elect(FederationState.empty());
        Manifests.MEMBERS.forEach(member -> play(new Act.Apply(member)));
        advance(Duration.ofSeconds(5));
    }

    /** Puts a decorator between the operator and each leader. */
    void interceptRequests(UnaryOperator<ControlEndpoint> decorator) {
        interceptor = decorator;
    }

    private ControlEndpoint endpoint() {
        return interceptor.apply(leader);
    }

    /** Starts a cluster and its agents. It is a member once it has a MemberCluster. */
    void startMember(String name) {
        var member = new VirtualMember(new ClusterName(name), members.size() + 1, clock, directory);
        members.add(member);
        uncheckedChanges.put(member, new ChangeCursor(member.store::state));
        agents.start(member);
    }

    VirtualLeader leader() {
        return leader;
    }

    VirtualMember member(String name) {
        return findMember(name).orElseThrow();
    }

    Optional<VirtualMember> findMember(String name) {
        return members.stream().filter(member -> member.name.value().equals(name)).findFirst();
    }

    void play(Act... acts) {
        for (Act act : acts) {
            trace.add("act " + act);
            perform(act);
            step();
        }
    }

    private void perform(Act act) {
        switch (act) {
            case Act.Apply(String name) -> Manifests.of(name).forEach(operator::apply);
            case Act.Create(Document object) -> operator.create(object);
            case Act.Edit edit -> operator.edit(edit);
            case Act.Delete(ResourceKey key) -> operator.delete(key);
            case Act.Recreate(ResourceType type) -> recreate(type);
            case Act.UnlabelMembers() -> {
                for (String member : Manifests.MEMBERS) {
                    operator.unlabel(member);
                    step();
                }
            }
            case Act.Recover recover -> commands.recover(recover);
            case Act.FleetChange change -> fleet.make(change);
            case Act.Put(Document object) -> operator.apply(object);
            case Act.Command command -> commands.run(command);
            case Act.BackUp() -> backups.addFirst(new Backup(clock.instant(), leader.state()));
            case Act.Restore(int age) -> restored(age).ifPresent(this::replaceControlCluster);
            case Act.RollBackDisks(int age) -> {
                intent.recordRollbackOfDisks();
                backup(age).map(Backup::state).ifPresent(this::replaceControlCluster);
                if (leader.control().isStale()) {
                    intent.repeatDeletions(key -> operator.get(key).isEmpty());
                }
            }
            case Act.Approve() -> operator.approveRemovals();
            case Act.Pause() -> operator.request("paused", true);
            case Act.TakeOver() -> operator.request("takeOver", List.of(ControlState.ALL));
            case Act.Resume() -> resume();
            case Act.Rehearse(int age, int seconds) ->
                    restored(age)
                            .ifPresent(state ->
                                    stopAfter(
                                            Duration.ofSeconds(seconds),
                                            start(state, (_, _, _, _) -> {}, this::refuseWrite)));
            case Act.ChangeLeader(int secondsWithout) -> {
                leader.loseQuorum();
                stopAfter(DEPOSED_TIME, leader);
                deposedUntil = clock.instant().plus(DEPOSED_TIME);
                advance(Duration.ofSeconds(secondsWithout));
                elect(leader.state());
            }
            case Act.Outage(String member, VirtualMember.Fault fault, int seconds) -> {
                findMember(member)
                        .ifPresent(found -> found.suffer(fault, Duration.ofSeconds(seconds)));
                if (fault != VirtualMember.Fault.SLOW_LISTS
                        && fault != VirtualMember.Fault.LOST_RESPONSES) {
                    intent.allowAll(Consent.MOVE);
                }
            }
            case Act.Wait(int seconds) -> advance(Duration.ofSeconds(seconds));
        }
    }

    private void replaceControlCluster(FederationState state) {
        running.remove(leader);
        intent.recordLossOfState();
        if (protectedPods(state) < protectedPods(leader.state())) {
            intent.recordEndOfProtection();
        }
        elect(state);
    }

    private static int protectedPods(FederationState state) {
        return state.get(Manifests.workload(Manifests.PROTECTED.name()))
                .map(workload -> Math.max(1, Manifests.replicasOf(workload.content())))
                .orElse(1);
    }

    private void resume() {
        if (leader.control().isPaused()) {
            operator.request("preview", true);
            step();
            operator.request("paused", false);
        }
        Instant deadline = clock.instant().plus(RESUME_TIMEOUT);
        while (leader.control().isStale()
                && !leader.control().spec().paused()
                && clock.instant().isBefore(deadline)) {
            step();
        }
    }

    private void recreate(ResourceType type) {
        List<StoredObject> objects = leader.state().list(type, Manifests.APPS);
        objects.forEach(object -> operator.delete(object.key()));
        for (StoredObject object : objects) {
            operator.create(
                    object.content()
                            .edit(root -> {
                                root.remove("status");
                                root.withObject("/metadata")
                                        .retain("name", "namespace", "labels", "annotations");
                            }));
        }
    }

    private Optional<Backup> backup(int age) {
        return backups.stream().limit(age + 1L).reduce((_, older) -> older);
    }

    private Optional<FederationState> restored(int age) {
        return backup(age)
                .map(backup ->
                        RestoredState.from(
                                backup.state(),
                                Duration.between(backup.takenAt(), clock.instant())));
    }

    private void elect(FederationState state) {
        leader =
                start(
                        state,
                        (object, _, reason, message) ->
                                trace.add("event " + object.key() + " " + reason + ": " + message),
                        this::checkWrite);
        controlChanges = new ChangeCursor(leader::state);
    }

    private VirtualLeader start(
            FederationState state, EventSink events, BiConsumer<VirtualMember, WatchEvent> writes) {
        long seed = seeds.nextLong();
        var node =
                new VirtualLeader(
                        state,
                        new VirtualClients(members, seed, writes),
                        events,
                        schedulingFaults,
                        clock,
                        seed);
        running.add(node);
        return node;
    }

    private void stopAfter(Duration delay, VirtualLeader node) {
        clock.after(delay, () -> running.remove(node));
    }

    private void checkWrite(VirtualMember member, WatchEvent change) {
        lapses.observe(member, change);
        trace.add("write " + member.name, change);
        placements.checkWrite(member, change);
        ResourceKey key = change.object().key();
        if (stepping.control().isStale()
                && (Manifests.WORKLOAD_TYPES.contains(key.type())
                        || key.type().equals(ResourceType.VOLUME_CLAIMS))) {
            throw new Violation(
                    Violation.Invariant.STALE_STATE_IS_HARMLESS,
                    "a stale control cluster has %s %s in %s"
                            .formatted(change.type(), key, member.name));
        }
    }

    /** A second control cluster may only vote, and deliver endpoints where no leader shows. */
    private void refuseWrite(VirtualMember member, WatchEvent change) {
        if (ManagedMetadata.isImport(change.object().content()) && lapses.isRecentIn(member)) {
            losses.recordWriteOfRehearsal(member.name, change.object().key());
            return;
        }
        Function<StoredObject, VolumeGroup.Spec> withoutVote =
                group -> VolumeGroup.read(group.content()).spec().withRenewed(0);
        if (change.type() == WatchEvent.Type.MODIFIED
                && change.object().key().type().equals(ResourceType.VOLUME_GROUPS)
                && change.previous()
                        .map(withoutVote)
                        .orElseThrow()
                        .equals(withoutVote.apply(change.object()))) {
            return;
        }

        throw new Violation(
                Violation.Invariant.STALE_STATE_IS_HARMLESS,
                "a second control cluster has %s %s in %s"
                        .formatted(change.type(), change.object().key(), member.name));
    }

    /** Returns true if one leader runs, and no member has a fault. */
    boolean isFaultFree() {
        return running.equals(List.of(leader))
                && members.stream().allMatch(VirtualMember::isHealthy);
    }

    /** Takes one step, and more while a deposed leader runs. */
    void awaitDeposedLeaders() {
        do {
            step();
        } while (clock.instant().isBefore(deposedUntil));
    }

    void advance(Duration duration) {
        for (long steps = duration.dividedBy(FederationClock.STEP); steps > 0; steps--) {
            step();
        }
    }

    private void step() {
        clock.step();
        ControlState before = leader.control();
        for (VirtualLeader node : running) {
            stepping = node;
            node.step();
        }
        if (before.isStale() && !leader.control().isStale()) {
            before.status().preview().ifPresent(operator::accept);
        }
        for (WatchEvent change : controlChanges.next()) {
            trace.add("control", change);
            if (members.stream()
                    .noneMatch(member ->
                            member.lies
                                    && MemberCluster.key(member.name)
                                            .equals(change.object().key()))) {
                losses.observeControl(change);
            }
            placements.checkDecision(change);
        }
        members.forEach(VirtualMember::step);
        uncheckedChanges.forEach((member, changes) -> {
            for (WatchEvent change : changes.next()) {
                trace.add(member.name.value(), change);
                if (!member.lies) {
                    losses.check(member, change);
                }
            }
        });
        if (isFaultFree()
                && members.stream().allMatch(VirtualMember::isProbed)
                && !leader.control().isPaused()) {
            intent.recordCalmStep();
        }
    }
}
