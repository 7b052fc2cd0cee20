package dev.portolan.propagation.disruption;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.DisruptionBudget;
import dev.portolan.propagation.apply.BudgetShare;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.ViewChange;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Divides one PodDisruptionBudget among its copies, and writes its status. */
public final class BudgetReconciler implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetReconciler.class);
    private static final ResourceType BUDGETS = ResourceType.DISRUPTION_BUDGETS;

    /** Several times the interval at which clients retry an eviction. */
    private static final Duration TURN = Duration.ofSeconds(30);

    /** The turns of a namespace with more budgets are longer, which bounds its writes. */
    private static final int BUDGETS_PER_TURN = 20;

    private final LeaderContext leader;
    private final BudgetWriter writer;
    private final Map<ResourceKey, State> states = new ConcurrentHashMap<>();
    private final Multiset<Namespace> budgetCounts = ConcurrentHashMultiset.create();

    /** The memory of one budget. Its reconciliations own it. */
    private record State(
            SelectedWorkloads workloads,
            DisruptionTurns turns,
            Map<ClusterName, Unconfirmed> writes) {}

    /**
     * A patch that may take effect for as long as the watch shows the version {@code cached}, even
     * after a timeout.
     */
    private record Unconfirmed(Document cached, Document patch, boolean isSent) {}

    public BudgetReconciler(LeaderContext leader, BudgetWriter writer) {
        this.leader = leader;
        this.writer = writer;
    }

    @Override
    public List<Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(
                leader.feed().subscribe(change -> onFederationChanged(change, enqueue)),
                leader.views().subscribe(change -> onViewChanged(change, enqueue)));
    }

    private void onFederationChanged(FederationChange change, Consumer<ResourceKey> enqueue) {
        Set<ResourceKey> stored = change.after().objects().keySet();
        change.desired().stream()
                .filter(key ->
                        Stream.of(change.before(), change.after())
                                .anyMatch(side ->
                                        side.desired(key)
                                                .filter(SelectedWorkloads::hasReplicas)
                                                .isPresent()))
                .collect(Collectors.groupingBy(ResourceKey::namespace))
                .forEach((namespace, workloads) -> {
                    for (ResourceKey budget : ResourceRanges.ofType(stored, BUDGETS, namespace)) {
                        Optional.ofNullable(states.get(budget))
                                .ifPresent(state -> state.workloads().onChanged(workloads));
                        enqueue.accept(budget);
                    }
                });
        Sets.union(change.objects(), change.desired()).stream()
                .filter(key -> key.type().equals(BUDGETS))
                .forEach(enqueue);
        if (change.members().stream().anyMatch(change::reconfigures)
                || change.changes(snapshot -> snapshot.controls().suspendedMembers())) {
            states.keySet().forEach(enqueue);
        }
    }

    private void onViewChanged(ViewChange change, Consumer<ResourceKey> enqueue) {
        change.objects().stream().filter(key -> key.type().equals(BUDGETS)).forEach(enqueue);
        PersistentSet.changedElements(
                        change.before().onCordonedNodes(), change.after().onCordonedNodes())
                .stream()
                .map(ResourceKey::namespace)
                .distinct()
                .forEach(namespace ->
                        ResourceRanges.ofType(
                                        change.after().managedObjects().keySet(),
                                        BUDGETS,
                                        namespace)
                                .forEach(enqueue));
        if (change.types().contains(BUDGETS)
                || change.changes(
                        view -> List.of(view.health().ready(), view.health().acceptsWrites()))) {
            states.keySet().forEach(enqueue);
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        State state =
                states.computeIfAbsent(
                        key,
                        _ -> {
                            budgetCounts.add(key.namespace());
                            return new State(
                                    new SelectedWorkloads(),
                                    new DisruptionTurns(),
                                    new TreeMap<>());
                        });
        state.workloads().takeChanges();
        FederationSnapshot snapshot = leader.feed().current().orElse(FederationSnapshot.EMPTY);
        StoredObject template = snapshot.objects().get(key);
        if (template == null) {
            states.remove(key);
            budgetCounts.remove(key.namespace());
            return ReconcileResult.DONE;
        }
        DisruptionBudget spec = DisruptionBudget.read(template.content());
        var reader =
                new BudgetReader(
                        template,
                        spec,
                        state.workloads().in(snapshot, key.namespace(), spec),
                        snapshot,
                        leader.views().viewsOf(key, snapshot.intents().membersOf(key)));
        return reader.awaitsMembers() ? ReconcileResult.DONE : reconcile(key, state, reader);
    }

    private ReconcileResult reconcile(ResourceKey key, State state, BudgetReader reader) {
        state.writes()
                .entrySet()
                .removeIf(write ->
                        Optional.ofNullable(reader.views().get(write.getKey()))
                                .map(view -> view.managedObjects().get(key))
                                .filter(live ->
                                        versionOf(live)
                                                .equals(versionOf(write.getValue().cached())))
                                .isEmpty());
        FederatedBudget budget = reader.read(state.writes().keySet());
        Instant now = leader.clock().instant();
        long turnMillis =
                TURN.toMillis()
                        * Math.ceilDiv(budgetCounts.count(key.namespace()), BUDGETS_PER_TURN);
        // The offset spreads the writes of all budgets over a turn.
        long millis =
                now.toEpochMilli()
                        + Integer.toUnsignedLong(reader.template().content().uid().hashCode());
        List<BudgetCopy> takers =
                state.turns().order(budget, reader.draining(), millis / turnMillis, now);
        Map<ClusterName, Document> patches =
                budget.isDivided()
                        ? budget.patches(takers)
                        : takers.stream()
                                .filter(copy -> BudgetShare.isSetOn(copy.live()))
                                .collect(
                                        Collectors.toMap(
                                                BudgetCopy::member,
                                                copy ->
                                                        BudgetShare.restore(
                                                                reader.manifestIn(copy.member()))));
        boolean allSent = true;
        for (BudgetCopy copy : takers) {
            Optional.ofNullable(patches.get(copy.member()))
                    .ifPresent(patch ->
                            state.writes()
                                    .putIfAbsent(
                                            copy.member(),
                                            new Unconfirmed(copy.live(), patch, false)));
            allSent &= send(new CopyKey(copy.member(), key), state);
        }
        List<Write> status =
                budget
                        .withStatus(
                                now,
                                reader.awaitsEdit(budget, new ManifestCache(leader.federation())))
                        .filter(_ -> !leader.isOutdated(reader.snapshot(), key))
                        .<Write>map(next -> Write.update(key, next, reader.template().revision()))
                        .stream()
                        .toList();
        return new ReconcileResult(
                status,
                Optional.of(Duration.ofMillis(turnMillis - millis % turnMillis))
                        .filter(_ -> budget.needsTurns()),
                !allSent);
    }

    private static String versionOf(Document copy) {
        return copy.text("metadata", "resourceVersion");
    }

    /** Sends a copy's patch if one is due, and returns false if that fails. */
    private boolean send(CopyKey copy, State state) {
        Unconfirmed write = state.writes().get(copy.member());
        if (write == null || write.isSent()) {
            return true;
        }
        try {
            writer.patch(copy, write.cached(), write.patch());
        } catch (MemberException e) {
            leader.warn(
                    copy, "BudgetNotDivided", "cannot set the share of member " + e.getMessage());
            return false;
        }
        LOG.debug(
                "event=budget-divided member={} object=\"{}\" share={}",
                copy.member(),
                copy.object(),
                write.patch().at("spec"));
        state.writes().put(copy.member(), new Unconfirmed(write.cached(), write.patch(), true));
        return true;
    }
}
