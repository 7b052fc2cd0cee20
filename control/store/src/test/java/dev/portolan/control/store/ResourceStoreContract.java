package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/**
 * Contract tests for the {@link ResourceStore} implementations of this module. The store under test
 * must retain {@link #HISTORY_LIMIT} changes.
 */
public abstract class ResourceStoreContract {
    public static final int HISTORY_LIMIT = 50;
    private static final Namespace SHOP = Namespace.of("shop");

    /** Returns the store under test, which may still hold objects from other tests. */
    protected abstract ResourceStore store();

    @Test
    void rejectsSecondCreateOfSameKey() {
        ResourceKey key = configMapKey("created-once");
        StoredObject created =
                writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();

        assertThat(created.created()).isEqualTo(created.revision());
        assertThat(store().revision()).isGreaterThanOrEqualTo(created.revision());
        assertThat(store().get(key, ReadConsistency.LINEARIZABLE)).contains(created);
        assertThat(store().write(Write.create(key, configMapWith("2"))))
                .isEqualTo(new WriteOutcome.AlreadyExists(created));
    }

    @Test
    void updatesOnlyAtTheExpectedRevision() {
        ResourceKey key = configMapKey("updated");
        StoredObject first =
                writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();
        StoredObject second =
                writeSuccessfully(Write.update(key, configMapWith("2"), first.revision()))
                        .singleObject();

        assertThat(second.revision()).isGreaterThan(first.revision());
        assertThat(second.created()).isEqualTo(first.created());
        assertThat(store().write(Write.update(key, configMapWith("3"), first.revision())))
                .isEqualTo(new WriteOutcome.Conflict(second, first.revision()));
        assertThat(
                        writeSuccessfully(
                                        new Write.Update(key, configMapWith("3"), Optional.empty()))
                                .singleObject()
                                .content()
                                .text("data", "value"))
                .isEqualTo("3");
    }

    @Test
    void keepsTheRevisionOfAnUpdateThatChangesNothing() {
        ResourceKey key = configMapKey("unchanged");
        StoredObject first =
                writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();

        assertThat(
                        writeSuccessfully(Write.update(key, configMapWith("1"), first.revision()))
                                .singleObject())
                .isEqualTo(first);
    }

    @Test
    void deletesOnlyAtTheExpectedRevision() {
        ResourceKey key = configMapKey("deleted");
        StoredObject first =
                writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();

        assertThat(store().write(Write.delete(key, first.revision().next())))
                .isInstanceOf(WriteOutcome.Conflict.class);
        assertThat(writeSuccessfully(Write.delete(key, first.revision())).singleObject())
                .isEqualTo(first);
        assertThat(store().get(key, ReadConsistency.LINEARIZABLE)).isEmpty();
        assertThat(store().write(new Write.Delete(key, Optional.empty())))
                .isEqualTo(new WriteOutcome.NotFound(key));
    }

    @Test
    void appliesTransactionAtomically() {
        ResourceKey newKey = configMapKey("all-1");
        ResourceKey existingKey = configMapKey("all-2");
        writeSuccessfully(Write.create(existingKey, configMapWith("1")));

        assertThat(
                        store().write(
                                        List.of(
                                                Write.create(newKey, configMapWith("1")),
                                                Write.create(existingKey, configMapWith("1")))))
                .isInstanceOf(WriteOutcome.AlreadyExists.class);
        assertThat(store().get(newKey, ReadConsistency.LINEARIZABLE)).isEmpty();
        assertThatThrownBy(() ->
                        store().write(
                                        List.of(
                                                Write.create(newKey, configMapWith("1")),
                                                Write.create(newKey, configMapWith("2")))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("all-1");
    }

    @Test
    void listsObjectsInKeyOrder() {
        Namespace namespace = Namespace.of("list");
        ResourceKey b = new ResourceKey(ResourceType.SECRETS, namespace, "b");
        ResourceKey a = new ResourceKey(ResourceType.SECRETS, namespace, "a");
        writeSuccessfully(Write.create(b, configMapWith("1")));
        writeSuccessfully(Write.create(a, configMapWith("1")));

        assertThat(
                        store().list(ResourceType.SECRETS, namespace, ReadConsistency.LINEARIZABLE)
                                .items())
                .extracting(StoredObject::key)
                .containsExactly(a, b);
        assertThat(store().types()).contains(ResourceType.SECRETS);
    }

    @Test
    void listsObjectsAtPastRevision() {
        Namespace namespace = Namespace.of("past");
        ResourceKey key = new ResourceKey(ResourceType.CONFIG_MAPS, namespace, "a");
        ResourceKey other = new ResourceKey(ResourceType.CONFIG_MAPS, namespace, "b");
        StoredObject first =
                writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();
        StoredObject second =
                writeSuccessfully(Write.update(key, configMapWith("2"), first.revision()))
                        .singleObject();
        writeSuccessfully(Write.create(other, configMapWith("1")));
        writeSuccessfully(Write.delete(key, second.revision()));

        assertThat(listAt(namespace, first.revision())).containsExactly(first);
        assertThat(listAt(namespace, second.revision())).containsExactly(second);
        assertThat(listAt(namespace, store().revision()))
                .extracting(StoredObject::key)
                .containsExactly(other);
    }

    @Test
    void watchesEveryChangeAfterARevision() {
        Namespace namespace = Namespace.of("watch");
        ResourceKey key = new ResourceKey(ResourceType.CONFIG_MAPS, namespace, "a");
        StoredObject first =
                writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();
        RecordingWatchListener listener = new RecordingWatchListener();
        StoredObject second =
                writeSuccessfully(Write.update(key, configMapWith("2"), first.revision()))
                        .singleObject();

        try (Subscription watch =
                store().watch(
                                List.of(ResourceType.CONFIG_MAPS),
                                namespace,
                                first.revision(),
                                listener)) {
            writeSuccessfully(Write.delete(key, second.revision()));
            writeSuccessfully(Write.create(configMapKey("elsewhere"), configMapWith("1")));
            List<WatchEvent> events = listener.await(2);

            assertThat(events)
                    .extracting(WatchEvent::type)
                    .containsExactly(WatchEvent.Type.MODIFIED, WatchEvent.Type.DELETED);
            assertThat(events.getFirst().object()).isEqualTo(second);
            assertThat(events.getFirst().previous()).contains(first);
            assertThat(events.getLast().object()).isEqualTo(second);
            assertThat(events.getLast().revision()).isGreaterThan(second.revision());
        }
    }

    @Test
    void rejectsRevisionOlderThanHistory() {
        ResourceKey key = configMapKey("forgotten");
        Revision oldRevision = writeSuccessfully(Write.create(key, configMapWith("0"))).revision();
        for (int i = 1; i <= HISTORY_LIMIT + 1; i++) {
            writeSuccessfully(
                    new Write.Update(key, configMapWith(Integer.toString(i)), Optional.empty()));
        }

        assertThatThrownBy(() ->
                        store().watch(
                                        List.of(),
                                        Namespace.NONE,
                                        oldRevision,
                                        new RecordingWatchListener()))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.EXPIRED));
        assertThatThrownBy(() -> store().listAt(ResourceType.CONFIG_MAPS, SHOP, oldRevision))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.EXPIRED));
    }

    @Test
    void watchesFromRevisionOfList() {
        ResourceKey key = configMapKey("listed");
        ResourceList list =
                store().list(ResourceType.CONFIG_MAPS, SHOP, ReadConsistency.LINEARIZABLE);
        RecordingWatchListener listener = new RecordingWatchListener();
        try (Subscription watch = store().watch(List.of(), SHOP, list.revision(), listener)) {
            StoredObject created =
                    writeSuccessfully(Write.create(key, configMapWith("1"))).singleObject();

            assertThat(listener.await(1).getFirst().object()).isEqualTo(created);
        }
    }

    private List<StoredObject> listAt(Namespace namespace, Revision revision) {
        return store().listAt(ResourceType.CONFIG_MAPS, namespace, revision).items();
    }

    private WriteOutcome.Written writeSuccessfully(Write write) {
        return (WriteOutcome.Written) store().write(write);
    }

    public static ResourceKey configMapKey(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, SHOP, name);
    }

    public static Document configMapWith(String value) {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "ConfigMap", "data": {"value": "%s"}}\
                """
                        .formatted(value));
    }
}
