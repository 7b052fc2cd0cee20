package dev.portolan.api.kube.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ViewKinds;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.workload.WorkloadRef;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

class ViewCacheTest {
    private static final ClusterName ALPHA = new ClusterName("alpha");

    @Test
    void aNamespaceCannotTakeTheMemoryOfAnother() {
        var memory = new ViewMemory(8 << 20);
        var greedy = new ViewCache(Namespace.of("greedy"), ViewCache.FIRST_REVISION, memory);
        var modest = new ViewCache(Namespace.of("modest"), ViewCache.FIRST_REVISION, memory);

        assertThat(greedy.put(largePods("greedy", 100))).isFalse();
        assertThat(greedy.snapshot().entries()).hasSize(10);
        assertThat(modest.put(largePods("modest", 10))).isTrue();

        greedy.close();
        assertThat(
                        new ViewCache(Namespace.of("greedy"), ViewCache.FIRST_REVISION, memory)
                                .put(largePods("greedy", 10)))
                .isTrue();
    }

    @Test
    void aRelistChangesOnlyWhatDiffers() {
        var cache =
                new ViewCache(
                        Namespace.of("shop"), ViewCache.FIRST_REVISION, new ViewMemory(1 << 30));
        List<ViewCache.Presented> pods = largePods("shop", 2);
        var _ = cache.put(pods);
        Revision before = cache.snapshot().revision();

        var _ = cache.put(pods.subList(0, 1));
        cache.retain(ALPHA, Set.of(pods.getFirst().origin().key()));

        assertThat(cache.snapshot().revision()).isEqualTo(before.next());
        assertThat(cache.snapshot().entries())
                .extracting(entry -> entry.object().key().name())
                .containsExactly("pod-0.alpha");
        assertThat(cache.snapshotAt(before).entries()).hasSize(2);
    }

    @Test
    void thePodsOfADroppedRevisionTakeOneListOfReplicaSets() {
        Document deployment =
                Document.parse(
                        """
                        {"metadata": {"uid": "1", "annotations": {"deployment.kubernetes.io/revision": "2"}},
                         "spec": {"revisionHistoryLimit": 0}}
                        """);
        Document pod =
                Document.parse(
                        """
                        {"kind": "Pod", "metadata": {"ownerReferences": [{"kind": "ReplicaSet", "name": "web-old"}]}}
                        """);
        var web = new WorkloadRef("apps/v1", "Deployment", Namespace.of("shop"), "web");
        try (var store = new InstrumentedStore()) {
            store.write(
                    Write.create(
                            new ResourceKey(ResourceType.DEPLOYMENTS, web.namespace(), web.name()),
                            deployment));
            var presenter = new ViewPresenter(store, KindRegistry.federation());

            for (int i = 0; i < 3; i++) {
                assertThat(
                                presenter
                                        .present(new MemberObject(ALPHA, pod, Optional.of(web), 1))
                                        .toJson())
                        .contains("web-old.alpha");
            }

            assertThat(store.lists()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"v1, Pod", "v1, Node", "v1, Event", "discovery.k8s.io/v1, EndpointSlice"})
    void anObjectThatNoClientCouldReadIsNotShown(String apiVersion, String kind) {
        KindRegistry kinds = KindRegistry.federation().withKinds(ViewKinds.served());
        ResourceType type = kinds.byKind(apiVersion, kind).orElseThrow().type();
        Document valid = Document.wrap(Json.object(apiVersion, kind));
        Document crowded =
                valid.edit(root ->
                        IntStream.rangeClosed(0, 1000)
                                .forEach(i ->
                                        root.withObject("/metadata/annotations").put("a" + i, i)));
        Document invalid =
                valid.edit(root -> root.withObject("/metadata").put("creationTimestamp", "x"));
        try (var store = new InstrumentedStore()) {
            var presenter = new ViewPresenter(store, kinds);

            assertThat(presenter.isShown(type, new MemberObject(ALPHA, valid, Optional.empty())))
                    .isTrue();
            assertThat(
                            List.of(
                                    invalid,
                                    crowded,
                                    valid.edit(
                                            root -> root.put("eventTime", "2026-01-01T00:00:00Z"))))
                    .noneMatch(object ->
                            presenter.isShown(
                                    type, new MemberObject(ALPHA, object, Optional.empty())));
        }
    }

    private static List<ViewCache.Presented> largePods(String namespace, int count) {
        Document content = Document.empty().edit(root -> root.put("padding", "x".repeat(100_000)));
        return IntStream.range(0, count)
                .mapToObj(i ->
                        new ViewCache.Presented(
                                new ViewEntry.Origin(
                                        ALPHA,
                                        new ResourceKey(
                                                ResourceType.PODS,
                                                Namespace.of(namespace),
                                                "pod-" + i),
                                        Optional.empty()),
                                content))
                .toList();
    }
}
