package dev.portolan.api.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.kube.watch.WatchHandler;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.WatchEventSource;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

class RolloutHistoryStoreTest {
    private static final Namespace SHOP = Namespace.of("shop");
    private static final ResourceKey WEB = new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, "web");

    private final InstrumentedStore stored = new InstrumentedStore();
    private final ResourceStore store = new RolloutHistoryStore(stored);

    @BeforeEach
    void createDeployment() {
        store.write(
                Write.create(
                        WEB,
                        Document.parse(
                                """
                                {"apiVersion": "apps/v1", "kind": "Deployment",
                                 "metadata": {"name": "web", "namespace": "shop", "uid": "1", "generation": 1},
                                 "spec": {"replicas": 4, "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"hostname": "v1"}}}}
                                """)));
    }

    @AfterEach
    void closeStore() {
        stored.close();
    }

    @Test
    void theCurrentReplicaSetShowsTheCountsWithoutBeingStored() {
        Revision before = store.revision();
        update(root ->
                root.putObject("status")
                        .put("replicas", 5)
                        .put("updatedReplicas", 3)
                        .put("readyReplicas", 4));

        StoredObject current = replicaSets().getFirst();
        assertThat(current.content().text("status", "replicas")).isEqualTo("3");
        assertThat(current.content().text("status", "readyReplicas"))
                .as("two of the ready pods may be old")
                .isEqualTo("2");
        assertThat(store.get(current.key(), ReadConsistency.LOCAL)).contains(current);
        assertThat(stored.types()).containsExactly(ResourceType.DEPLOYMENTS);
        assertThat(store.revision()).isEqualTo(before.next());
        assertThatThrownBy(() -> store.write(Write.delete(current.key(), current.revision())))
                .hasMessageContaining("delete the owner");
    }

    @Test
    void aNumberThatARollbackReplacedIsCurrentButOneThatWasDroppedIsNot() {
        release(2);
        release(1);
        assertThat(
                        CurrentRevisions.numbered(store.getLocal(WEB).orElseThrow(), 1, store)
                                .map(WorkloadRevision::numberOfEntry))
                .contains(3L);

        update(root -> root.withObject("/spec").put("revisionHistoryLimit", 0));
        release(4);
        assertThat(CurrentRevisions.numbered(store.getLocal(WEB).orElseThrow(), 3, store))
                .isEmpty();
    }

    @Test
    void keepsTheNewestRevisionsUpToTheLimit() {
        IntStream.rangeClosed(2, 13).forEach(this::release);
        assertThat(revisions()).containsExactly(3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L, 13L);

        update(root -> root.withObject("/spec").put("revisionHistoryLimit", 1));
        assertThat(revisions()).containsExactly(12L, 13L);

        update(root -> root.withObject("/spec").put("revisionHistoryLimit", 0));
        release(14);
        assertThat(revisions()).containsExactly(14L);
    }

    @Test
    void capsAHugeLimit() {
        update(root -> root.withObject("/spec").put("revisionHistoryLimit", Integer.MAX_VALUE));
        IntStream.rangeClosed(2, 120).forEach(this::release);
        assertThat(revisions()).hasSize(HistoryUpdate.MAX_REVISIONS + 1);
    }

    @Test
    void aClientCannotResetTheRevision() {
        release(2);
        update(root -> root.withObject("/metadata").remove("annotations"));
        assertThat(revisions()).containsExactly(1L, 2L);
    }

    @Test
    void aFullNamespaceLosesTheRevisionButNotTheUpdate() {
        stored.beforeWrite(writes -> {
            if (writes.stream().anyMatch(Write.Create.class::isInstance)) {
                throw new StoreException(StoreException.Reason.QUOTA_EXCEEDED, "full");
            }
        });
        release(2);
        assertThat(revisions()).containsExactly(2L);
    }

    @ParameterizedTest
    @CsvSource({"v3, web, 1 2 3", "v2, web, 1 2", "v1, web, 2 3", "v3, other, 1"})
    void aSuccessorAdoptsTheOrphanedRevisionsThatItSelects(
            String version, String app, String numbers) {
        Document original = store.get(WEB, ReadConsistency.LOCAL).orElseThrow().content();
        release(2);
        deleteAndOrphan();

        store.write(
                Write.create(
                        WEB,
                        original.edit(root -> {
                            root.withObject("/metadata").put("uid", "2");
                            root.withObject("/spec/selector/matchLabels").put("app", app);
                            root.withObject("/spec/template/spec").put("hostname", version);
                        })));

        assertThat(replicaSets())
                .filteredOn(entry -> entry.content().has("metadata", "ownerReferences"))
                .map(entry -> Long.toString(WorkloadRevision.numberOfEntry(entry.content())))
                .containsExactlyInAnyOrder(numbers.split(" "));
    }

    /** Plays the API and the garbage collector. */
    private void deleteAndOrphan() {
        update(root ->
                root.withObject("/metadata")
                        .put("deletionTimestamp", "2026-01-01T00:00:00Z")
                        .putArray("finalizers")
                        .add("orphan"));
        for (StoredObject entry :
                stored.list(ResourceType.REPLICA_SETS, SHOP, ReadConsistency.LOCAL).items()) {
            Document orphaned =
                    entry.content()
                            .edit(root -> root.withObject("/metadata").remove("ownerReferences"));
            store.write(Write.update(entry.key(), orphaned, entry.revision()));
        }
        store.write(
                Write.delete(WEB, store.get(WEB, ReadConsistency.LOCAL).orElseThrow().revision()));
    }

    @Test
    void readersShareOneCopyOfTheCurrentRevision() {
        assertThat(replicaSets().getFirst().content()).isSameAs(replicaSets().getFirst().content());
    }

    @Test
    void aWatchEndsInTheStateThatAListShows() throws InterruptedException {
        Map<ResourceKey, StoredObject> cache = new TreeMap<>();
        replicaSets().forEach(object -> cache.put(object.key(), object));
        Revision from = store.revision();
        release(2);
        release(1);
        update(root -> root.putObject("status").put("updatedReplicas", 1));

        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        var listener =
                new WatchListener() {
                    @Override
                    public void onEvents(List<WatchEvent> batch) {
                        events.addAll(batch);
                    }

                    @Override
                    public void onClosed(StoreException reason) {
                        // The test then fails by its timeout.
                    }
                };
        try (var _ = store.watch(List.of(ResourceType.REPLICA_SETS), SHOP, from, listener)) {
            for (Revision seen = from; store.revision().isAfter(seen); ) {
                WatchEvent event = Objects.requireNonNull(events.poll(30, TimeUnit.SECONDS));
                StoredObject replaced =
                        event.type() == WatchEvent.Type.DELETED
                                ? cache.remove(event.object().key())
                                : cache.put(event.object().key(), event.object());
                assertThat(replaced == null).isEqualTo(event.type() == WatchEvent.Type.ADDED);
                seen = event.revision();
            }
        }
        assertThat(cache.values()).containsExactlyElementsOf(replicaSets());
    }

    @Test
    void aWatchThatBreaksWithinARolloutMissesNothing() throws InterruptedException {
        String from = store.revision().toString();
        release(2);

        List<Document> whole = watch(from, 2);
        String afterFirst = whole.getFirst().text("object", "metadata", "resourceVersion");

        assertThat(watch(afterFirst, 2)).contains(whole.getLast());
    }

    private List<Document> watch(String from, int count) throws InterruptedException {
        ServedKind kind =
                KindRegistry.federation().kinds().stream()
                        .filter(served -> served.type().equals(ResourceType.REPLICA_SETS))
                        .findFirst()
                        .orElseThrow();
        var request =
                new ApiRequest(
                        "GET",
                        "/",
                        Map.of("resourceVersion", List.of(from), "timeoutSeconds", List.of("10")),
                        "",
                        "",
                        "test",
                        new byte[0],
                        UserIdentity.administrator("root"));
        ApiResponse response =
                new WatchHandler(store, InstantSource.system()).watch(kind, SHOP, request);
        List<Document> events = new ArrayList<>();
        ((ApiResponse.Stream) response)
                .source()
                .run(
                        new WatchEventSource.Sink() {
                            @Override
                            public boolean send(Supplier<Optional<byte[]>> encoder) {
                                encoder.get().map(Document::parse).ifPresent(events::add);
                                return events.size() < count;
                            }

                            @Override
                            public void onClose(Runnable action) {}
                        });
        return events;
    }

    private void release(int number) {
        update(root -> root.withObject("/spec/template/spec").put("hostname", "v" + number));
    }

    private void update(Consumer<ObjectNode> change) {
        StoredObject web = store.get(WEB, ReadConsistency.LOCAL).orElseThrow();
        var written =
                (WriteOutcome.Written)
                        store.write(Write.update(WEB, web.content().edit(change), web.revision()));
        assertThat(written.singleObject().key()).isEqualTo(WEB);
    }

    private List<StoredObject> replicaSets() {
        return store.list(ResourceType.REPLICA_SETS, SHOP, ReadConsistency.LOCAL).items();
    }

    private List<Long> revisions() {
        return replicaSets().stream()
                .map(entry -> WorkloadRevision.numberOfEntry(entry.content()))
                .sorted()
                .toList();
    }
}
