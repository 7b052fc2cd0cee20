package dev.portolan.propagation.copies;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.propagation.apply.ApplyContext;
import dev.portolan.propagation.apply.ApplyStateMachine;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.CopyState;
import dev.portolan.propagation.apply.CopyWriter;
import dev.portolan.propagation.apply.MemberReplicaCounts;
import dev.portolan.propagation.apply.NewDefinitions;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Brings one object in one member to its desired state, and publishes why it cannot. */
public final class CopyReconciler implements Reconciler<CopyKey> {
    private static final Duration RECHECK = Duration.ofSeconds(1);

    private final LeaderContext leader;
    private final CopyWriter writer;
    private final CopyAdmission admission;
    private final Function<Consumer<ClusterName>, Subscription> connections;
    private final CopyEvents events;
    private final UpdateTurns turns;
    private final Map<ClusterName, Member> members = new ConcurrentHashMap<>();

    /**
     * The latest snapshot whose change has reached all that it affects. Written under this lock.
     */
    private volatile FederationSnapshot snapshot = FederationSnapshot.EMPTY;

    private record Member(
            MemberCopies copies,
            ApplyStateMachine stateMachine,
            UnseenReductions reductions,
            NewDefinitions definitions) {}

    /**
     * @param connections subscribes to the members whose new connection takes writes
     */
    public CopyReconciler(
            LeaderContext leader,
            CopyWriter writer,
            CopyAdmission admission,
            Function<Consumer<ClusterName>, Subscription> connections) {
        this.leader = leader;
        this.writer = writer;
        this.admission = admission;
        this.connections = connections;
        events = new CopyEvents(leader);
        turns = new UpdateTurns(leader);
    }

    @Override
    public List<Subscription> subscribe(Consumer<CopyKey> enqueue) {
        return List.of(
                leader.feed().subscribe(this::onFederationChanged),
                leader.views()
                        .subscribe(change -> onViewChanged(change.includingPreliminary(), enqueue)),
                connections.apply(name ->
                        Optional.ofNullable(members.get(name))
                                .ifPresent(member -> member.copies().retryFailures())));
    }

    private synchronized void onFederationChanged(FederationChange change) {
        for (ClusterName name : change.members()) {
            Member member = members.get(name);
            if (member != null && change.changes(name, found -> found.cluster().labels())) {
                change.before()
                        .members()
                        .find(name)
                        .ifPresent(old ->
                                member.stateMachine()
                                        .onRelabelled(
                                                old.cluster().labels(), leader.clock().instant()));
            }
        }
        SetMultimap<ClusterName, ResourceKey> keys = HashMultimap.create();
        for (ResourceKey key : Sets.union(change.objects(), change.desired())) {
            Set<ClusterName> concerned =
                    AffectedCopies.concernsAllMembers(key)
                            ? members.keySet()
                            : Sets.union(
                                    holdersAndTargets(key, change.after()),
                                    change.before().intents().membersOf(key));
            concerned.forEach(member -> keys.put(member, key));
        }
        Map<ClusterName, MemberCopies> affected = new HashMap<>();
        for (ClusterName name :
                AffectedCopies.affectsAllMembers(change)
                        ? members.keySet()
                        : Sets.union(keys.keySet(), change.members())) {
            Optional.ofNullable(members.get(name))
                    .ifPresent(member -> affected.put(name, member.copies()));
        }
        affected.forEach(
                (name, copies) -> copies.onFederationChanged(change.restrictedTo(keys.get(name))));
        snapshot = change.after();
        affected.values().forEach(MemberCopies::onChangeDelivered);
    }

    private Set<ClusterName> holdersAndTargets(ResourceKey key, FederationSnapshot state) {
        return Sets.union(leader.views().holdersOf(key), state.intents().membersOf(key));
    }

    private synchronized void onViewChanged(ViewChange change, Consumer<CopyKey> enqueue) {
        ClusterName name = change.member();
        Member member = members.get(name);
        if (member == null) {
            var copies =
                    new MemberCopies(
                            () -> snapshot,
                            change.before(),
                            key -> enqueue.accept(new CopyKey(name, key)));
            member =
                    new Member(
                            copies,
                            new ApplyStateMachine(leader.federation(), leader.options(), admission),
                            new UnseenReductions(),
                            new NewDefinitions());
            members.put(name, member);
        }
        member.copies().onViewChanged(change);
        if (change.isRemoval()) {
            members.remove(name);
        }
        Set<ResourceKey> shown = member.reductions().removeShownBy(change.after());
        for (ResourceKey workload : Sets.union(change.replicaCounts(), shown)) {
            var counts = leader.views().replicaCounts().getOrDefault(workload, Map.of());
            for (ClusterName other : holdersAndTargets(workload, snapshot)) {
                if (!other.equals(name) && members.containsKey(other)) {
                    members.get(other).copies().onReplicasChanged(workload, counts);
                }
            }
        }
        turns.onViewChanged(change, snapshot)
                .forEach(workload -> onUpdateProgress(new CopyKey(name, workload)));
    }

    private void onUpdateProgress(CopyKey copy) {
        for (ClusterName name : leader.views().holdersOf(copy.object())) {
            Member other = members.get(name);
            if (other != null && !name.equals(copy.member())) {
                other.copies().onUpdateProgress(copy.object());
            }
        }
    }

    @Override
    public ReconcileResult reconcile(CopyKey key) {
        Member member = members.get(key.member());
        return member == null
                ? ReconcileResult.DONE
                : member.copies()
                        .begin(key.object())
                        .map(attempt -> reconcile(key, member, attempt))
                        .orElse(ReconcileResult.DONE);
    }

    private ReconcileResult reconcile(CopyKey key, Member member, MemberCopies.Attempt attempt) {
        List<ClusterName> unobserved =
                FormerMembers.unobserved(key.object(), attempt.snapshot(), leader.views()::view);
        UpdateTurns.Turn turn = turns.begin(key.member(), attempt.snapshot());
        ApplyContext context = contextOf(attempt, turn).assumingCopiesIn(unobserved, key.object());
        ApplyStateMachine stateMachine = member.stateMachine();
        CopyState state;
        try {
            ApplyStateMachine.Step step =
                    stateMachine.plan(
                            key.object(),
                            attempt.state(),
                            context,
                            attempt.holds(),
                            leader.clock().instant());
            state = step.state();
            if (!attempt.view().observed()
                    && PodListRule.needsPods(key.object(), attempt.snapshot(), attempt.view())) {
                // A write stays pending, so that no object of a later tier overtakes it.
                if (!step.plan().writes()) {
                    member.copies().discard(attempt);
                }
                return ReconcileResult.DONE;
            }
            if (step.plan().writes()) {
                if (!member.copies().tryWrite(attempt, step.plan().deletes())) {
                    return ReconcileResult.DONE;
                }
                Optional<CopyPlan.Wait> wait =
                        step.plan()
                                .apply()
                                .flatMap(apply ->
                                        member.definitions()
                                                .waitOf(apply, context, leader.clock().instant()));
                if (wait.isPresent()) {
                    finish(key, member, attempt, attempt.state().withWaiting(wait));
                    return ReconcileResult.after(RECHECK);
                }
                if (!step.plan().apply().map(turn::tryTake).orElse(true)) {
                    finish(key, member, attempt, attempt.state());
                    return ReconcileResult.RETRY;
                }
                member.reductions().record(key.object(), step.plan(), attempt.view());
                ApplyStateMachine.Result result =
                        step.plan().action() instanceof CopyPlan.Delete delete
                                ? writer.delete(delete, context)
                                : apply(
                                        key,
                                        step.plan().apply().orElseThrow(),
                                        context,
                                        member.copies());
                if (result instanceof ApplyStateMachine.Failed) {
                    member.reductions().forget(key.object());
                }
                events.onWritten(key, result);
                state = stateMachine.record(state, result, leader.clock().instant());
            } else if (attempt.state().failure().isPresent()
                    && state.failure().isEmpty()
                    && turns.forget(key)) {
                // A failed write may have arrived, so it keeps its allowance for as long as it is
                // due.
                onUpdateProgress(key);
            }
        } catch (RuntimeException e) {
            finish(key, member, attempt, attempt.state());
            throw e;
        }
        member.definitions().record(key.object(), state, context, leader.clock().instant());
        finish(key, member, attempt, state);
        if (!unobserved.isEmpty() && state.waiting().isPresent()) {
            return ReconcileResult.after(RECHECK);
        }
        return stateMachine
                .delayAfter(key.object(), state, context, leader.clock().instant())
                .map(ReconcileResult::after)
                .orElse(ReconcileResult.DONE);
    }

    @Override
    public Iterator<CopyKey> auditedKeys(List<CopyKey> reconciled) {
        return Iterators.concat(
                Iterators.transform(List.copyOf(members.keySet()).iterator(), this::keysIn));
    }

    private Iterator<CopyKey> keysIn(ClusterName member) {
        FederationSnapshot latest = leader.feed().current().orElse(FederationSnapshot.EMPTY);
        return AffectedCopies.all(latest, leader.views().view(member)).stream()
                .map(key -> new CopyKey(member, key))
                .iterator();
    }

    @Override
    public boolean differs(CopyKey copy) {
        ResourceKey key = copy.object();
        FederationSnapshot latest = leader.feed().current().orElse(FederationSnapshot.EMPTY);
        Member member = members.get(copy.member());
        if (member == null
                || !FormerMembers.unobserved(key, latest, leader.views()::view).isEmpty()) {
            return false;
        }
        ApplyStateMachine planner = member.stateMachine();
        UpdateTurns.Turn turn = turns.begin(copy.member(), latest);
        Instant now = leader.clock().instant();
        return member.copies()
                .inspect(key, latest, leader.views().view(copy.member()))
                .map(input ->
                        planner.plan(
                                key, input.state(), contextOf(input, turn), input.holds(), now))
                .filter(step -> step.plan().writes())
                .isPresent();
    }

    private ApplyContext contextOf(MemberCopies.Attempt attempt, UpdateTurns.Turn turn) {
        MemberView view = attempt.view();
        FederationSnapshot.Member member =
                attempt.snapshot().members().find(view.member()).orElseThrow();
        return new ApplyContext(
                member.cluster(),
                attempt.snapshot().intents(),
                view.derivedObjects().orElseThrow(),
                view.managedObjects(),
                replicaCountsFor(attempt.key()),
                view.facts(),
                member.adoption(),
                attempt.snapshot().controls(),
                view::evidenceOf,
                turn::progressOf);
    }

    private Map<ResourceKey, Map<ClusterName, MemberReplicaCounts>> replicaCountsFor(
            ResourceKey key) {
        var observed = leader.views().replicaCounts();
        Map<ClusterName, MemberReplicaCounts> counts = observed.getOrDefault(key, Map.of());
        var corrected = new HashMap<>(counts);
        corrected.replaceAll((name, own) -> {
            Member member = members.get(name);
            return member == null ? own : member.reductions().applyTo(key, own);
        });
        return corrected.equals(counts)
                ? observed
                : PersistentMap.copyOf(observed).with(key, corrected);
    }

    private ApplyStateMachine.Result apply(
            CopyKey key, CopyPlan.Apply apply, ApplyContext context, MemberCopies copies) {
        ApplyStateMachine.Result result =
                ApplyStateMachine.checkPrerequisites(apply, context, copies::failureOf)
                        .orElseGet(() -> writer.apply(apply, context));
        Optional<CopyPlan.Delete> replacement =
                ApplyStateMachine.replacement(apply, result, context);
        if (replacement.isEmpty()) {
            return result;
        }
        events.onReplacing(key);
        return writer.delete(replacement.get(), context);
    }

    private void finish(CopyKey key, Member member, MemberCopies.Attempt attempt, CopyState state) {
        leader.views()
                .updateIfPresent(
                        key.member(),
                        view -> view.withOutcome(key.object(), state.problem(), state.finding()));
        if (member.copies().finish(attempt, state)) {
            leader.views().updateIfPresent(key.member(), MemberView::asPlanned);
        }
        events.onChanged(key, attempt.state(), state);
    }
}
