package dev.portolan.api.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.WatchEventSource;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Tests that a watch ends with 410 Expired after lagging for five minutes, because its backlog
 * keeps old versions of objects in memory.
 */
class WatchStreamTest {
    private final List<Document> events = new ArrayList<>();
    private Instant now = Instant.EPOCH;

    @Test
    void expiresAWatchThatIsReadTooSlowly() throws InterruptedException {
        assertExpiresAfterTwoEvents(new SlowClient(3));
    }

    @Test
    void expiresAWatchThatIsThrottledDuringItsInitialEvents() throws InterruptedException {
        assertExpiresAfterTwoEvents(new ThrottledClient());
    }

    @Test
    void theBookmarksOfAQuietTypeFollowTheStore() {
        try (var store = new InMemoryStore()) {
            new SystemObjectInitializer(store, () -> now, new Random(1))
                    .ensureNamespaces(List.of("a", "b", "c"));
            ServedKind kind = KindRegistry.federation().byType(ResourceType.SERVICES).orElseThrow();
            var query =
                    Map.of("allowWatchBookmarks", List.of("true"), "resourceVersion", List.of("1"));
            var request =
                    new ApiRequest(
                            "GET",
                            "",
                            query,
                            "",
                            "",
                            "",
                            new byte[0],
                            UserIdentity.administrator("root"));
            // With this clock, the first bookmark is due after ten milliseconds.
            var handler =
                    new WatchHandler(
                            store,
                            () -> {
                                now = now.plusMillis(14_990);
                                return now;
                            });

            await().untilAsserted(() -> {
                ((ApiResponse.Stream) handler.watch(kind, Namespace.NONE, request))
                        .source()
                        .run(new SlowClient(1));
                assertThat(events.getLast().text("object", "metadata", "resourceVersion"))
                        .isEqualTo(store.revision().toString());
            });
        }
    }

    private void assertExpiresAfterTwoEvents(WatchEventSource.Sink client)
            throws InterruptedException {
        try (var store = new InMemoryStore()) {
            new SystemObjectInitializer(store, () -> now, new Random(1))
                    .ensureNamespaces(List.of("a", "b", "c"));
            ServedKind kind =
                    KindRegistry.federation().byType(ResourceType.NAMESPACES).orElseThrow();
            var request =
                    new ApiRequest(
                            "GET",
                            "",
                            Map.of(),
                            "",
                            "",
                            "",
                            new byte[0],
                            UserIdentity.administrator("root"));
            var watch =
                    (ApiResponse.Stream)
                            new WatchHandler(store, () -> now).watch(kind, Namespace.NONE, request);
            watch.source().run(client);
        }
        assertThat(events)
                .extracting(event -> event.text("type"))
                .containsExactly("ADDED", "ADDED", "ERROR");
        assertThat(events.getLast().text("object", "code")).isEqualTo("410");
    }

    /** A client that takes three minutes to read each event, and disconnects after some. */
    private final class SlowClient implements WatchEventSource.Sink {
        private final int maxEvents;

        SlowClient(int maxEvents) {
            this.maxEvents = maxEvents;
        }

        @Override
        public boolean send(Supplier<Optional<byte[]>> encoder) {
            encoder.get().map(Document::parse).ifPresent(events::add);
            now = now.plus(Duration.ofMinutes(3));
            return events.size() < maxEvents;
        }

        @Override
        public void onClose(Runnable action) {}
    }

    /** A client whose third event is refused by flow control. */
    private final class ThrottledClient implements WatchEventSource.Sink {
        private int attempts;

        @Override
        public boolean send(Supplier<Optional<byte[]>> encoder) {
            if (++attempts == 3) {
                new FlowControl(UserLimits.DEFAULT)
                        .open(UserIdentity.ANONYMOUS, "")
                        .orElseThrow()
                        .reserveInput(1L << 40);
            }
            return events.add(Document.parse(encoder.get().orElseThrow()));
        }

        @Override
        public void onClose(Runnable action) {}
    }
}
