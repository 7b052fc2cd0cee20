package dev.portolan.dns.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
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

/**
 * Tests that the DNS server's catalog of exported services follows the store, and survives expired
 * watches and malformed objects.
 */
@Timeout(60)
class CatalogInformerIT {
    private static final ServiceName CART = ServiceName.of("boutique", "cart");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final DnsTestStore store = new DnsTestStore();
    private CatalogInformer informer;

    @BeforeEach
    void populateStore() {
        new DnsTestFederation(store)
                .member("fra", "127.20.1.0/24", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2);
    }

    @AfterEach
    void close() {
        informer.close();
    }

    @Test
    void hasNoCatalogUntilStoreIsReadable() {
        store.failReads(true);
        informer = CatalogInformer.start(store);
        assertThat(informer.current()).isEmpty();

        store.failReads(false);

        await().atMost(TIMEOUT).until(() -> informer.current().isPresent());
        assertThat(informer.current().orElseThrow().find(CART)).isPresent();
    }

    @Test
    void publishesChangesAtStoreRevision() {
        start();

        store.remove(new ResourceKey(ResourceType.SERVICE_EXPORTS, CART.namespace(), CART.name()));

        await().atMost(TIMEOUT).until(() -> catalog().find(CART).isEmpty());
        assertThat(catalog().revision()).isEqualTo(store.revision());
    }

    @Test
    void relistsAfterWatchExpires() {
        start();
        store.failReads(true);
        store.expireWatches();
        new DnsTestFederation(store)
                .export("boutique", "ads")
                .clusterIp("boutique", "ads", "fra", "10.41.0.8", "", 1);
        assertThat(catalog().find(CART)).isPresent();

        store.failReads(false);

        await().atMost(TIMEOUT)
                .until(() -> catalog().find(ServiceName.of("boutique", "ads")).isPresent());
        assertThat(catalog().find(CART)).isPresent();
    }

    @Test
    void malformedObjectsDoNotBlockTheCatalog() {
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
        informer =
                CatalogInformer.start(
                        CatalogListWatcher.forStore(store), SlowStart.DEFAULT, () -> Instant.EPOCH);
        await().atMost(TIMEOUT)
                .until(() -> informer.current().flatMap(catalog -> catalog.find(CART)).isPresent());
    }

    @Test
    void unreadableUpdateLeavesServiceUnchanged() {
        start();

        store.put(
                ResourceType.MEMBER_SERVICES,
                Document.parse(
                        """
                        {"metadata":{"namespace":"boutique","name":"cart.fra"},"spec":{"service":"cart","cluster":"NOT A NAME"}}
                        """));

        await().atMost(TIMEOUT).until(() -> catalog().revision().equals(store.revision()));
        assertThat(catalog().find(CART).orElseThrow().exporters()).hasSize(1);
    }

    /**
     * Slow start gradually increases the traffic of a member cluster that has just become ready.
     * The ramp depends on time, so the informer must rebuild the catalog without a watch event.
     */
    @Test
    void slowStartAdvancesWithoutStoreChanges() {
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
        new DnsTestFederation(store).clusterIp("boutique", "cart", "dub", "", "127.20.2.10", 1);
        var clock = new AtomicReference<>(now);
        informer =
                CatalogInformer.start(
                        CatalogListWatcher.forStore(store),
                        new SlowStart(Duration.ofMillis(90)),
                        clock::get);
        await().atMost(TIMEOUT).until(() -> informer.current().isPresent());
        assertThat(isInSlowStart()).isTrue();

        clock.set(now.plusMillis(90));

        await().atMost(TIMEOUT).until(() -> !isInSlowStart());
        assertThat(catalog().revision()).isEqualTo(store.revision());
    }

    /** A starting node cannot assume that its cache file is recent. */
    @Test
    void cachedCatalogIsStaleUntilConfirmed(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("names");
        start();
        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file)) {
            cacheFile.scheduleWrite(catalog());
        }
        informer.close();
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(3))));
        store.setQuorum(false);

        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file)) {
            informer =
                    CatalogInformer.start(withCacheFile(cacheFile), SlowStart.NONE, Instant::now);

            assertThat(catalog().find(CART)).isPresent();
            assertThat(informer.isStale()).isTrue();
            assertThat(informer.staleness()).isBetween(Duration.ofDays(3), Duration.ofDays(4));
            store.setQuorum(true);
            await().atMost(TIMEOUT).until(() -> !informer.isStale());
            assertThat(informer.staleness()).isZero();
        }
    }

    @Test
    void followsARestoreToALowerRevision(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("names");
        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file)) {
            cacheFile.scheduleWrite(
                    new CatalogBuilder(SlowStart.NONE).build(new Revision(1 << 30), Instant.EPOCH));
        }
        store.setQuorum(false);

        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file)) {
            informer =
                    CatalogInformer.start(withCacheFile(cacheFile), SlowStart.NONE, Instant::now);
            await().atMost(TIMEOUT).until(() -> store.watchCount() == 1);
            assertThat(catalog().find(CART)).isEmpty();

            store.setQuorum(true);
            await().atMost(TIMEOUT.plusSeconds(5)).until(() -> catalog().find(CART).isPresent());
        }
    }

    private CatalogListWatcher withCacheFile(CatalogCacheFile cacheFile) {
        CatalogListWatcher delegate = CatalogListWatcher.forStore(store);
        return new CatalogListWatcher() {
            @Override
            public Listing list() throws InterruptedException {
                return delegate.list();
            }

            @Override
            public Optional<CatalogCacheFile> cacheFile() {
                return Optional.of(cacheFile);
            }

            @Override
            public ResourceStore.Subscription watch(WatchListener listener) {
                return delegate.watch(listener);
            }

            @Override
            public boolean isConfirmed() {
                return delegate.isConfirmed();
            }
        };
    }

    private void start() {
        informer = CatalogInformer.start(store);
        await().atMost(TIMEOUT)
                .until(() -> informer.current().isPresent() && store.watchCount() == 1);
    }

    private ServiceCatalog catalog() {
        return informer.current().orElseThrow();
    }

    private boolean isInSlowStart() {
        return catalog().find(CART).orElseThrow().exporters().stream()
                .anyMatch(exporter -> exporter.shareTenths() < SlowStart.FULL_SHARE);
    }
}
