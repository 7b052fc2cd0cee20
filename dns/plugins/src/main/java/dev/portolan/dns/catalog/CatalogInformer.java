package dev.portolan.dns.catalog;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A list-and-watch cache of the service catalog, like a Kubernetes informer. The catalog is the
 * snapshot of all exported services from which DNS queries are answered.
 *
 * <p>Changes are published within {@link #DEBOUNCE}. So is each step of a slow start, the timed
 * ramp that gives a newly serving member cluster a growing fraction of the answers. When the watch
 * ends, the informer lists again and serves the last catalog in the meantime. An older revision
 * replaces a newer one only if its source has a quorum and still does not catch up, as after a
 * restore.
 *
 * <p>Three threads are involved: the store's watch thread applies events, one virtual thread
 * publishes, and another confirms every second that a Raft quorum is reachable. Without that
 * confirmation the catalog is stale, but still served.
 */
public final class CatalogInformer implements CatalogSource, AutoCloseable {
    /** The window in which changes are batched into one new catalog. */
    static final Duration DEBOUNCE = Duration.ofMillis(10);

    private static final Logger log = LoggerFactory.getLogger(CatalogInformer.class);
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
    private static final Duration CONFIRM_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The confirmations after which an older source counts as restored, and no longer as lagging.
     */
    private static final int MAX_CONFIRMATIONS_BEHIND = 5;

    private final CatalogListWatcher source;
    private final SlowStart slowStart;
    private final InstantSource clock;
    private final Semaphore changed = new Semaphore(0);

    /** Released after each full list, so that the confirmation thread runs immediately. */
    private final Semaphore listCompleted = new Semaphore(0);

    private final Thread publishThread;
    private final FutureTask<?> cacheLoad = new FutureTask<>(this::loadCacheFile, null);
    private volatile @Nullable ServiceCatalog current;
    private final Thread confirmThread;
    private volatile boolean closed;
    private volatile boolean stale;
    private volatile boolean isSourceBehind;
    private final AtomicInteger confirmationsBehind = new AtomicInteger();

    /** The {@link System#nanoTime} at which the catalog was last confirmed to be up to date. */
    private volatile long confirmedAtNanos = System.nanoTime();

    private CatalogInformer(CatalogListWatcher source, SlowStart slowStart, InstantSource clock) {
        this.source = source;
        this.slowStart = slowStart;
        this.clock = clock;
        this.confirmThread =
                Thread.ofVirtual().name("dns-catalog-confirm").unstarted(this::confirmLoop);
        this.publishThread = Thread.ofVirtual().name("dns-catalog-feed").unstarted(this::run);
    }

    /** Starts watching a store in the background, with slow start disabled. */
    public static CatalogInformer start(ResourceStore store) {
        return start(CatalogListWatcher.forStore(store), SlowStart.NONE, () -> Instant.EPOCH);
    }

    /**
     * Starts watching a source in the background. If the source has a cache file, {@link
     * #current()} blocks until that file is loaded.
     */
    public static CatalogInformer start(
            CatalogListWatcher source, SlowStart slowStart, InstantSource clock) {
        var informer = new CatalogInformer(source, slowStart, clock);
        if (source.cacheFile().isPresent()) {
            Thread.ofPlatform().name("dns-catalog-kept").start(informer.cacheLoad);
        } else {
            informer.cacheLoad.run();
        }
        informer.publishThread.start();
        informer.confirmThread.start();
        return informer;
    }

    private void loadCacheFile() {
        Optional<ServiceCatalog> cached = source.cacheFile().flatMap(CatalogCacheFile::read);
        if (cached.isPresent()) {
            Duration age = source.cacheFile().get().age(clock.instant());
            confirmedAtNanos = System.nanoTime() - age.toNanos();
            stale = true; // until the first confirmation
            current = cached.get();
            log.info("event=dns-catalog-from-disk revision={} age={}", revision(), age);
        }
    }

    @Override
    public Optional<ServiceCatalog> current() {
        if (current == null) {
            awaitCacheLoad();
        }
        return Optional.ofNullable(current);
    }

    private void awaitCacheLoad() {
        try {
            cacheLoad.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot load the catalog cache file", e.getCause());
        }
    }

    @Override
    public boolean isStale() {
        return stale;
    }

    @Override
    public Duration staleness() {
        return stale ? Duration.ofNanos(System.nanoTime() - confirmedAtNanos) : Duration.ZERO;
    }

    @Override
    public void close() {
        closed = true;
        confirmThread.interrupt();
        publishThread.interrupt();
        try {
            publishThread.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void confirmLoop() {
        try {
            while (!closed) {
                var _ =
                        listCompleted.tryAcquire(
                                CONFIRM_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                if (current != null) {
                    confirm();
                }
            }
        } catch (InterruptedException e) {
            log.debug("event=dns-catalog-confirmations-ended");
        }
    }

    private void confirm() {
        boolean upToDate = source.isConfirmed();
        if (closed) {
            return;
        }
        if (upToDate) {
            confirmedAtNanos = System.nanoTime();
            source.cacheFile().ifPresent(cacheFile -> cacheFile.confirm(clock.instant()));
        }
        if (!upToDate || !isSourceBehind) {
            confirmationsBehind.set(0);
        } else if (confirmationsBehind.incrementAndGet() >= MAX_CONFIRMATIONS_BEHIND) {
            changed.release();
        }
        if (!upToDate && !stale) {
            log.warn("event=dns-catalog-stale revision={}", revision());
        } else if (upToDate && stale) {
            log.info("event=dns-catalog-confirmed revision={}", revision());
        }
        stale = !upToDate;
    }

    private void run() {
        awaitCacheLoad();
        Duration backoff = INITIAL_BACKOFF;
        boolean loggedWaiting = false;
        while (!closed) {
            Revision previous = revision();
            try {
                listAndWatch();
            } catch (StoreException e) {
                if (current == null && e.reason() == StoreException.Reason.UNAVAILABLE) {
                    // A new node receives its state shortly, so poll without growing the backoff.
                    if (!loggedWaiting) {
                        log.info("event=dns-catalog-awaited detail=\"{}\"", e.getMessage());
                    }
                    loggedWaiting = true;
                    backoff = Duration.ZERO;
                } else {
                    log.warn(
                            "event=dns-catalog-interrupted reason={} detail=\"{}\"",
                            e.reason(),
                            e.getMessage());
                }
            } catch (RuntimeException e) {
                log.error("event=dns-catalog-failed revision={}", revision(), e);
            } catch (InterruptedException e) {
                return;
            }
            backoff =
                    revision().isAfter(previous) || backoff.isZero()
                            ? INITIAL_BACKOFF
                            : nextBackoff(backoff);
            try {
                Thread.sleep(backoff);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Lists and watches until the watch ends. */
    private void listAndWatch() throws InterruptedException {
        CatalogListWatcher.Listing initial = source.list();
        var session = new WatchSession(initial.revision());
        initial.objects().forEach(session::put);
        if (revision().isAfter(initial.revision())) {
            log.warn(
                    "event=dns-catalog-older revision={} known={} detail=\"keeping the current"
                            + " catalog until the source catches up, or a quorum confirms it\"",
                    initial.revision(),
                    revision());
        }
        publish(session.build());
        listCompleted.release();
        changed.drainPermits();
        try (ResourceStore.Subscription watch = source.watch(session)) {
            while (!closed && !session.isClosed()) {
                awaitChange(session.nextStep());
                changed.drainPermits();
                publish(session.build());
                Thread.sleep(DEBOUNCE);
            }
        }
        session.throwIfClosed();
    }

    private void awaitChange(Optional<Instant> nextStep) throws InterruptedException {
        if (nextStep.isEmpty()) {
            changed.acquire();
            return;
        }
        long millis = Math.max(0, Duration.between(clock.instant(), nextStep.get()).toMillis() + 1);
        if (!changed.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
            log.debug("event=dns-catalog-step at={}", nextStep.get());
        }
    }

    private void publish(ServiceCatalog catalog) {
        ServiceCatalog previous = current;
        isSourceBehind =
                revision().isAfter(catalog.revision())
                        && confirmationsBehind.get() < MAX_CONFIRMATIONS_BEHIND;
        if (!isSourceBehind) {
            current = catalog;
            source.cacheFile().ifPresent(cacheFile -> cacheFile.scheduleWrite(catalog));
            if (previous == null) {
                log.info(
                        "event=dns-catalog-ready revision={} services={}",
                        catalog.revision(),
                        catalog.size());
            }
        }
    }

    private Revision revision() {
        ServiceCatalog catalog = current;
        return catalog == null ? Revision.ZERO : catalog.revision();
    }

    private static Duration nextBackoff(Duration backoff) {
        Duration doubled = backoff.multipliedBy(2);
        return doubled.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : doubled;
    }

    /** The catalog under construction during one watch. Its monitor guards all fields. */
    private final class WatchSession implements WatchListener {
        private final CatalogBuilder builder = new CatalogBuilder(slowStart);
        private Revision revision;
        private @Nullable StoreException closeReason;

        WatchSession(Revision startRevision) {
            this.revision = startRevision;
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            synchronized (this) {
                for (WatchEvent event : events) {
                    if (event.type() == WatchEvent.Type.DELETED) {
                        applyOrSkip(
                                event.object(),
                                () -> builder.remove(event.object().key(), event.revision()));
                    } else {
                        put(event.object());
                    }
                    revision = event.revision();
                }
            }
            changed.release();
        }

        @Override
        public void onClosed(StoreException reason) {
            synchronized (this) {
                closeReason = reason;
            }
            changed.release();
        }

        /**
         * Adds or updates an object. An unreadable object keeps its previous version, so that it
         * cannot empty a zone.
         */
        void put(StoredObject object) {
            applyOrSkip(object, () -> builder.put(object));
        }

        private synchronized void applyOrSkip(StoredObject object, Runnable change) {
            try {
                change.run();
            } catch (RuntimeException e) {
                log.warn(
                        "event=dns-catalog-unreadable object={} detail={}",
                        object.key(),
                        e.getMessage());
            }
        }

        synchronized ServiceCatalog build() {
            return builder.build(revision, clock.instant());
        }

        synchronized Optional<Instant> nextStep() {
            return builder.nextRebuildAt();
        }

        synchronized boolean isClosed() {
            return closeReason != null;
        }

        synchronized void throwIfClosed() {
            if (closeReason != null) {
                throw closeReason;
            }
        }
    }
}
