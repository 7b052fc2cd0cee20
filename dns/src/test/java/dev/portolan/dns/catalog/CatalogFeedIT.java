package dev.portolan.dns.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.discovery.CatalogBuilder;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.discovery.ServiceName;
import dev.portolan.discovery.SlowStart;
import dev.portolan.dns.fixture.Fleet;
import dev.portolan.dns.fixture.MemoryStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchListener;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

@Timeout(60)
class CatalogFeedIT {
    private static final ServiceName CART = ServiceName.of("boutique", "cart");
    private static final Duration SOON = Duration.ofSeconds(10);

    private final MemoryStore store = new MemoryStore();
    private CatalogFeed feed;

    @BeforeEach
    void fill() {
        new Fleet(store)
                .member("fra", "127.20.1.0/24", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2);
    }

    @AfterEach
    void close() {
        feed.close();
    }

    @Test
    void hasNoCatalogueUntilTheStoreCanBeRead() {
        store.failReads(true);
        feed = CatalogFeed.start(store);
        assertThat(feed.current()).isEmpty();

        store.failReads(false);

        await().atMost(SOON).until(() -> feed.current().isPresent());
        assertThat(feed.current().orElseThrow().find(CART)).isPresent();
    }

    @Test
    void followsChangesWithTheirRevisions() {
        start();

        store.remove(new ResourceKey(ResourceType.SERVICE_EXPORTS, CART.namespace(), CART.name()));

        await().atMost(SOON).until(() -> catalog().find(CART).isEmpty());
        assertThat(catalog().revision()).isEqualTo(store.revision());
    }

    @Test
    void catchesUpAfterItsWatchHasEnded() {
        start();
        store.failReads(true);
        store.expireWatches();
        new Fleet(store)
                .export("boutique", "ads")
                .clusterIp("boutique", "ads", "fra", "10.41.0.8", "", 1);
        assertThat(catalog().find(CART)).isPresent();

        store.failReads(false);

        await().atMost(SOON)
                .until(() -> catalog().find(ServiceName.of("boutique", "ads")).isPresent());
        assertThat(catalog().find(CART)).isPresent();
    }

    @Test
    void absurdObjectsDoNotStopTheCatalogue() {
        store.put(
                ResourceType.MEMBER_SERVICES,
                Document.parse(
                        """
                        {"metadata":{"namespace":"boutique","name":"late.fra"},
                         "spec":{"service":"late","cluster":"fra","servingSince":"+1000000000-12-31T23:59:59Z"}}
                        """));
        for (ResourceType type : CatalogBuilder.TYPES) {
            store.put(
                    type,
                    Document.parse(
                            """
                            {"metadata":{"name":"odd","creationTimestamp":"+1000000000-01-01T00:00:00Z"},
                             "spec":{"endpoints":[null]}}
                            """));
        }
        feed = CatalogFeed.start(CatalogObjects.in(store), SlowStart.DEFAULT, () -> Instant.EPOCH);
        await().atMost(SOON)
                .until(() -> feed.current().flatMap(catalog -> catalog.find(CART)).isPresent());
    }

    @Test
    void anObjectThatCannotBeReadLeavesTheServiceAsItWas() {
        start();

        store.put(
                ResourceType.MEMBER_SERVICES,
                Document.parse(
                        """
                        {"metadata":{"namespace":"boutique","name":"cart.fra"},"spec":{"service":"cart","cluster":"NOT A NAME"}}
                        """));

        await().atMost(SOON).until(() -> catalog().revision().equals(store.revision()));
        assertThat(catalog().find(CART).orElseThrow().exporters()).hasSize(1);
    }

    @Test
    void aMemberThatComesBackGetsMoreAnswersThoughNothingChanges() {
        Instant now = Instant.now();
        store.put(
                ResourceType.MEMBER_CLUSTERS,
                Document.parse(
                        """
                        {"metadata":{"name":"dub"},"spec":{"endpoint":"https://127.0.0.1:6443"},
                         "status":{"conditions":[{"type":"Ready","status":"True","reason":"","message":"",
                          "lastTransitionTime":"%s"}]}}
                        """
                                .formatted(now)));
        new Fleet(store).clusterIp("boutique", "cart", "dub", "", "127.20.2.10", 1);
        var later = new AtomicReference<>(now);
        feed =
                CatalogFeed.start(
                        CatalogObjects.in(store), new SlowStart(Duration.ofMillis(90)), later::get);
        await().atMost(SOON).until(() -> feed.current().isPresent());
        assertThat(catalog().find(CART).orElseThrow().isStarting()).isTrue();

        later.set(now.plusMillis(90));

        await().atMost(SOON).until(() -> !catalog().find(CART).orElseThrow().isStarting());
        assertThat(catalog().revision()).isEqualTo(store.revision());
    }

    /**
 * A starting node cannot assume that its cache file is recent.
 */
    @Test
    void aStateFromDiskIsAsOldAsItsLastConfirmationUntilTheNextOne(@TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("names");
        start();
        try (KeptCatalog kept = KeptCatalog.in(file)) {
            kept.keep(catalog());
        }
        feed.close();
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(3))));
        store.quorum(false);

        try (KeptCatalog kept = KeptCatalog.in(file)) {
            feed = CatalogFeed.start(keeping(kept), SlowStart.NONE, Instant::now);

            assertThat(catalog().find(CART)).isPresent();
            assertThat(feed.isStale()).isTrue();
            assertThat(feed.staleness()).isBetween(Duration.ofDays(3), Duration.ofDays(4));
            store.quorum(true);
            await().atMost(SOON).until(() -> !feed.isStale());
            assertThat(feed.staleness()).isZero();
        }
    }

    private CatalogObjects keeping(KeptCatalog kept) {
        CatalogObjects all = CatalogObjects.in(store);
        return new CatalogObjects() {
            @Override
            public State read() throws InterruptedException {
                return all.read();
            }

            @Override
            public Optional<KeptCatalog> kept() {
                return Optional.of(kept);
            }

            @Override
            public ResourceStore.Subscription watch(WatchListener listener) {
                return all.watch(listener);
            }

            @Override
            public boolean isConfirmed() {
                return all.isConfirmed();
            }
        };
    }

    private void start() {
        feed = CatalogFeed.start(store);
        await().atMost(SOON).until(() -> feed.current().isPresent() && store.watchCount() == 1);
    }

    private ServiceCatalog catalog() {
        return feed.current().orElseThrow();
    }
}
