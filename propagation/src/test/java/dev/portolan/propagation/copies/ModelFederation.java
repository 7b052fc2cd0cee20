package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.FEDERATION;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.propagation.apply.ApplyContext;
import dev.portolan.propagation.apply.ApplyPlan;
import dev.portolan.propagation.apply.ApplyStateMachine;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.CopyWriter;
import dev.portolan.propagation.apply.PodEvidence;
import dev.portolan.propagation.desired.FederationFeed;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.disruption.BudgetReconciler;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberStatusCache;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ModelMember;
import dev.portolan.propagation.report.MemberStatusReporter;
import dev.portolan.propagation.report.ServiceReporter;
import dev.portolan.propagation.report.StatusCheck;
import dev.portolan.propagation.report.TemplateStatusReporter;
import dev.portolan.propagation.rollout.RolloutController;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The leader's controllers of members in virtual time, over {@link ModelMember}s. A new instance is
 * a new leader.
 */
final class ModelFederation implements CopyWriter {
    /** The writes to members, and the number of reconciliations by controller. */
    final List<String> writes = new ArrayList<>();

    final Multiset<String> reconciliations = HashMultiset.create();
    final LeaderContext leader;

    /** The cause of the latest deletion of each copy. */
    final Map<CopyKey, RemovalCause.Reason> causes = new HashMap<>();

    /** Whether a member's watch shows a write only at the next {@link #advance}. */
    boolean watchesLag;

    /** Whether patches of budgets take effect, but time out. */
    boolean patchesTimeOut;

    /** The number of reconciliations of copies up to the latest write. */
    int copiesUntilLatestWrite;

    /** The members whose changes {@link #advance} does not observe. */
    final Set<ClusterName> stalledWatches = new HashSet<>();

    /** The members that refuse every apply. */
    final Set<ClusterName> refusing = new HashSet<>();

    private final Map<ClusterName, ModelMember> members;
    private final VirtualTimeDriver driver;
    private final Instant start;
    private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();

    private final Map<String, List<ResourceStore.Subscription>> subscriptions = new HashMap<>();

    ModelFederation(ResourceStore store, Map<ClusterName, ModelMember> members, Instant start) {

        this.members = members;
        this.start = start;
        EventSink events =
                (object, _, reason, message) ->
                        assertThat(reason)
                                .as("%s: %s", object.key(), message)
                                .isNotEqualTo(SkippedObjectReporter.REASON);
        leader =
                new LeaderContext(
                        store,
                        events,
                        new FederationFeed(),
                        new MemberStatusCache(),
                        new MemberStatusCache(),
                        FEDERATION,
                        MembersOptions.DEFAULTS,
                        this::now);
        driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        events,
                        List.of(
                                FederationFeed.controller(_ -> leader.feed()),
                                counted(
                                        "derived",
                                        MemberCluster::key,
                                        new DerivedObjectsReconciler(
                                                leader, _ -> ApiCatalog.EMPTY)),
                                counted(
                                        "copies",
                                        CopyKey::object,
                                        new CopyReconciler(
                                                leader, this, CopyAdmission.NONE, _ -> () -> {})),
                                counted(
                                        "member-status",
                                        MemberCluster::key,
                                        new MemberStatusReporter(leader)),
                                counted(
                                        "template-status",
                                        key -> key,
                                        new TemplateStatusReporter(leader, StatusCheck.NONE)),
                                counted(
                                        "disruption-budgets",
                                        key -> key,
                                        new BudgetReconciler(leader, this::patchBudget)),
                                counted(
                                        "removals",
                                        TemplateRef::key,
                                        new RemovalReconciler(
                                                leader,
                                                (member, key) -> members.get(member).find(key))),
                                counted("member-services", key -> key, new ServiceReporter(leader)),
                                counted(
                                        "rollouts",
                                        key -> key,
                                        new RolloutController(leader, store, MetricSource.NONE))));
        driver.audit(metrics);
    }

    private <K> Controller<K> counted(
            String name, Function<K, ResourceKey> subject, Reconciler<K> reconciler) {
        return Controller.of(
                name,
                Controller.Concurrency.PER_NAMESPACE,
                subject,
                _ ->
                        new Reconciler<K>() {
                            @Override
                            public List<ResourceType> types() {
                                return reconciler.types();
                            }

                            @Override
                            public Iterator<K> auditedKeys(List<K> reconciled) {
                                return reconciler.auditedKeys(reconciled);
                            }

                            @Override
                            public boolean differs(K key) {
                                return reconciler.differs(key);
                            }

                            @Override
                            public void observe(WatchEvent event, Consumer<K> enqueue) {
                                reconciler.observe(event, enqueue);
                            }

                            @Override
                            public List<ResourceStore.Subscription> subscribe(Consumer<K> enqueue) {
                                subscriptions.put(name, reconciler.subscribe(enqueue));
                                return subscriptions.get(name);
                            }

                            @Override
                            public ReconcileResult reconcile(K key) throws InterruptedException {
                                reconciliations.add(name);
                                try {
                                    return reconciler.reconcile(key);
                                } catch (RuntimeException e) {
                                    throw new AssertionError(name + " failed for " + key, e);
                                }
                            }
                        });
    }

    /** Makes a controller miss all further changes of its first source, the store's feed. */
    void cutFeedOf(String controller) {
        subscriptions.get(controller).getFirst().close();
    }

    /** Returns the controllers in which the audit has found a missed change. */
    List<String> controllersWithMisses() {
        return metrics.find("portolan.controller.missed").counters().stream()
                .filter(counter -> counter.count() > 0)
                .map(counter -> counter.getId().getTag("controller"))
                .toList();
    }

    Instant now() {
        return driver == null ? start : start.plus(driver.elapsed());
    }

    FederationSnapshot snapshot() {
        return leader.feed().current().orElseThrow();
    }

    /** Lets time pass, and observes the members until that changes nothing. */
    void advance(Duration duration) {
        driver.advance(duration);
        Map<ClusterName, MemberView> before;
        int written;
        do {
            written = writes.size();
            before = leader.views().all();
            Maps.filterKeys(members, name -> !stalledWatches.contains(name))
                    .values()
                    .forEach(member -> member.observe(snapshot(), leader.views()));
            driver.advance(Duration.ofMillis(300));
        } while (writes.size() > written || !before.equals(leader.views().all()));
    }

    ApplyContext contextOf(ClusterName name) {
        MemberView view = leader.views().view(name);
        FederationSnapshot.Member member = snapshot().members().get(name);
        return new ApplyContext(
                member.cluster(),
                snapshot().intents(),
                view.derivedObjects().orElseThrow(),
                view.managedObjects(),
                leader.views().replicaCounts(),
                view.facts(),
                member.adoption(),
                snapshot().controls(),
                _ -> PodEvidence.NONE,
                _ -> Map.of());
    }

    @Override
    public ApplyStateMachine.Result apply(CopyPlan.Apply apply, ApplyContext context) {
        if (refusing.contains(context.member())) {
            return new ApplyStateMachine.Failed(
                    ManagedMetadata.contentDigest(apply.body()), "refused");
        }
        ModelMember member = members.get(context.member());
        if (!watchesLag) {
            assertThat(ApplyPlan.ofOracle(context).applies())
                    .as("the oracle's applies in %s", context.member())
                    .contains(apply);
        }
        ApplyStateMachine.Result result =
                apply.verb() == CopyPlan.Verb.APPLY
                        ? new ApplyStateMachine.Applied(
                                apply, member.put(apply.key().type(), apply.body()))
                        : new ApplyStateMachine.Patched(
                                apply,
                                member.edit(apply.key(), root -> merge(root, apply.body().node())));
        return written(apply.verb() + " " + apply.key(), context, result);
    }

    private void patchBudget(CopyKey key, Document cached, Document patch) {
        ModelMember member = members.get(key.member());
        if (member.find(key.object()).equals(Optional.of(cached))) {
            var _ =
                    member.edit(
                            key.object(),
                            root -> {
                                merge(root, patch.node());
                                root.withObject("/metadata")
                                        .put(
                                                "generation",
                                                cached.at("metadata", "generation").asInt(1) + 1);
                            });
            writes.add(key.member() + ": PATCH " + key.object());
        }
        if (patchesTimeOut) {
            throw MemberException.unreachable(key.member(), "timeout");
        }
    }

    private static void merge(ObjectNode target, JsonNode patch) {
        patch.forEachEntry((field, value) -> {
            if (value.isObject()) {
                merge(target.withObjectProperty(field), value);
            } else if (value.isNull()) {
                target.remove(field);
            } else {
                target.set(field, value);
            }
        });
    }

    @Override
    public ApplyStateMachine.Result delete(CopyPlan.Delete delete, ApplyContext context) {
        ResourceKey key = delete.template().key();
        causes.put(new CopyKey(context.member(), key), delete.cause().reason());
        if (!watchesLag) {
            assertThat(ApplyPlan.ofOracle(context).deletes())
                    .as("the oracle's deletes in %s", context.member())
                    .contains(key);
        }
        members.get(context.member()).delete(key);
        return written("DELETE " + key, context, new ApplyStateMachine.Deleted(delete.cause()));
    }

    private ApplyStateMachine.Result written(
            String write, ApplyContext context, ApplyStateMachine.Result result) {
        writes.add(context.member() + ": " + write);
        copiesUntilLatestWrite = reconciliations.count("copies");
        if (!watchesLag) {
            members.get(context.member()).observe(snapshot(), leader.views());
        }
        return result;
    }
}
