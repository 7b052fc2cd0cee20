package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;

import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.summary.MemberSummary;
import dev.portolan.members.summary.SummaryCollector;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A member cluster in memory, with two nodes. Each observation checks that the incremental {@link
 * MemberViewUpdater} agrees with a new one.
 */
public final class ModelMember {
    private static final List<ResourceType> WATCHED =
            List.of(
                    ResourceType.NODES,
                    ResourceType.NAMESPACES,
                    ResourceType.CUSTOM_RESOURCE_DEFINITIONS,
                    ResourceType.PODS,
                    ResourceType.REPLICA_SETS,
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.CONTROLLER_REVISIONS,
                    ResourceType.JOBS,
                    ResourceType.CRON_JOBS,
                    ResourceType.CONFIG_MAPS,
                    ResourceType.SERVICES,
                    ResourceType.ENDPOINT_SLICES,
                    ResourceType.VOLUME_CLAIMS,
                    ResourceType.DISRUPTION_BUDGETS,
                    ResourceType.AUTOSCALERS);

    private final ClusterName name;
    private final Map<ResourceKey, Document> objects = new TreeMap<>();
    private final MemberViewUpdater builder;
    private final SummaryCollector collector = new SummaryCollector();
    private int versions;
    private boolean ready = true;

    public ModelMember(ClusterName name) {
        this.name = name;
        builder = newBuilder();
        for (String node : List.of("n0", "n1")) {
            put(
                    ResourceType.NODES,
                    json(
                            "{'metadata': {'name': '%s'}, 'status': {'allocatable': {'cpu': '64', 'pods': '110'}, 'conditions': [{'type': 'Ready', 'status': 'True'}]}}"
                                    .formatted(node)));
        }
    }

    private MemberViewUpdater newBuilder() {
        return new MemberViewUpdater(name, FEDERATION, WorkloadRules.NONE, _ -> Integer.MAX_VALUE);
    }

    public List<ResourceKey> keys() {
        return List.copyOf(objects.keySet());
    }

    public Optional<Document> find(ResourceKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    public void toggleReady() {
        ready = !ready;
    }

    /** Replaces an object, and keeps its UID and status. */
    public Document put(ResourceType type, Document object) {
        var key = new ResourceKey(type, object.namespace(), object.name());
        Document before = objects.getOrDefault(key, Document.empty());
        objects.put(
                key,
                object.edit(root -> {
                    root.withObject("/metadata")
                            .put(
                                    "uid",
                                    before.optionalText("metadata", "uid")
                                            .orElse("uid-" + ++versions));
                    if (before.has("status") && !object.has("status")) {
                        root.set("status", before.at("status"));
                    }
                }));
        return edit(key, _ -> {}).orElseThrow();
    }

    /** Replaces an object by the form in which the informer caches it. */
    public void putReduced(ResourceType type, Document object) {
        put(
                type,
                type.equals(ResourceType.PODS)
                        ? object
                        : CachedFields.reduce(type, object, FEDERATION).orElseThrow());
    }

    public Optional<Document> edit(ResourceKey key, Consumer<ObjectNode> change) {
        return Optional.ofNullable(
                objects.computeIfPresent(
                        key,
                        (_, object) ->
                                object.edit(
                                        change.andThen(root ->
                                                root.withObject("/metadata")
                                                        .put(
                                                                "resourceVersion",
                                                                "" + ++versions)))));
    }

    public void delete(ResourceKey key) {
        objects.remove(key);
    }

    /** Gives each workload one ready pod for each replica, and removes all other pods. */
    public void runControllers() {
        objects.keySet()
                .removeIf(key ->
                        key.type().equals(ResourceType.PODS)
                                || key.type().equals(ResourceType.REPLICA_SETS));
        new TreeMap<>(objects)
                .forEach((key, object) -> {
                    if (object.has("spec", "replicas")) {
                        int replicas = object.at("spec", "replicas").asInt();
                        var _ =
                                edit(
                                        key,
                                        root ->
                                                root.putObject("status")
                                                        .put("observedGeneration", 1)
                                                        .put("replicas", replicas)
                                                        .put("updatedReplicas", replicas)
                                                        .put("readyReplicas", replicas)
                                                        .put("availableReplicas", replicas));
                        putOwned(ResourceType.REPLICA_SETS, key, key.name(), object.kind(), "{}");
                        for (int i = 0; i < replicas; i++) {
                            putOwned(
                                    ResourceType.PODS,
                                    key,
                                    key.name() + i,
                                    "ReplicaSet",
                                    "{'nodeName': 'n%d', 'containers': [{'resources': {'requests': {'cpu': '1'}}}]}"
                                            .formatted(i % 2));
                        }
                    }
                });
    }

    private void putOwned(
            ResourceType type,
            ResourceKey workload,
            String objectName,
            String ownerKind,
            String spec) {
        put(
                type,
                json(
                        "{'metadata': {'namespace': '%s', 'name': '%s', 'ownerReferences': [{'apiVersion': 'apps/v1', 'kind': '%s', 'name': '%s', 'controller': true}]}, 'spec': %s, 'status': {'conditions': [{'type': 'Ready', 'status': 'True'}]}}"
                                .formatted(
                                        workload.namespace(),
                                        objectName,
                                        ownerKind,
                                        workload.name(),
                                        spec)));
    }

    /** Publishes the current objects, as the watches and the observer would. */
    public void observe(FederationSnapshot federation, MemberStatusCache cache) {
        Map<ResourceType, Map<ResourceKey, Document>> byType =
                Maps.toMap(
                        WATCHED, type -> Maps.filterKeys(objects, key -> key.type().equals(type)));
        MemberView.Observation observation = builder.next(inputOf(byType, collector, federation));
        assertThat(observation)
                .isEqualTo(newBuilder().next(inputOf(byType, new SummaryCollector(), federation)));
        cache.update(
                name,
                view ->
                        view.withHealth(
                                        MemberHealth.of(
                                                ready,
                                                "Probed" + ready,
                                                "probed",
                                                ProbeLiveness.ANSWERING))
                                .withObservation(observation));
    }

    private static MemberViewUpdater.Input inputOf(
            Map<ResourceType, Map<ResourceKey, Document>> byType,
            SummaryCollector collector,
            FederationSnapshot federation) {
        MemberSummary summary = TestCaches.summarize(collector, byType);
        return new MemberViewUpdater.Input(
                TestCaches.snapshot(byType, summary),
                summary.nodes(),
                federation.intents(),
                federation.services().exports(),
                federation.services().routes(),
                Optional.empty(),
                "v1.34.0",
                Set.of());
    }
}
