package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Tests aggregation and eviction of Kubernetes Events against an in-memory store. Above the limit,
 * each write deletes at most 512 events, oldest first, from the namespace that has the most.
 */
final class StoreEventSinkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final InMemoryStore store = new InMemoryStore();
    private final StoreEventSink events = new StoreEventSink(store, InstantSource.system());

    @AfterEach
    void close() {
        events.close();
        store.close();
    }

    @Test
    void aggregatesRepeatedEventsIntoOneObject() {
        for (int i = 0; i < 5; i++) {
            events.record(deployment("web"), Severity.Normal, "Placed", "on fra");
        }
        events.record(deployment("web"), Severity.Normal, "Placed", "on lon");
        await().atMost(TIMEOUT).until(() -> storedEvents().size() == 2);
        events.record(deployment("web"), Severity.Normal, "Placed", "on fra");

        await().atMost(TIMEOUT)
                .until(() ->
                        storedEvents().stream()
                                .map(event -> event.at("count").asInt())
                                .sorted()
                                .toList()
                                .equals(List.of(1, 6)));
    }

    @Test
    void evictsOldestEventsAboveLimit() {
        int eventCount = StoreEventSink.MAX_EVENTS + 500;
        for (int i = 0; i < eventCount; i++) {
            events.record(deployment("web-" + i), Severity.Normal, "Placed", "on fra");
        }
        await().atMost(TIMEOUT)
                .until(() ->
                        storedEvents().stream()
                                .anyMatch(event -> involves(event, "web-" + (eventCount - 1))));

        assertThat(storedEvents())
                .hasSize(StoreEventSink.MAX_EVENTS)
                .noneMatch(event -> involves(event, "web-0"))
                .anyMatch(event -> involves(event, "web-500"));
    }

    @Test
    void evictsOnlyFromNoisyNamespaceInBoundedBatches() {
        events.record(deployment("old"), Severity.Normal, "Placed", "on fra");
        await().atMost(TIMEOUT).until(() -> storedEvents().size() == 1);
        store.write(
                IntStream.range(0, 3_000)
                        .<Write>mapToObj(i ->
                                Write.create(
                                        new ResourceKey(
                                                ResourceType.EVENTS,
                                                Namespace.of("noisy"),
                                                "e" + i),
                                        Document.empty()))
                        .toList());

        events.record(deployment("new"), Severity.Normal, "Placed", "on fra");

        await().atMost(TIMEOUT)
                .until(() -> storedEvents().stream().anyMatch(event -> involves(event, "new")));
        assertThat(storedEvents()).hasSize(3_002 - 512).anyMatch(event -> involves(event, "old"));
    }

    private List<Document> storedEvents() {
        return store
                .list(ResourceType.EVENTS, Namespace.NONE, ReadConsistency.LOCAL)
                .items()
                .stream()
                .map(StoredObject::content)
                .toList();
    }

    private static boolean involves(Document event, String name) {
        return event.text("involvedObject", "name").equals(name);
    }

    private static StoredObject deployment(String name) {
        return new StoredObject(
                new ResourceKey(ResourceType.DEPLOYMENTS, new Namespace("shop"), name),
                new Revision(1),
                new Revision(1),
                Document.parse(
                        """
                        {"apiVersion": "apps/v1", "kind": "Deployment",
                         "metadata": {"name": "%s", "namespace": "shop", "uid": "uid-%1$s"}}
                        """
                                .formatted(name)));
    }
}
