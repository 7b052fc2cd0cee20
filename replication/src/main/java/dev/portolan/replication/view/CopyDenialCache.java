package dev.portolan.replication.view;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ResourceKey;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The last known {@link CopyDenial} of each protected workload in each member that could take it
 * over.
 *
 * <p>A primary's lease may depend on the reader's vote, and admission may wait for a webhook. So
 * checks run in the background, one at a time for a workload and a member, and the previous result
 * stands in meanwhile. Thread-safe.
 */
final class CopyDenialCache {
    private static final Logger LOG = LoggerFactory.getLogger(CopyDenialCache.class);

    /**
     * The time for which a result is used. It starts at the first read, so that even a slow reader
     * sees each result.
     */
    private static final Duration TTL = Duration.ofSeconds(10);

    private static final Duration TTL_BEFORE_MOVE = Duration.ofSeconds(2);
    private static final Duration EVICT_AFTER = Duration.ofMinutes(5);

    private record Key(ResourceKey workload, ClusterName member) {}

    private final Executor executor;
    private final Ticker ticker;
    private final Duration maxWait;
    private final Cache<Key, Slot> slots;

    CopyDenialCache(Executor executor, Ticker ticker, Duration maxWait) {
        this.executor = executor;
        this.ticker = ticker;
        this.maxWait = maxWait;
        slots = CacheBuilder.newBuilder().ticker(ticker).expireAfterAccess(EVICT_AFTER).build();
    }

    /**
     * Starts the checks that are due, and waits for them briefly.
     *
     * @param fresh true to accept only a very recent result, as before a move
     */
    Map<ClusterName, CopyCheck> get(
            ResourceKey workload,
            List<MemberCluster> members,
            boolean fresh,
            Function<MemberCluster, Optional<CopyDenial>> preview)
            throws InterruptedException {
        List<Slot> current = new ArrayList<>();
        for (MemberCluster member : members) {
            Slot slot = slots.asMap().computeIfAbsent(new Key(workload, member.name()), Slot::new);
            slot.startIfOlderThan(fresh ? TTL_BEFORE_MOVE : TTL, () -> preview.apply(member));
            current.add(slot);
        }
        Map<ClusterName, CopyCheck> checks = new HashMap<>();
        for (Slot slot : current) {
            checks.put(slot.key.member(), slot.read());
        }
        return checks;
    }

    /** The checks of one workload in one member. Its own lock guards its fields. */
    private final class Slot {
        private final Key key;
        private Optional<CopyDenial> denial = Optional.empty();
        private @Nullable FutureTask<Optional<CopyDenial>> running;

        /** The start of the running check, or else the first read of the last result. */
        private long sinceNanos = ticker.read() - TTL.toNanos();

        Slot(Key key) {
            this.key = key;
        }

        synchronized void startIfOlderThan(Duration ttl, Callable<Optional<CopyDenial>> check) {
            if (running == null && ticker.read() - sinceNanos >= ttl.toNanos()) {
                running = new FutureTask<>(check);
                sinceNanos = ticker.read();
                executor.execute(running);
            }
        }

        synchronized CopyCheck read() throws InterruptedException {
            if (running != null) {
                try {
                    denial =
                            running.get(
                                    sinceNanos + maxWait.toNanos() - ticker.read(),
                                    TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    return new CopyCheck(denial, true);
                } catch (ExecutionException e) {
                    LOG.warn(
                            "event=copy-not-checked object=\"{}\" member={} reason=\"{}\"",
                            key.workload(),
                            key.member(),
                            e.getMessage());
                }
                running = null;
                sinceNanos = ticker.read();
            }
            return new CopyCheck(denial, false);
        }
    }
}
