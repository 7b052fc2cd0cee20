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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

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

    /** The pause between two checks. */
    private static final Duration TTL = Duration.ofSeconds(10);

    private static final Duration EVICT_AFTER = Duration.ofMinutes(5);

    private record Key(ResourceKey workload, ClusterName member) {}

    private record Result(Optional<CopyDenial> denial, long endNanos) {}

    /** A running or finished check. A reader waits for it until {@code deadlineNanos}. */
    private record Check(
            CompletableFuture<Result> result, Optional<CopyDenial> previous, long deadlineNanos) {}

    private final Executor executor;
    private final Ticker ticker;
    private final Duration maxWait;
    private final Cache<Key, Check> checks;

    CopyDenialCache(Executor executor, Ticker ticker, Duration maxWait) {
        this.executor = executor;
        this.ticker = ticker;
        this.maxWait = maxWait;
        checks = CacheBuilder.newBuilder().ticker(ticker).expireAfterAccess(EVICT_AFTER).build();
    }

    /**
     * Starts the checks that are due, waits for them briefly, and returns the denials by member.
     *
     * @param fresh true to repeat even a recent check, as before a move
     */
    Map<ClusterName, CopyDenial> get(
            ResourceKey workload,
            List<MemberCluster> members,
            boolean fresh,
            Function<MemberCluster, Optional<CopyDenial>> preview)
            throws InterruptedException {
        Map<ClusterName, Check> current = new HashMap<>();
        for (MemberCluster member : members) {
            current.put(
                    member.name(),
                    checks.asMap()
                            .compute(
                                    new Key(workload, member.name()),
                                    (key, last) ->
                                            renew(key, last, fresh, () -> preview.apply(member))));
        }
        Map<ClusterName, CopyDenial> denials = new HashMap<>();
        for (var entry : current.entrySet()) {
            resultOf(entry.getValue()).ifPresent(denial -> denials.put(entry.getKey(), denial));
        }
        return denials;
    }

    private Check renew(
            Key key, @Nullable Check last, boolean fresh, Supplier<Optional<CopyDenial>> preview) {
        if (last != null && !isDue(last, fresh)) {
            return last;
        }
        Optional<CopyDenial> previous =
                last == null ? Optional.empty() : last.result().resultNow().denial();
        CompletableFuture<Result> result =
                CompletableFuture.supplyAsync(preview, executor)
                        .exceptionally(failure -> {
                            LOG.warn(
                                    "event=copy-not-checked object=\"{}\" member={} reason=\"{}\"",
                                    key.workload(),
                                    key.member(),
                                    failure.getMessage());
                            return previous;
                        })
                        .thenApply(denial -> new Result(denial, ticker.read()));
        return new Check(result, previous, ticker.read() + maxWait.toNanos());
    }

    private boolean isDue(Check check, boolean fresh) {
        return check.result().isDone()
                && (fresh
                        || ticker.read() - check.result().resultNow().endNanos() >= TTL.toNanos());
    }

    private Optional<CopyDenial> resultOf(Check check) throws InterruptedException {
        try {
            return check.result()
                    .get(check.deadlineNanos() - ticker.read(), TimeUnit.NANOSECONDS)
                    .denial();
        } catch (TimeoutException e) {
            return check.previous();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a failed check has a result", e);
        }
    }
}
