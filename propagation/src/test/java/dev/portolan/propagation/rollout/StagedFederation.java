package dev.portolan.propagation.rollout;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.desired.FederationIndex;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.BlockingPod;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;
import dev.portolan.propagation.staging.StagedWorkload;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Drives {@link RolloutReconciler} over a store in virtual time. The member {@code a} is the
 * canary, and {@code b} needs an approval. Both get their copies at once.
 */
final class StagedFederation implements AutoCloseable {
    static final String SETTINGS = "{'plural': 'configmaps', 'name': 'settings'}";

    private static final Namespace SHOP = Namespace.of("shop");
    private static final List<ClusterName> MEMBERS =
            List.of(new ClusterName("a"), new ClusterName("b"));
    private static final int MAX_PASSES = 30;

    /** The workloads whose pods are not available. */
    final Set<String> unavailable = new HashSet<>();

    MetricSource metrics = MetricSource.NONE;
    final List<String> eventReasons = new ArrayList<>();

    final InMemoryStore store = new InMemoryStore();
    final Map<ClusterName, MemberView> views = new HashMap<>();

    private final FederationIndex index = new FederationIndex();
    private Instant now = RolloutScenario.START;
    private RolloutReconciler reconciler = newLeader();

    StagedFederation() {
        for (ClusterName member : MEMBERS) {
            put(
                    ResourceType.MEMBER_CLUSTERS,
                    "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://a'}}"
                            .formatted(member));
            views.put(member, TestMemberViews.ready(member));
        }
        policy("0s", "");
        settings("blue");
    }

    private RolloutReconciler newLeader() {
        EventSink events = (_, _, reason, _) -> eventReasons.add(reason);
        return new RolloutReconciler(
                new RolloutWriter(store, store),
                new CopyInspector(FEDERATION),
                new QueryGates(
                        (query, namespace, member) -> metrics.query(query, namespace, member)),
                events,
                new SkippedObjectReporter(events, (_, _) -> {}),
                now);
    }

    void changeLeader() {
        reconciler = newLeader();
    }

    void policy(String soak, String overrides) {
        put(
                ResourceType.PLACEMENT_POLICIES,
                """
                {'metadata': {'namespace': 'shop', 'name': 'all'},
                 'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}],
                  'rollout': {
                   'gates': [{'name': 'ready', 'expression': 'object.status.readyReplicas > 0'}],
                   'waves': [{'name': 'canary', 'clusters': {'clusterNames': ['a']}, 'soak': '%s'},
                             {'name': 'production', 'approval': true}]}}}
                """
                        .formatted(soak));
        put(
                ResourceType.OVERRIDE_POLICIES,
                """
                {'metadata': {'namespace': 'shop', 'name': 'all'},
                 'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}%s], 'overrides': [%s]}}
                """
                        .formatted(
                                overrides.contains("'kind': 'ConfigMap'")
                                        ? ", {'apiVersion': 'v1', 'kind': 'ConfigMap'}"
                                        : "",
                                overrides));
    }

    void settings(String colour) {
        put(
                ResourceType.CONFIG_MAPS,
                """
                {'apiVersion': 'v1', 'kind': 'ConfigMap',
                 'metadata': {'namespace': 'shop', 'name': 'settings'}, 'data': {'colour': '%s'}}
                """
                        .formatted(colour));
    }

    /** Stores a Deployment that reads the ConfigMap {@code settings}. */
    void deployment(String name, String image) {
        put(
                ResourceType.DEPLOYMENTS,
                """
                {'apiVersion': 'apps/v1', 'kind': 'Deployment',
                 'metadata': {'namespace': 'shop', 'name': '%s', 'uid': '%1$s'},
                 'spec': {'replicas': 4, 'template': {'spec': {'containers': [{'name': 'main',
                   'image': '%s', 'envFrom': [{'configMapRef': {'name': 'settings'}}]}]}}}}
                """
                        .formatted(name, image));
    }

    void place(String name, int share, String dependencies) {
        put(
                ResourceType.PLACEMENTS,
                """
                {'metadata': {'namespace': 'shop', 'name': '%s-deployment'},
                 'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': '%1$s'},
                  'policy': 'PlacementPolicy shop/all', 'dependencies': [%3$s],
                  'clusters': [{'cluster': 'a', 'replicas': %2$d}, {'cluster': 'b', 'replicas': %2$d}]}}
                """
                        .formatted(name, share, dependencies));
    }

    /** Changes the shares of the members, and removes those with none. */
    void move(String name, int toA, int toB) {
        edit(
                ResourceType.PLACEMENTS,
                name + "-deployment",
                root -> {
                    ArrayNode clusters = root.withObject("/spec").putArray("clusters");
                    clusters.addObject().put("cluster", "a").put("replicas", toA);
                    clusters.addObject().put("cluster", "b").put("replicas", toB);
                    clusters.removeIf(share -> share.path("replicas").asInt() == 0);
                });
    }

    void approve(String name) {
        int version = status(name).targetVersion();
        edit(
                ResourceType.STAGED_ROLLOUTS,
                name + "-deployment",
                root ->
                        root.withObject("/spec/approval")
                                .put("version", version)
                                .put("wave", "production")
                                .put("user", "ann"));
        settle();
    }

    void put(ResourceType type, String text) {
        Document content = json(text);
        var key = new ResourceKey(type, content.namespace(), content.name());
        var _ =
                store.write(
                        store.get(key, ReadConsistency.LOCAL).isEmpty()
                                ? Write.create(key, content)
                                : new Write.Update(key, content, Optional.empty()));
    }

    void edit(ResourceType type, String name, Consumer<ObjectNode> change) {
        var _ =
                store.write(
                        new Write.Update(
                                new ResourceKey(type, SHOP, name),
                                get(type, name).edit(change),
                                Optional.empty()));
    }

    Document get(ResourceType type, String name) {
        return store.get(new ResourceKey(type, SHOP, name), ReadConsistency.LOCAL)
                .orElseThrow()
                .content();
    }

    StagedRollout.Status status(String name) {
        return StagedRollout.read(get(ResourceType.STAGED_ROLLOUTS, name + "-deployment")).status();
    }

    /** Runs one pass a second until three in a row write nothing. */
    void settle() {
        int quiet = 0;
        for (int pass = 0; quiet < 3; pass++) {
            if (pass == MAX_PASSES) {
                throw new AssertionError("the controller does not stop writing");
            }
            quiet = passAfter(1) ? 0 : quiet + 1;
            applyCopies();
        }
    }

    /** Returns true if the pass has written. */
    boolean passAfter(long seconds) {
        now = now.plusSeconds(seconds);
        var pass = new RolloutReconciler.Pass(snapshot(), views, now);

        boolean wrote = false;
        for (ResourceKey template : pass.snapshot().staging().templates()) {
            StagedWorkload workload = pass.snapshot().staging().workload(template).orElseThrow();
            wrote |=
                    reconciler
                            .reconcile(workload, workload.rule().orElseThrow(), pass)
                            .attemptedWrite();
        }
        return wrote;
    }

    void applyCopies() {
        FederationSnapshot snapshot = snapshot();
        var manifests = new ManifestCache(FEDERATION);
        for (ClusterName member : MEMBERS) {
            Map<ResourceKey, Document> copies = new HashMap<>();
            for (DesiredObject desired : snapshot.intents().byKey().values()) {
                Integer share = desired.shares().get(member);
                if (share != null && !desired.in(member).pins().isHeld()) {
                    Document copy =
                            manifests.render(
                                    desired.in(member),
                                    snapshot.members().get(member).cluster(),
                                    share);
                    copies.put(desired.key(), withStatus(copy, share));
                }
            }
            views.put(member, TestMemberViews.withObjects(member, copies));
        }
    }

    /** As in Kubernetes, a count of zero is absent. */
    private Document withStatus(Document copy, int share) {
        return copy.edit(root -> {
            ObjectNode status = root.putObject("status");
            if (share > 0 && !unavailable.contains(copy.name())) {
                List.of("replicas", "updatedReplicas", "readyReplicas", "availableReplicas")
                        .forEach(field -> status.put(field, share));
            }
        });
    }

    /** Returns a field of the copy in each member. */
    List<String> inMembers(ResourceType type, String name, String pointer) {
        var key = new ResourceKey(type, SHOP, name);
        return MEMBERS.stream()
                .map(member ->
                        Optional.ofNullable(views.get(member).managedObjects().get(key))
                                .map(copy -> copy.node().at(pointer).asText())
                                .orElse("none"))
                .toList();
    }

    List<String> colours() {
        return inMembers(ResourceType.CONFIG_MAPS, "settings", "/data/colour");
    }

    List<String> images(String name) {
        return inMembers(ResourceType.DEPLOYMENTS, name, "/spec/template/spec/containers/0/image");
    }

    /** Returns the deletions in the canary if a workload had this pod there. */
    List<ForcedRollback.Deletion> deletions(ForcedRollback planner, String name, BlockingPod pod) {
        ClusterName canary = MEMBERS.getFirst();
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, name);
        FederationSnapshot snapshot = snapshot();
        return planner.plan(
                key,
                snapshot,
                snapshot.members().get(canary).cluster(),
                TestMemberViews.withBlockingPod(views.get(canary), key, pod));
    }

    private FederationSnapshot snapshot() {
        return index.update(FederationSnapshot.read(store).objects());
    }

    @Override
    public void close() {
        store.close();
    }
}
