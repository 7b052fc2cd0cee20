package dev.portolan.members.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.members.InventoryOptions;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

class ClusterProfilePublisherTest {
    private static final ResourceKey NAMESPACE = ResourceKey.of(ResourceType.NAMESPACES, "fleet");
    private static final ResourceKey PROFILE =
            new ResourceKey(ResourceType.CLUSTER_PROFILES, Namespace.of("fleet"), "fra");

    private static final ResourceKey MEMBER = ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "fra");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final List<String> events = new ArrayList<>();
    private VirtualTimeDriver driver = start("fleet");

    @BeforeEach
    void join() {
        put(MEMBER, member("{}"));
    }

    @Test
    void anUnreadableMemberKeepsItsProfileAndStopsNoOther() {
        reconcile();
        put(MEMBER, member("{\"conditions\": 7}"));
        put(
                ResourceKey.of(MEMBER.type(), "lon"),
                member("{}").edit(root -> root.withObject("/metadata").put("name", "lon")));

        assertThat(reconcile()).extracting(ResourceKey::name).containsExactly("lon");
        assertThat(events).containsExactly("fra SetAside");
    }

    @Test
    void createsTheNamespaceAndTheProfileOnce() {
        assertThat(reconcile()).containsExactlyInAnyOrder(NAMESPACE, PROFILE);
        assertThat(revisions().get(NAMESPACE)).isLessThan(revisions().get(PROFILE));
        assertThat(get(NAMESPACE).labels())
                .containsEntry("multicluster.x-k8s.io/clusterset", "emea");
        assertThat(get(PROFILE).labels())
                .isEqualTo(
                        Map.of(
                                "tier",
                                "gold",
                                "x-k8s.io/cluster-manager",
                                "portolan",
                                "multicluster.x-k8s.io/clusterset",
                                "emea"));
        assertThat(conditions()).containsExactly("Unknown", "False");
        assertThat(reconcile()).isEmpty();
    }

    @Test
    void aLostMemberIsUnhealthyButStaysJoined() {
        put(
                MEMBER,
                member(
                        """
                        {"conditions": [
                          {"type": "Ready", "status": "False", "reason": "Unreachable", "message": "token abc", "lastTransitionTime": "2026-02-01T00:00:00Z"},
                          {"type": "Serving", "status": "False", "reason": "Lost", "message": "", "lastTransitionTime": "2026-02-01T00:00:00Z"}]}
                        """));
        reconcile();
        assertThat(conditions()).containsExactly("False", "True");
        assertThat(get(PROFILE).toJson()).doesNotContain("token abc");
    }

    @Test
    void aChangeOfCapacityCausesNoWrite() {
        reconcile();
        put(MEMBER, member("{\"allocatable\": {\"cpu\": \"8\"}}"));
        assertThat(reconcile()).isEmpty();
    }

    @Test
    void leavesTheProfileOfAnotherManagerAlone() {
        put(PROFILE, Document.parse("{\"spec\": {\"clusterManager\": {\"name\": \"ocm\"}}}"));
        assertThat(reconcile()).containsExactly(NAMESPACE);
        assertThat(events).containsExactly("fra ClusterProfileConflict");
        store.write(new Write.Delete(MEMBER, Optional.empty()));
        assertThat(reconcile()).isEmpty();
    }

    @Test
    void movesProfilesToANewNamespace() {
        reconcile();
        driver = start("other");
        reconcile();
        assertThat(revisions())
                .doesNotContainKey(PROFILE)
                .containsKey(new ResourceKey(PROFILE.type(), Namespace.of("other"), "fra"));
    }

    @Test
    void aConsumersFinalizerHoldsTheProfileOfARemovedMember() {
        reconcile();
        put(
                PROFILE,
                get(PROFILE)
                        .edit(root ->
                                root.withArray("/metadata/finalizers").add("argoproj.io/cleanup")));
        assertThat(reconcile()).isEmpty();
        store.write(new Write.Delete(MEMBER, Optional.empty()));
        reconcile();
        assertThat(get(PROFILE).has("metadata", "deletionTimestamp")).isTrue();
        assertThat(reconcile()).isEmpty();
    }

    @Test
    void writesNothingIntoATerminatingNamespace() {
        put(
                NAMESPACE,
                Document.parse(
                        "{\"metadata\": {\"deletionTimestamp\": \"2026-02-01T00:00:00Z\"}}"));
        assertThat(reconcile()).isEmpty();
    }

    private List<String> conditions() {
        return get(PROFILE).at("status", "conditions").findValuesAsText("status");
    }

    private VirtualTimeDriver start(String namespace) {
        EventSink sink = (object, _, reason, _) -> events.add(object.key().name() + " " + reason);
        MembersOptions options =
                MembersOptions.DEFAULTS.withInventory(
                        new InventoryOptions(Namespace.of(namespace), "emea", "oidc"));
        InstantSource clock = () -> Instant.parse("2026-03-01T00:00:00Z").plus(driver.elapsed());
        return new VirtualTimeDriver(
                store,
                new Term(1),
                sink,
                List.of(ClusterProfilePublisher.of(store, sink, options, clock)));
    }

    /** Lets a minute pass, and returns the objects that were written or deleted. */
    private Set<ResourceKey> reconcile() {
        Map<ResourceKey, Revision> before = revisions();
        driver.advance(Duration.ofMinutes(1));
        return PersistentMap.changedKeys(before, revisions());
    }

    private Map<ResourceKey, Revision> revisions() {
        return store.types().stream()
                .flatMap(type ->
                        store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items().stream())
                .collect(Collectors.toMap(StoredObject::key, StoredObject::revision));
    }

    private Document get(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL).orElseThrow().content();
    }

    private void put(ResourceKey key, Document content) {
        Revision revision = revisions().get(key);
        store.write(
                revision == null
                        ? Write.create(key, content)
                        : Write.update(key, content, revision));
    }

    private static Document member(String status) {
        return Document.parse(
                """
                {"metadata": {"name": "fra", "labels": {"tier": "gold", "x-k8s.io/cluster-manager": "forged"}},
                 "spec": {"endpoint": "https://fra:6443"}, "status": %s}
                """
                        .formatted(status));
    }
}
