package dev.portolan.dns.kubernetes;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Applies watch events to a {@link ClusterIndex} and publishes each new version with one volatile
 * write.
 *
 * <p>The published index stays empty until the initial sync completes, because clients would cache
 * wrong answers from a partial index. Thread-safe.
 */
public final class ClusterIndexUpdater implements KubernetesSource.Listener {
    private final InstantSource clock;
    private final CountDownLatch initialSync = new CountDownLatch(1);
    private ClusterIndex latest = ClusterIndex.EMPTY; // guarded by this
    private volatile ClusterIndex index = ClusterIndex.EMPTY;

    /**
     * Creates an updater with an empty index.
     *
     * @param clock the source of the SOA serial, which is the epoch second of the last change, as
     *     in CoreDNS
     */
    public ClusterIndexUpdater(InstantSource clock) {
        this.clock = clock;
    }

    public ClusterIndex index() {
        return index;
    }

    public boolean isSynced() {
        return initialSync.getCount() == 0;
    }

    /** Waits for the initial sync. Returns false on timeout. */
    public boolean awaitSynced(Duration timeout) throws InterruptedException {
        return initialSync.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void onUpsert(ResourceType type, Document object) {
        Optional<IndexedObject> parsed = IndexedObjectParser.parse(type, object);
        if (parsed.isPresent()) {
            update(previous -> previous.with(parsed.get()));
        } else {
            onDelete(IndexedObjectParser.key(type, object));
        }
    }

    @Override
    public void onDelete(ResourceKey key) {
        update(previous -> previous.without(key));
    }

    @Override
    public synchronized void onSynced() {
        index = latest.withSerial(clock.instant().getEpochSecond());
        initialSync.countDown();
    }

    private synchronized void update(UnaryOperator<ClusterIndex> change) {
        latest = change.apply(latest);
        if (isSynced()) {
            index = latest.withSerial(clock.instant().getEpochSecond());
        }
    }
}
