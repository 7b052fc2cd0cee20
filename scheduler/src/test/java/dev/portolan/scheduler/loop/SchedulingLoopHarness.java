package dev.portolan.scheduler.loop;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.whatif.LoopSimulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A fluent test harness that runs the scheduling loop against the real state machine in virtual
 * time. Each change returns after the loop has become idle, and throws if the loop does not
 * converge.
 */
public final class SchedulingLoopHarness {
    private static final Map<String, ResourceType> TYPE_BY_KIND =
            Map.ofEntries(
                    Map.entry("Deployment", ResourceType.DEPLOYMENTS),
                    Map.entry("StatefulSet", ResourceType.STATEFUL_SETS),
                    Map.entry("PriorityClass", ResourceType.PRIORITY_CLASSES),
                    Map.entry("PodDisruptionBudget", ResourceType.DISRUPTION_BUDGETS),
                    Map.entry("Proxy", new ResourceType("example.org", "proxies")),
                    Map.entry("ResourceInterpreter", ResourceType.RESOURCE_INTERPRETERS),
                    Map.entry("StagedRollout", ResourceType.STAGED_ROLLOUTS),
                    Map.entry("Job", ResourceType.JOBS),
                    Map.entry("CronJob", ResourceType.CRON_JOBS),
                    Map.entry("ServiceExport", ResourceType.SERVICE_EXPORTS),
                    Map.entry("ResourceClaimTemplate", ResourceType.RESOURCE_CLAIM_TEMPLATES),
                    Map.entry("DaemonSet", ResourceType.DAEMON_SETS),
                    Map.entry("Service", ResourceType.SERVICES),
                    Map.entry("ConfigMap", ResourceType.CONFIG_MAPS),
                    Map.entry("Secret", ResourceType.SECRETS),
                    Map.entry("RoleBinding", ResourceType.ROLE_BINDINGS),
                    Map.entry("ClusterRole", ResourceType.CLUSTER_ROLES),
                    Map.entry("CustomResourceDefinition", ResourceType.CUSTOM_RESOURCE_DEFINITIONS),
                    Map.entry("ValidatingWebhookConfiguration", ResourceType.VALIDATING_WEBHOOKS),
                    Map.entry("StorageClass", ResourceType.STORAGE_CLASSES),
                    Map.entry("MemberCluster", ResourceType.MEMBER_CLUSTERS),
                    Map.entry("PlacementPolicy", ResourceType.PLACEMENT_POLICIES),
                    Map.entry("ClusterPlacementPolicy", ResourceType.CLUSTER_PLACEMENT_POLICIES),
                    Map.entry("OverridePolicy", ResourceType.OVERRIDE_POLICIES),
                    Map.entry("ClusterOverridePolicy", ResourceType.CLUSTER_OVERRIDE_POLICIES),
                    Map.entry("ProtectedApplication", ResourceType.PROTECTED_APPLICATIONS),
                    Map.entry("PlacementQuota", ResourceType.PLACEMENT_QUOTAS),
                    Map.entry("Placement", ResourceType.PLACEMENTS));

    final List<SchedulingEffect.RecordEvent> events = new ArrayList<>();
    private final LoopSimulation simulation;

    public SchedulingLoopHarness(PlacementDecider decider) {
        this(decider, FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(100_000)));
    }

    /** Starts a new leader on an existing state. */
    SchedulingLoopHarness(PlacementDecider decider, StoreState state) {
        simulation =
                new LoopSimulation(
                        decider, state, MemberClusterFixture.TRANSITION_TIME, events::add);
    }

    public StoreState state() {
        return simulation.state();
    }

    public Instant now() {
        return simulation.now();
    }

    /** Returns the number of decisions that were committed. */
    int commitCount() {
        return simulation.commitCount();
    }

    /** Returns the number of object changes that the loop has made, including commits. */
    int writeCount() {
        return simulation.writeCount();
    }

    public SchedulingLoopHarness with(MemberClusterFixture... clusters) {
        for (MemberClusterFixture cluster : clusters) {
            apply(cluster.document());
        }
        return this;
    }

    public SchedulingLoopHarness with(PolicyFixture policy) {
        Document overrides = policy.overridePolicy();
        return policy.hasOverrides() || state().get(key(overrides)).isPresent()
                ? apply(overrides, policy.document())
                : apply(policy.document());
    }

    /** Creates or replaces objects, in one transaction. */
    public SchedulingLoopHarness apply(Document... objects) {
        List<Write> transaction = new ArrayList<>();
        for (Document object : objects) {
            ResourceKey key = key(object);
            transaction.add(
                    state().get(key).isPresent()
                            ? new Write.Update(key, object, Optional.empty())
                            : Write.create(key, object));
        }
        return write(transaction);
    }

    SchedulingLoopHarness delete(Document object) {
        return write(List.of(new Write.Delete(key(object), Optional.empty())));
    }

    /** Advances virtual time and fires the loop's timers. */
    SchedulingLoopHarness advanceTime(Duration duration) {
        simulation.advanceTime(duration);
        return this;
    }

    SchedulingLoopHarness deliver(SchedulingInput input) {
        simulation.runUntilIdle(input);
        return this;
    }

    PlacementPreview.Result preview(Document manifest) {
        return simulation.preview(manifest);
    }

    Optional<Placement> findPlacement(String name) {
        return stored("Placement", name).map(object -> Placement.read(object.content()));
    }

    /** Returns the replica assignment of the named Placement, which must exist. */
    public Map<String, Integer> replicasByCluster(String name) {
        Map<String, Integer> replicas = new LinkedHashMap<>();
        findPlacement(name)
                .orElseThrow(() -> new AssertionError(name + " has no placement"))
                .spec()
                .clusters()
                .forEach(share -> replicas.put(share.cluster().value(), share.replicas()));
        return replicas;
    }

    public Optional<StoredObject> stored(String kind, String name) {
        ResourceType type = TYPE_BY_KIND.get(kind);
        Namespace namespace =
                kind.equals(MemberCluster.KIND) || kind.startsWith("Cluster")
                        ? Namespace.NONE
                        : new Namespace("shop");
        return type == null
                ? Optional.empty()
                : state().get(new ResourceKey(type, namespace, name));
    }

    private static ResourceKey key(Document object) {
        ResourceType type = TYPE_BY_KIND.get(object.kind());
        if (type == null) {
            throw new IllegalArgumentException(
                    "the harness does not support the kind "
                            + object.kind().toLowerCase(Locale.ROOT));
        }
        return new ResourceKey(type, object.namespace(), object.name());
    }

    private SchedulingLoopHarness write(List<Write> transaction) {
        simulation.write(transaction);
        return this;
    }
}
