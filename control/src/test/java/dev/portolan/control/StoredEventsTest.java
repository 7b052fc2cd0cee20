package dev.portolan.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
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
 * Tests aggregation and eviction of events against an in-memory store.
 */
final class StoredEventsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final MemoryStore store = new MemoryStore();
    private final StoredEvents events = new StoredEvents(store, InstantSource.system());

    @AfterEach
    void close() {
        events.close();
        store.close();
    }

    @Test
    void repeatsAreCountedOnOneObject() {
        for (int i = 0; i < 5; i++) {
            events.record(about("web"), Severity.Normal, "Placed", "on fra");
        }
        events.record(about("web"), Severity.Normal, "Placed", "on lon");
        await().atMost(PATIENCE).until(() -> written().size() == 2);
        events.record(about("web"), Severity.Normal, "Placed", "on fra");

        await().atMost(PATIENCE)
                .until(() ->
                        written().stream()
                                .map(event -> event.at("count").asInt())
                                .sorted()
                                .toList()
                                .equals(List.of(1, 6)));
    }

    @Test
    void aFloodLosesNoneOfItsNewestAndKeepsWithinTheQuota() {
        int flood = StoredEvents.QUOTA + 500;
        for (int i = 0; i < flood; i++) {
            events.record(about("web-" + i), Severity.Normal, "Placed", "on fra");
        }
        await().atMost(PATIENCE)
                .until(() ->
                        written().stream().anyMatch(event -> isAbout(event, "web-" + (flood - 1))));

        assertThat(written())
                .hasSize(StoredEvents.QUOTA)
                .noneMatch(event -> isAbout(event, "web-0"))
                .anyMatch(event -> isAbout(event, "web-500"));
    }

    @Test
    void aNamespaceFullOfEventsDisplacesOnlyItsOwnAndInSmallSteps() {
        events.record(about("old"), Severity.Normal, "Placed", "on fra");
        await().atMost(PATIENCE).until(() -> written().size() == 1);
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

        events.record(about("new"), Severity.Normal, "Placed", "on fra");

        await().atMost(PATIENCE)
                .until(() -> written().stream().anyMatch(event -> isAbout(event, "new")));
        assertThat(written()).hasSize(3_002 - 512).anyMatch(event -> isAbout(event, "old"));
    }

    private List<Document> written() {
        return store.list(ResourceType.EVENTS, Namespace.NONE, ReadLevel.LOCAL).items().stream()
                .map(StoredObject::content)
                .toList();
    }

    private static boolean isAbout(Document event, String name) {
        return event.text("involvedObject", "name").equals(name);
    }

    private static StoredObject about(String name) {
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
