package dev.portolan.control.engines.etcd;

import static dev.portolan.control.engines.etcd.EtcdTransaction.bytes;

import com.google.common.collect.Comparators;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A jetcd client for one etcd member. Calls block with a timeout, reads are linearizable, and
 * nothing is sent twice. The first call without an answer ends the connection for all its users:
 * whatever answers next may be a restored etcd, and must be checked again. Thread-safe.
 *
 * <p>Reads are plain range requests at the newest revision. They work under any compaction, and,
 * unlike read-only transactions in etcd 3.4, also when the quota is used up.
 */
final class EtcdConnection implements AutoCloseable {
    /** Above this backlog, a watch ends, and its reader catches up from the stored log. */
    private static final long MAX_WATCH_BACKLOG_BYTES = 32L << 20;

    private static final int WATCH_EVENT_OVERHEAD_BYTES = 256;
    private static final Duration MIN_WRITE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RANGE_TIMEOUT = Duration.ofSeconds(30);

    /**
     * After it has reported a failed watch, jetcd schedules a retry, and logs a stack trace if it
     * is closed by then.
     */
    private static final Duration CLOSE_DELAY = Duration.ofMillis(200);

    private static final ExecutorService CALLBACKS = Executors.newVirtualThreadPerTaskExecutor();

    /** The keys that a request returned, with etcd's revision and IDs at that time. */
    record Result(List<EtcdValue> values, long revision, long clusterId, long memberId) {
        Result(List<KeyValue> values, Response.Header header) {
            this(
                    values.stream().map(EtcdValue::new).toList(),
                    header.getRevision(),
                    header.getClusterId(),
                    header.getMemberId());
        }

        Optional<EtcdValue> first() {
            return values.stream().findFirst();
        }
    }

    /** A watched write. {@code previous} is also empty if etcd has compacted that version. */
    record Change(EtcdValue current, Optional<EtcdValue> previous) {}

    /** The commit index of etcd's own Raft log, as one member knows it. */
    record RaftStatus(long memberId, long raftIndex) {}

    private final URI endpoint;
    private final Duration timeout;
    private final Client client;

    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable EtcdException> failure = new AtomicReference<>();
    private final BlockingQueue<List<WatchEvent>> watchBacklog = new LinkedBlockingQueue<>();
    private final AtomicLong watchBacklogBytes = new AtomicLong();

    /**
     * Creates a client, which connects at its first call.
     *
     * @param timeout the time allowed for a small read
     */
    EtcdConnection(EtcdOptions options, URI endpoint, Duration timeout) {
        this.endpoint = endpoint;
        this.timeout = timeout;
        ClientBuilder builder =
                Client.builder()
                        .endpoints(endpoint)
                        .executorService(CALLBACKS)
                        .waitForReady(false)
                        .retryMaxAttempts(0)
                        .connectTimeout(timeout)
                        .maxInboundMessageSize(Integer.MAX_VALUE);
        if (endpoint.getScheme().equals("https")) {
            builder.sslContext(EtcdTls.load(options.tls()));
        }
        this.client = builder.build();
    }

    URI endpoint() {
        return endpoint;
    }

    /** Reads a key with a small value. */
    Result get(String key) {
        return get(key, GetOption.DEFAULT, timeout);
    }

    /**
     * Reads a key as {@link #get}, but allows for the time that a new connection or a large value
     * takes.
     */
    Result getPatiently(String key) {
        return get(key, GetOption.DEFAULT, writeTimeout());
    }

    boolean contains(String key) {
        return get(key, GetOption.builder().withKeysOnly(true).build(), timeout)
                .first()
                .isPresent();
    }

    /** Reads a few small keys with a common prefix. */
    List<EtcdValue> listSmall(String prefix) {
        return get(prefix, GetOption.builder().isPrefix(true).build(), timeout).values();
    }

    /** Reads up to a few megabytes under a common prefix. */
    List<EtcdValue> list(String prefix) {
        return get(prefix, GetOption.builder().isPrefix(true).build(), RANGE_TIMEOUT).values();
    }

    /** Returns the first key in {@code [from, to)}. As in etcd, a NUL stands for no bound. */
    Optional<String> firstKey(String from, String to) {
        GetOption range =
                GetOption.builder().withRange(bytes(to)).withKeysOnly(true).withLimit(1).build();
        return get(from, range, RANGE_TIMEOUT).first().map(EtcdValue::key);
    }

    /** Returns the keys that the transaction read, or empty if a condition failed. */
    Optional<Result> commit(EtcdTransaction transaction) {
        TxnResponse response = call(() -> transaction.sendTo(client.getKVClient()), writeTimeout());
        List<KeyValue> read =
                response.getGetResponses().stream().flatMap(get -> get.getKvs().stream()).toList();
        return response.isSucceeded()
                ? Optional.of(new Result(read, response.getHeader()))
                : Optional.empty();
    }

    /** Discards the versions before a revision, of all keys in etcd. */
    void compact(long revision) {
        Predicate<Throwable> isAlreadyCompacted =
                error -> Status.fromThrowable(error).getCode() == Status.Code.OUT_OF_RANGE;
        call(
                () -> tolerate(client.getKVClient().compact(revision), isAlreadyCompacted),
                RANGE_TIMEOUT);
    }

    long grantLease(Duration timeToLive) {
        return call(() -> client.getLeaseClient().grant(timeToLive.toSeconds()), writeTimeout())
                .getID();
    }

    /** Renews a lease, and returns false if it has expired. */
    boolean renewLease(long lease) {
        return callOnLease(() -> client.getLeaseClient().keepAliveOnce(lease));
    }

    /** Ends a lease and deletes its keys, unless it has expired. */
    void revokeLease(long lease) {
        var _ = callOnLease(() -> client.getLeaseClient().revoke(lease));
    }

    /** Returns empty if etcd does not reveal its Raft log to this client. */
    Optional<RaftStatus> raftStatus() {
        try {
            StatusResponse status =
                    call(
                            () -> client.getMaintenanceClient().statusMember(endpoint.toString()),
                            writeTimeout());
            return Optional.of(
                            new RaftStatus(status.getHeader().getMemberId(), status.getRaftIndex()))
                    .filter(raft -> raft.raftIndex() > 0);
        } catch (EtcdException e) {
            if (e.kind() == EtcdException.Kind.DENIED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Starts this connection's only watch, on the writes under a prefix after a revision. */
    void watch(String prefix, long afterRevision) {
        WatchOption option =
                WatchOption.builder()
                        .isPrefix(true)
                        .withRevision(afterRevision + 1)
                        .withPrevKV(true)
                        .withNoDelete(true)
                        .build();
        String ended = "etcd at " + endpoint + " ended the watch";
        Watch.Listener listener =
                Watch.listener(
                        response -> enqueue(response.getEvents()),
                        error -> fail(EtcdException.of(endpoint, error)),
                        () -> fail(EtcdException.unavailable(ended)));
        Supplier<Watch.Watcher> start =
                () -> client.getWatchClient().watch(bytes(prefix), option, listener);
        var _ = call(() -> CompletableFuture.completedFuture(start.get()), timeout);
    }

    /** Returns the next watched writes, in whole transactions, or none if the wait ends first. */
    List<Change> nextChanges(Duration wait) throws InterruptedException {
        List<WatchEvent> events =
                Objects.requireNonNullElse(
                        watchBacklog.poll(wait.toNanos(), TimeUnit.NANOSECONDS), List.of());
        requireOpen();
        watchBacklogBytes.addAndGet(-sizeOf(events));
        return events.stream()
                .map(event ->
                        new Change(
                                new EtcdValue(event.getKeyValue()),
                                Optional.of(new EtcdValue(event.getPrevKV()))
                                        .filter(previous -> previous.version() > 0)))
                .toList();
    }

    /** Ends this connection for all its users, and returns the cause for throwing. */
    EtcdException fail(EtcdException cause) {
        if (failure.compareAndSet(null, cause)) {
            cancellations.forEach(Runnable::run);
            watchBacklog.add(List.of());
        }
        return cause;
    }

    /** Throws the failure that ended this connection, if any. */
    void requireOpen() {
        EtcdException cause = failure.get();
        if (cause != null) {
            throw new EtcdException(cause.kind(), cause.reason(), cause);
        }
    }

    boolean isOpen() {
        return failure.get() == null;
    }

    @Override
    public void close() {
        fail(EtcdException.unavailable("the connection to etcd at " + endpoint + " is closed"));
        CompletableFuture.delayedExecutor(CLOSE_DELAY.toMillis(), TimeUnit.MILLISECONDS, CALLBACKS)
                .execute(client::close);
    }

    private void enqueue(List<WatchEvent> events) {
        if (watchBacklogBytes.addAndGet(sizeOf(events)) > MAX_WATCH_BACKLOG_BYTES) {
            fail(EtcdException.unavailable("this node has fallen behind its watch on etcd"));
        } else if (isOpen()) {
            watchBacklog.add(events);
        }
    }

    private static long sizeOf(List<WatchEvent> events) {
        return events.stream()
                .mapToLong(
                        event -> WATCH_EVENT_OVERHEAD_BYTES + event.getKeyValue().getValue().size())
                .sum();
    }

    private Result get(String key, GetOption option, Duration limit) {
        GetResponse response = call(() -> client.getKVClient().get(bytes(key), option), limit);
        return new Result(response.getKvs(), response.getHeader());
    }

    /** Returns false if etcd does not have the lease. */
    private boolean callOnLease(Supplier<CompletableFuture<?>> send) {
        Predicate<Throwable> isUnknownLease =
                error -> String.valueOf(error.getMessage()).contains("lease not found");
        return call(() -> tolerate(send.get(), isUnknownLease), timeout);
    }

    /** Completes with true after a success, and with false after an expected failure. */
    private static CompletableFuture<Boolean> tolerate(
            CompletableFuture<?> request, Predicate<Throwable> isExpected) {
        return request.thenApply(_ -> true)
                .exceptionallyCompose(error ->
                        isExpected.test(error)
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(error));
    }

    private Duration writeTimeout() {
        return Comparators.max(timeout, MIN_WRITE_TIMEOUT);
    }

    private <T> T call(Supplier<CompletableFuture<T>> send, Duration limit) {
        requireOpen();
        CompletableFuture<T> request;
        try {
            request = send.get();
        } catch (RuntimeException e) {
            throw fail(EtcdException.of(endpoint, e));
        }
        Runnable cancel = () -> request.cancel(false);
        cancellations.add(cancel);
        try {
            requireOpen();
            return request.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException e) {
            requireOpen();
            EtcdException cause = EtcdException.of(endpoint, e);
            boolean isAnswer =
                    cause.kind() == EtcdException.Kind.NO_SPACE
                            || cause.kind() == EtcdException.Kind.DENIED;
            throw isAnswer ? cause : fail(cause);
        } catch (TimeoutException e) {
            throw fail(
                    EtcdException.unavailable(
                            "etcd at %s did not answer within %d s; it may have no quorum"
                                    .formatted(endpoint, limit.toSeconds())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw EtcdException.unavailable("interrupted while waiting for etcd");
        } finally {
            cancellations.remove(cancel);
        }
    }
}
