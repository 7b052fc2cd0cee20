package dev.portolan.scheduler.loop.queue;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.cpuOverride;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.overridePolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ChangeTracker;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.view.SchedulingView;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Tests that a change queues only what it affects, and that scans on a namespace's behalf count
 * against its turn in the queue.
 */
final class WorkQueueCostTest {
    private static final int ADDED = 100;

    private final ChangeTracker changes = new ChangeTracker();
    private final ClusterCache cache = new ClusterCache(changes);
    private final WorkloadCache workloads = new WorkloadCache(cache, changes);
    private final InFlightPlacements inFlight = new InFlightPlacements(changes);
    private final WorkQueue queue =
            new WorkQueue(
                    cache,
                    workloads,
                    inFlight,
                    new SchedulingView(cache, workloads, inFlight, changes),
                    new CapacityBackoff(Duration.ZERO));

    @BeforeEach
    void loadWorkloads() {
        for (int i = 0; i < 500; i++) {
            workloads.tryLoad(
                    WorkloadCache.placementKeyOf(
                            put(ResourceType.DEPLOYMENTS, deployment("old" + i, 1, "1"))));
        }
    }

    @Test
    void aNewWorkloadPaysForTheSearchForVictims() {
        assertThat(batchAfter(ResourceType.DEPLOYMENTS, i -> deployment("plain" + i, 1, "1")))
                .hasSize(ADDED);
        assertThat(
                        batchAfter(
                                ResourceType.DEPLOYMENTS,
                                i ->
                                        deployment("urgent" + i, 1, "1")
                                                .edit(root ->
                                                        root.withObject("/spec/template/spec")
                                                                .put(
                                                                        "priorityClassName",
                                                                        "system-cluster-critical"))))
                .hasSizeBetween(1, ADDED / 2);
    }

    @Test
    void aServicePaysForTheSearchForDependents() {
        assertThat(batchAfter(ResourceType.SERVICES, i -> service("s" + i)))
                .hasSizeBetween(1, ADDED / 2);
    }

    @Test
    void onlyARoleWithTheVerbPlaceQueuesItsUsers() {
        var policy = aPolicy("all");
        put(
                ResourceType.PLACEMENT_POLICIES,
                policy.document()
                        .edit(root -> root.withObject("/status/author").put("user", "ann")));
        var web = new WorkloadRef("apps/v1", "Deployment", new Namespace("shop"), "old0");
        var _ = cache.permissions().permissionFor(policy.build(), web);

        assertThat(queuedBy(ResourceType.CLUSTER_ROLES, role("get")))
                .containsExactly("r-clusterrole");
        assertThat(queuedBy(ResourceType.CLUSTER_ROLES, role("place")))
                .contains("old0-deployment", "shop-namespace");

        var _ = cache.permissions().permissionFor(policy.build(), web);
        assertThat(queuedBy(ResourceType.CLUSTER_ROLES, role("get"))).contains("old0-deployment");
    }

    @Test
    void aClusterOverridePolicyQueuesWhatItSelectedOrSelects() {
        ResourceType type = ResourceType.CLUSTER_OVERRIDE_POLICIES;

        assertThat(queuedBy(type, clusterOverrideOf("old1"))).containsExactly("old1-deployment");
        assertThat(queuedBy(type, clusterOverrideOf("old2")))
                .containsExactly("old1-deployment", "old2-deployment");
    }

    @Test
    void aDeletedApplicationQueuesOnlyItsNamespace() {
        var key =
                new ResourceKey(ResourceType.PROTECTED_APPLICATIONS, new Namespace("other"), "db");
        var deleted = new StoredObject(key, new Revision(1), new Revision(1), Document.empty());

        queue.onEvent(
                new WatchEvent(
                        WatchEvent.Type.DELETED, deleted.revision(), deleted, Optional.empty()));

        assertThat(queue.poll(ADDED, Instant.EPOCH))
                .noneMatch(queued -> queued.name().startsWith("old"));
    }

    private static Document clusterOverrideOf(String name) {
        return overridePolicy(cpuOverride("lon", "2"))
                .edit(root -> {
                    root.put("kind", "ClusterOverridePolicy");
                    root.withObject("/metadata").remove("namespace");
                    root.withObject("/spec/resourceSelectors/0").put("name", name);
                });
    }

    private static Document role(String verb) {
        return Document.parse(
                """
                {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "r"},
                 "rules": [{"apiGroups": ["portolan.dev"], "resources": ["memberclusters"], "verbs": ["%s"]}]}
                """
                        .formatted(verb));
    }

    /** Creates or replaces an object, and returns the names of all placements that this queues. */
    private List<String> queuedBy(ResourceType type, Document manifest) {
        Optional<StoredObject> before =
                cache.get(new ResourceKey(type, manifest.namespace(), manifest.name()));
        StoredObject object = put(type, manifest);
        queue.onEvent(
                new WatchEvent(
                        before.isEmpty() ? WatchEvent.Type.ADDED : WatchEvent.Type.MODIFIED,
                        object.revision(),
                        object,
                        before));
        List<String> names = new ArrayList<>();
        while (queue.hasReady()) {
            queue.poll(ADDED, Instant.EPOCH).forEach(key -> names.add(key.name()));
        }
        return names;
    }

    private List<ResourceKey> batchAfter(ResourceType type, IntFunction<Document> manifest) {
        for (int i = 0; i < ADDED; i++) {
            StoredObject object = put(type, manifest.apply(i));
            queue.onEvent(
                    new WatchEvent(
                            WatchEvent.Type.ADDED, object.revision(), object, Optional.empty()));
        }
        return queue.poll(ADDED, Instant.EPOCH);
    }

    private StoredObject put(ResourceType type, Document manifest) {
        var object =
                new StoredObject(
                        new ResourceKey(type, manifest.namespace(), manifest.name()),
                        new Revision(1),
                        new Revision(1),
                        manifest);
        cache.put(object);
        workloads.trackTemplate(object);
        return object;
    }
}
