package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.state.StorageUsage.Amount;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tests the storage limits, here 2 objects and 10,000 bytes per namespace, and 100 objects and
 * 15,000 bytes in total. Writes that free space must always succeed. The scheduler may add
 * Placements up to twice the byte limit; beyond that it may only change existing ones, so that
 * running workloads still scale and fail over.
 */
final class QuotaEnforcerTest {
    private final InMemoryStore unlimitedStore = new InMemoryStore();
    private final QuotaEnforcer quota =
            new QuotaEnforcer(
                    unlimitedStore,
                    () -> unlimitedStore.stateAt(ReadConsistency.LOCAL),
                    new Amount(2, 10_000),
                    new Amount(100, 15_000));
    private final ResourceStore store = quota.limitedStore();

    @Test
    void aFullNamespaceRefusesObjectsUntilOneIsDeleted() {
        create("shop", "a", 0);
        create("shop", "b", 0);

        assertThatThrownBy(() -> create("shop", "c", 0))
                .hasMessageContainingAll(
                        "namespace shop holds 2 of 2", "storage.namespace.objects");
        create("other", "a", 0);
        store.write(new Write.Delete(key("shop", "a"), Optional.empty()));
        create("shop", "c", 0);
    }

    @Test
    void aMembersExportsUseNoQuotaOfTheirNamespace() {
        for (String name : List.of("a.liar", "b.liar")) {
            unlimitedStore.write(
                    Write.create(
                            new ResourceKey(
                                    ResourceType.MEMBER_SERVICES, Namespace.of("shop"), name),
                            content(0)));
        }

        create("shop", "a", 0);

        assertThat(store.getLocal(key("shop", "a"))).isPresent();
    }

    @Test
    void aFullNamespaceStillAcceptsAFailover() {
        create("shop", "a", 0);
        create("shop", "b", 0);
        var key = new ResourceKey(ResourceType.RECOVERY_OPERATIONS, Namespace.of("shop"), "db");
        Document failover = Document.parse("{\"spec\": {\"type\": \"Failover\"}}");

        assertThatThrownBy(() ->
                        store.write(
                                Write.create(
                                        key,
                                        failover.edit(
                                                root -> root.put("padding", "x".repeat(9_000))))))
                .hasMessageContaining("exceeded quota");
        assertThat(store.write(Write.create(key, failover)))
                .isInstanceOf(WriteOutcome.Written.class);
    }

    @Test
    void aFullStoreStillAcceptsSystemObjects() {
        create("shop", "a", 8_000);

        assertThatThrownBy(() -> update(content(11_000)))
                .hasMessageContaining("storage.namespace.megabytes");
        assertThatThrownBy(() -> create("other", "a", 8_000))
                .hasMessageContaining("storage.total.megabytes");
        create("portolan-system", "credentials", 20_000);
    }

    @Test
    void tenantsThatFillTheStoreLeaveOthersTheirShareOfTheReserve() {
        create("mallory", "a", 6_800);
        create("trudy", "a", 6_800);
        assertThatThrownBy(() -> create("trudy", "b", 0)).hasMessageContaining("storage.total");

        create("shop", "a", 0);
        assertThatThrownBy(() -> create("shop", "b", 1_000)).hasMessageContaining("storage.total");
    }

    @Test
    void clusterScopedCustomObjectsShareTheLimitOfOneNamespace() {
        var widgets = new ResourceType("example.com", "widgets");
        store.write(
                Write.create(
                        ResourceKey.of(
                                ResourceType.CUSTOM_RESOURCE_DEFINITIONS, "widgets.example.com"),
                        content(0)));
        store.write(Write.create(ResourceKey.of(widgets, "a"), content(0)));

        assertThatThrownBy(
                        () -> store.write(Write.create(ResourceKey.of(widgets, "b"), content(0))))
                .hasMessageContaining("the cluster scope holds 2 of 2");
        store.write(Write.create(ResourceKey.of(ResourceType.NAMESPACES, "shop"), content(0)));
    }

    @Test
    void deletionAndShrinkingWorkAboveTheLimit() {
        Document withFinalizers =
                content(30_000)
                        .edit(root ->
                                root.withObject("/metadata")
                                        .putArray("finalizers")
                                        .add("a")
                                        .add("b"));
        unlimitedStore.write(Write.create(key("shop", "a"), withFinalizers));
        Document terminating =
                withFinalizers.edit(root ->
                        root.withObject("/metadata")
                                .put("deletionTimestamp", "2026-01-01T00:00:00Z"));

        update(terminating);
        assertThatThrownBy(() -> update(terminating.edit(root -> root.put("more", 1))))
                .hasMessageContaining("exceeded quota");
        update(
                terminating.edit(root ->
                        root.withObject("/metadata")
                                .put("managedFields", "x".repeat(200))
                                .putArray("finalizers")
                                .add("a")));
        update(content(20_000));
    }

    @Test
    void farAboveTheLimitOnlyExistingPlacementsChange() {
        var committed = new PlanCommitter.Committed(Revision.ZERO);
        PlanCommitter committer = quota.limiting(_ -> committed);
        var placement = new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), "a");
        var commit =
                new PlanCommitter.Commit(
                        placement,
                        content(100),
                        Optional.empty(),
                        key("shop", "a"),
                        Revision.ZERO,
                        new Term(1));
        unlimitedStore.write(Write.create(key("shop", "a"), content(12_000)));
        assertThat(committer.commit(commit)).isEqualTo(committed);

        unlimitedStore.write(Write.create(key("shop", "b"), content(12_000)));
        assertThatThrownBy(() -> committer.commit(commit))
                .hasMessageContaining("twice its storage limit");

        unlimitedStore.write(Write.create(placement, content(0)));
        assertThat(committer.commit(commit)).isEqualTo(committed);
    }

    private void create(String namespace, String name, int bytes) {
        assertThat(store.write(Write.create(key(namespace, name), content(bytes))))
                .isInstanceOf(WriteOutcome.Written.class);
    }

    private void update(Document content) {
        assertThat(store.write(new Write.Update(key("shop", "a"), content, Optional.empty())))
                .isInstanceOf(WriteOutcome.Written.class);
    }

    private static Document content(int bytes) {
        return Document.empty().edit(root -> root.put("data", "x".repeat(bytes)));
    }

    private static ResourceKey key(String namespace, String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of(namespace), name);
    }

    @Test
    void aNamespaceWhoseRemovalsPileUpGetsNoNewPlacements() {
        PlanCommitter committer = quota.limiting(_ -> new PlanCommitter.Committed(Revision.ZERO));
        Function<String, PlanCommitter.Commit> placing =
                namespace ->
                        new PlanCommitter.Commit(
                                new ResourceKey(
                                        ResourceType.PLACEMENTS, Namespace.of(namespace), "a"),
                                content(100),
                                Optional.empty(),
                                key(namespace, "a"),
                                Revision.ZERO,
                                new Term(1));
        for (int i = 0; i < 9; i++) {
            assertThat(committer.commit(placing.apply("shop"))).isNotNull();
            TemplateRef template = TemplateRef.named(key("shop", "gone-" + i));
            unlimitedStore.write(
                    Write.create(Removal.key(template), Removal.of(template).toDocument()));
        }

        assertThatThrownBy(() -> committer.commit(placing.apply("shop")))
                .hasMessageContaining("Removals");
        assertThat(committer.commit(placing.apply("other"))).isNotNull();
        create("shop", "a", 0);
        unlimitedStore.write(
                new Write.Delete(
                        Removal.key(TemplateRef.named(key("shop", "gone-0"))), Optional.empty()));
        assertThat(committer.commit(placing.apply("shop"))).isNotNull();
    }
}
