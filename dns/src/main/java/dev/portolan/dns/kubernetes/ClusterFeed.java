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
 * Applies watch events to a {@link ClusterIndex} and publishes each new version with one volatile write.
 * 
 * <p>The published index stays empty until the initial sync completes, because clients would cache wrong answers from a partial index. Thread-safe.
 */
public final class ClusterFeed implements KubernetesSource.Listener {
    private final InstantSource clock;
    private final CountDownLatch read = new CountDownLatch(1);
    private ClusterIndex latest = ClusterIndex.EMPTY; // guarded by this
    private volatile ClusterIndex index = ClusterIndex.EMPTY;

    /**
 * Creates an updater with an empty index.
 * @param clock the source of the SOA serial, which is the epoch second of the last change, as in CoreDNS
 */
    public ClusterFeed(InstantSource clock) {
        this.clock = clock;
    }

    public ClusterIndex index() {
        return index;
    }

    public boolean isSynced() {
        return read.getCount() == 0;
    }

    /**
 * Waits for the initial sync. Returns false on timeout.
 */
    public boolean awaitSynced(Duration limit) throws InterruptedException {
        return read.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void present(ResourceType type, Document object) {
        Optional<ClusterObject> needed = ObjectReader.read(type, object);
        if (needed.isPresent()) {
            change(before -> before.with(needed.get()));
        } else {
            gone(ObjectReader.key(type, object));
        }
    }

    @Override
    public void gone(ResourceKey key) {
        change(before -> before.without(key));
    }

    @Override
    public synchronized void synced() {
        index = latest.withSerial(clock.instant().getEpochSecond());
        read.countDown();
    }

    private synchronized void change(UnaryOperator<ClusterIndex> how) {
        latest = how.apply(latest);
        if (isSynced()) {
            index = latest.withSerial(clock.instant().getEpochSecond());
        }
    }
}
