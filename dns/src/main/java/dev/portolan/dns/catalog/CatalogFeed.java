package dev.portolan.dns.catalog;

import dev.portolan.discovery.CatalogBuilder;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.discovery.SlowStart;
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
import java.util.concurrent.locks.ReentrantLock;

/**
 * A list-and-watch cache of the service catalog, like a Kubernetes informer.
 * 
 * <p>Changes are published within {@link #DEBOUNCE}, and so is each step of a member cluster's slow start. When the watch ends, the informer lists again and serves the last catalog in the meantime. An older revision never replaces a newer one.
 * 
 * <p>Three threads are involved: the store's watch thread applies events, one virtual thread publishes, and another checks every second that the state is still up to date.
 */
public final class CatalogFeed implements CatalogSource, AutoCloseable {
    /**
 * The window in which changes are batched into one new catalog.
 */
    static final Duration DEBOUNCE = Duration.ofMillis(10);

    private static final Logger log = LoggerFactory.getLogger(CatalogFeed.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration LAST_RETRY = Duration.ofSeconds(5);
    private static final Duration BETWEEN_CONFIRMATIONS = Duration.ofSeconds(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    private final CatalogObjects source;
    private final SlowStart slowStart;
    private final InstantSource clock;
    private final Semaphore changed = new Semaphore(0);

    /**
 * Released after each full list, so that the confirmation thread runs immediately.
 */
    private final Semaphore isRead = new Semaphore(0);

    private final Thread thread;
    private final FutureTask<?> kept = new FutureTask<>(this::readKept, null);
    private volatile @Nullable ServiceCatalog current;
    private final Thread confirming;
    private volatile boolean closed;
    private volatile boolean stale;

    /**
 * The {@link System#nanoTime} at which the catalog was last confirmed to be up to date.
 */
    private volatile long confirmed = System.nanoTime();

    private CatalogFeed(CatalogObjects source, SlowStart slowStart, InstantSource clock) {
        this.source = source;
        this.slowStart = slowStart;
        this.clock = clock;
        this.confirming =
                Thread.ofVirtual().name("dns-catalog-confirm").unstarted(this::keepConfirming);
        this.thread = Thread.ofVirtual().name("dns-catalog-feed").unstarted(this::run);
    }

    /**
 * Starts watching a store in the background, with slow start disabled.
 */
    public static CatalogFeed start(ResourceStore store) {
        return start(CatalogObjects.in(store), SlowStart.NONE, () -> Instant.EPOCH);
    }

    /**
 * Starts watching a source in the background. If the source has a cache file, {@link #current()} blocks until that file is loaded.
 */
    public static CatalogFeed start(
            CatalogObjects source, SlowStart slowStart, InstantSource clock) {
        var feed = new CatalogFeed(source, slowStart, clock);
        if (source.kept().isPresent()) {
            Thread.ofPlatform().name("dns-catalog-kept").start(feed.kept);
        } else {
            feed.kept.run();
        }
        feed.thread.start();
        feed.confirming.start();
        return feed;
    }

    private void readKept() {
        Optional<ServiceCatalog> read = source.kept().flatMap(KeptCatalog::read);
        if (read.isPresent()) {
            Duration age = source.kept().get().age(clock.instant());
            confirmed = System.nanoTime() - age.toNanos();
            stale = true; // until the first confirmation
            current = read.get();
            log.info("event=dns.catalog.from-disk revision={} age={}", revision(), age);
        }
    }

    @Override
    public Optional<ServiceCatalog> current() {
        if (current == null) {
            awaitKept();
        }
        return Optional.ofNullable(current);
    }

    private void awaitKept() {
        try {
            kept.get();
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
        return stale ? Duration.ofNanos(System.nanoTime() - confirmed) : Duration.ZERO;
    }

    @Override
    public void close() {
        closed = true;
        confirming.interrupt();
        thread.interrupt();
        try {
            thread.join(CLOSE_WAIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void keepConfirming() {
        try {
            while (!closed) {
                var _ = isRead.tryAcquire(BETWEEN_CONFIRMATIONS.toMillis(), TimeUnit.MILLISECONDS);
                if (current != null) {
                    confirm();
                }
            }
        } catch (InterruptedException e) {
            log.debug("event=dns.catalog.confirmations-ended");
        }
    }

    private void confirm() {
        boolean newest = source.isConfirmed();
        if (closed) {
            return;
        }
        if (newest) {
            confirmed = System.nanoTime();
            source.kept().ifPresent(kept -> kept.confirm(clock.instant()));
        }
        if (!newest && !stale) {
            log.warn("event=dns.catalog.stale revision={}", revision());
        } else if (newest && stale) {
            log.info("event=dns.catalog.confirmed revision={}", revision());
        }
        stale = !newest;
    }

    private void run() {
        awaitKept();
        Duration retry = FIRST_RETRY;
        boolean awaited = false;
        while (!closed) {
            Revision before = revision();
            try {
                follow();
            } catch (StoreException e) {
                if (current == null && e.reason() == StoreException.Reason.UNAVAILABLE) {
                    // A new node receives its state shortly, so poll without growing the backoff.
                    if (!awaited) {
                        log.info("event=dns.catalog.awaited detail=\"{}\"", e.getMessage());
                    }
                    awaited = true;
                    retry = Duration.ZERO;
                } else {
                    log.warn(
                            "event=dns.catalog.interrupted reason={} detail=\"{}\"",
                            e.reason(),
                            e.getMessage());
                }
            } catch (RuntimeException e) {
                log.error("event=dns.catalog.failed revision={}", revision(), e);
            } catch (InterruptedException e) {
                return;
            }
            retry = revision().isAfter(before) || retry.isZero() ? FIRST_RETRY : longer(retry);
            try {
                Thread.sleep(retry);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Lists and watches until the watch ends. */
    private void follow() throws InterruptedException {
        CatalogObjects.State start = source.read();
        var fold = new Fold(start.revision());
        start.objects().forEach(fold::put);
        if (revision().isAfter(start.revision())) {
            log.warn(
                    "event=dns.catalog.older revision={} known={} detail=\"keeping the current catalog until the source catches up\"",
                    start.revision(),
                    revision());
        }
        publish(fold.build());
        isRead.release();
        changed.drainPermits();
        try (ResourceStore.Subscription watch = source.watch(fold)) {
            while (!closed && !fold.isOver()) {
                awaitChange(fold.nextStep());
                changed.drainPermits();
                publish(fold.build());
                Thread.sleep(DEBOUNCE);
            }
        }
        fold.rethrow();
    }

    private void awaitChange(Optional<Instant> nextStep) throws InterruptedException {
        if (nextStep.isEmpty()) {
            changed.acquire();
            return;
        }
        long millis = Math.max(0, Duration.between(clock.instant(), nextStep.get()).toMillis() + 1);
        if (!changed.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
            log.debug("event=dns.catalog.step at={}", nextStep.get());
        }
    }

    private void publish(ServiceCatalog catalog) {
        ServiceCatalog before = current;
        if (before == null || !before.revision().isAfter(catalog.revision())) {
            current = catalog;
            source.kept().ifPresent(kept -> kept.keep(catalog));
            if (before == null) {
                log.info(
                        "event=dns.catalog.ready revision={} services={}",
                        catalog.revision(),
                        catalog.size());
            }
        }
    }

    private Revision revision() {
        ServiceCatalog catalog = current;
        return catalog == null ? Revision.ZERO : catalog.revision();
    }

    private static Duration longer(Duration retry) {
        Duration twice = retry.multipliedBy(2);
        return twice.compareTo(LAST_RETRY) > 0 ? LAST_RETRY : twice;
    }

    /**
 * The catalog under construction during one watch. The lock guards all fields.
 */
    private final class Fold implements WatchListener {
        private final ReentrantLock lock = new ReentrantLock();
        private final CatalogBuilder builder = new CatalogBuilder(slowStart);
        private Revision revision;
        private @Nullable StoreException end;

        Fold(Revision start) {
            this.revision = start;
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            lock.lock();
            try {
                for (WatchEvent event : events) {
                    if (event.type() == WatchEvent.Type.DELETED) {
                        take(
                                event.object(),
                                () -> builder.remove(event.object().key(), event.revision()));
                    } else {
                        put(event.object());
                    }
                    revision = event.revision();
                }
            } finally {
                lock.unlock();
            }
            changed.release();
        }

        @Override
        public void onClosed(StoreException reason) {
            lock.lock();
            try {
                end = reason;
            } finally {
                lock.unlock();
            }
            changed.release();
        }

        /**
 * Adds or updates an object. An unreadable object keeps its previous version, so that it cannot empty a zone.
 */
        void put(StoredObject object) {
            take(object, () -> builder.put(object));
        }

        private void take(StoredObject object, Runnable change) {
            lock.lock();
            try {
                change.run();
            } catch (RuntimeException e) {
                log.warn(
                        "event=dns.catalog.unreadable object={} detail={}",
                        object.key(),
                        e.getMessage());
            } finally {
                lock.unlock();
            }
        }

        ServiceCatalog build() {
            lock.lock();
            try {
                return builder.build(revision, clock.instant());
            } finally {
                lock.unlock();
            }
        }

        Optional<Instant> nextStep() {
            lock.lock();
            try {
                return builder.nextStep();
            } finally {
                lock.unlock();
            }
        }

        boolean isOver() {
            lock.lock();
            try {
                return end != null;
            } finally {
                lock.unlock();
            }
        }

        void rethrow() {
            lock.lock();
            try {
                if (end != null) {
                    throw end;
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
