package dev.portolan.replication.agent;

import static com.google.common.collect.Comparators.min;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.SnapshotMethod;
import dev.portolan.model.volume.SnapshotReport;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;
import dev.portolan.replication.linux.Inode;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;

/**
 * Takes a primary's periodic snapshots through the member's storage, and decides when the {@link
 * GroupSnapshotter} must freeze instead.
 *
 * <p>A round takes up to minutes, so {@link #run} has its own thread. It holds the lock of the
 * {@link GroupAgent} only for the pause and the commit, and ends a pause as soon as the member is
 * no longer the primary. Its state is in memory: after a crash, the leftovers are deleted.
 */
final class StorageSnapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(StorageSnapshotter.class);

    /** The shortest interval at which the method Auto provisions a volume for each snapshot. */
    private static final Duration MIN_AUTO_INTERVAL = Duration.ofMinutes(1);

    /** The default liveness probe restarts a container that is frozen for 20 to 30 s. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    private static final Duration PAUSE_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration MAX_WAIT = Duration.ofMinutes(30);
    private static final Duration MAX_BACKOFF = Duration.ofDays(1);
    private static final Duration CLEANUP_RETRY = Duration.ofSeconds(30);

    /** A snapshot that is due, and the generation that it becomes. */
    private record Request(VolumeGroup group, GenerationId id, long startNanos) {
        Duration interval() {
            return Duration.ofSeconds(group.spec().intervalSeconds());
        }
    }

    /** The outcome of the last request. The agent freezes until {@code retryNanos}. */
    private record Outcome(
            VolumeGroup.Spec spec, SnapshotReport report, int failures, long retryNanos) {
        boolean appliesTo(VolumeGroup.Spec current) {
            return spec.epoch().equals(current.epoch())
                    && spec.intervalSeconds() == current.intervalSeconds()
                    && spec.mover().snapshotMethod() == current.mover().snapshotMethod();
        }
    }

    private final AgentPorts ports;
    private final Duration pollInterval;
    private final GroupPods pods;
    private final GroupSnapshotter snapshotter;
    private final GenerationStore store;
    private final Lock agentLock;
    private final Predicate<Epoch> isServing;

    /** Set under the agent's lock, and cleared by {@link #run}. */
    private volatile Optional<Request> pending = Optional.empty();

    private volatile Optional<Outcome> outcome = Optional.empty();

    // Both belong to the thread of run(). An earlier agent may have left objects behind.
    private boolean mayHaveLeftovers = true;
    private long cleanupNanos;

    /**
     * @param isServing tests without blocking whether this node is, and is to stay, the writable
     *     primary in an epoch
     */
    StorageSnapshotter(
            GroupEnvironment environment,
            GroupPods pods,
            GroupSnapshotter snapshotter,
            GenerationStore store,
            Lock agentLock,
            Predicate<Epoch> isServing) {
        ports = environment.ports();
        pollInterval = environment.options().pollInterval();
        this.pods = pods;
        this.snapshotter = snapshotter;
        this.store = store;
        this.agentLock = agentLock;
        this.isServing = isServing;
        cleanupNanos = nanos();
    }

    /**
     * Takes on a snapshot that is due, or returns false if the caller must take it. Needs the
     * agent's lock, and does not block.
     */
    boolean accept(VolumeGroup group) {
        VolumeGroup.Spec spec = group.spec();
        if (ports.node().snapshots().isEmpty() || refusalByPolicy(spec).isPresent()) {
            return false;
        }
        if (pending.isEmpty()) {
            if (outcomeFor(spec).filter(last -> nanos() - last.retryNanos() < 0).isPresent()) {
                return false;
            }
            pending =
                    Optional.of(
                            new Request(group, snapshotter.nextId(group, spec.epoch()), nanos()));
        }
        return true;
    }

    private static Optional<String> refusalByPolicy(VolumeGroup.Spec spec) {
        return switch (spec.mover().snapshotMethod()) {
            case CSI -> Optional.empty();
            case Freeze -> Optional.of("the policy's snapshotMethod is Freeze");
            case Auto ->
                    spec.intervalSeconds() < MIN_AUTO_INTERVAL.toSeconds()
                            ? Optional.of("the interval between snapshots is less than a minute")
                            : Optional.empty();
        };
    }

    /** Returns the status of a primary; empty until the method is known. */
    Optional<SnapshotReport> report(VolumeGroup group) {
        VolumeGroup.Spec spec = group.spec();
        return refusalByPolicy(spec)
                .filter(_ -> ports.node().snapshots().isPresent())
                .filter(_ -> spec.mover().externalStorage().isEmpty())
                .map(reason -> new SnapshotReport(SnapshotReport.Source.Freeze, false, reason))
                .or(() -> outcomeFor(spec).map(Outcome::report));
    }

    private Optional<Outcome> outcomeFor(VolumeGroup.Spec spec) {
        return outcome.filter(last -> last.appliesTo(spec));
    }

    /** Serves the pending request, if there is one, and deletes temporary objects. */
    void run(StorageSnapshots storage, GroupClaims group) {
        Optional<Request> request = pending;
        if (request.isPresent()) {
            try {
                serve(storage, request.get());
            } catch (RuntimeException e) {
                if (isWanted(request.get())) {
                    recordFailure(request.get(), String.valueOf(e.getMessage()));
                }
                if (!(e instanceof ReplicationException)) {
                    throw e;
                }
            } finally {
                pending = Optional.empty();
            }
        }
        if (mayHaveLeftovers && nanos() - cleanupNanos >= 0) {
            cleanupNanos = nanos() + CLEANUP_RETRY.toNanos();
            storage.cleanUp(group);
            mayHaveLeftovers = false;
        }
    }

    private void serve(StorageSnapshots storage, Request request) {
        VolumeGroup.Spec spec = request.group().spec();
        switch (offer(storage, request)) {
            case StorageSnapshots.Unavailable(String reason) -> recordUnavailable(request, reason);
            case StorageSnapshots.Round round -> {
                mayHaveLeftovers = true;
                cleanupNanos = nanos();
                take(storage, round, request);
                Duration took = Duration.ofNanos(nanos() - request.startNanos());
                if (took.compareTo(request.interval()) > 0) {
                    fallBack(
                            request,
                            "a CSI snapshot took %d s to store, but one is due every %d s"
                                    .formatted(took.toSeconds(), spec.intervalSeconds()));
                } else {
                    record(
                            request,
                            new SnapshotReport(round.source(), false, ""),
                            0,
                            Duration.ZERO);
                }
            }
        }
    }

    /** An outage of the API server is no failure of CSI, which the member may not even have. */
    private static StorageSnapshots.Offer offer(StorageSnapshots storage, Request request) {
        try {
            return storage.offer(GroupClaims.of(request.group()));
        } catch (ReplicationException e) {
            return new StorageSnapshots.Unavailable(String.valueOf(e.getMessage()));
        }
    }

    private void take(StorageSnapshots storage, StorageSnapshots.Round round, Request request) {
        // The RPO is three intervals: one until the snapshot is due, one for this wait, and one to
        // take and send the fallback.
        var deadline = deadline(min(request.interval(), MAX_WAIT), pollInterval, request);
        deadline.await(() ->
                storage.cleanUp(GroupClaims.of(request.group())).stream()
                        .findFirst()
                        .map(object -> "the deletion of " + object));
        round.prepare(deadline);
        WritePause cut = cut(round, request);
        Map<String, Path> volumes = round.mount(deadline);
        try (StagedGeneration staged = store.stageSnapshot(request.id(), volumes, cut)) {
            round.confirm();
            staged.sync();
            agentLock.lock();
            try {
                requireWanted(request);
                snapshotter.commit(staged);
            } finally {
                agentLock.unlock();
            }
        }
    }

    /** Pauses the application until the storage has cut the snapshot, and returns that pause. */
    private WritePause cut(StorageSnapshots.Round round, Request request) {
        Collection<Path> volumes = snapshotter.checkedDirectories(request.group());
        // The storage does not see the page cache. The first flush keeps the second one short.
        flush(volumes);
        agentLock.lock();
        try {
            requireWanted(request);
            try (WritePause.Paused paused = pods.pause()) {
                var deadline =
                        deadline(min(request.interval(), MAX_PAUSE), PAUSE_POLL_INTERVAL, request);
                flush(volumes);
                round.cut(deadline);
                return new WritePause.Copied(paused.since(), paused.applicationConsistent());
            }
        } finally {
            agentLock.unlock();
        }
    }

    private static void flush(Collection<Path> volumes) {
        for (Path volume : volumes) {
            try (Inode root = Inode.ofTrusted(volume)) {
                root.syncVolume();
            } catch (IOException e) {
                throw new ReplicationException("cannot flush a volume", e);
            }
        }
    }

    private PollingDeadline deadline(Duration limit, Duration interval, Request request) {
        return new PollingDeadline(ports.clock(), limit, interval, () -> isWanted(request));
    }

    /** Returns false once the role has ended, or another snapshot has taken the number. */
    private boolean isWanted(Request request) {
        return isServing.test(request.id().epoch())
                && snapshotter.nextId(request.group(), request.id().epoch()).compareTo(request.id())
                        <= 0;
    }

    private void requireWanted(Request request) {
        if (!isWanted(request)) {
            throw new ReplicationException("snapshot " + request.id() + " is no longer needed");
        }
    }

    /**
     * A pod that stops during a round, as each does when protection begins, is no failure of the
     * storage.
     */
    private void recordFailure(Request request, String reason) {
        if (pods.areMounted()) {
            fallBack(request, reason);
        } else {
            recordUnavailable(request, reason);
        }
    }

    /** Freezes for one interval. */
    private void recordUnavailable(Request request, String reason) {
        boolean expected = request.group().spec().mover().snapshotMethod() == SnapshotMethod.CSI;
        record(
                request,
                new SnapshotReport(SnapshotReport.Source.Freeze, expected, reason),
                0,
                request.interval());
    }

    /** Freezes for four intervals, and twice as long after each further failure. */
    private void fallBack(Request request, String reason) {
        int failures = outcomeFor(request.group().spec()).map(Outcome::failures).orElse(0);
        Duration backoff =
                min(request.interval().multipliedBy(4L << Math.min(failures, 16)), MAX_BACKOFF);
        LOG.warn(
                "event=csi-snapshot-fallback group={} retrySeconds={} reason=\"{}\"",
                request.group().spec().group(),
                backoff.toSeconds(),
                reason);
        record(
                request,
                new SnapshotReport(SnapshotReport.Source.Freeze, true, reason),
                failures + 1,
                backoff);
    }

    private void record(Request request, SnapshotReport report, int failures, Duration retryAfter) {
        outcome =
                Optional.of(
                        new Outcome(
                                request.group().spec(),
                                report,
                                failures,
                                nanos() + retryAfter.toNanos()));
    }

    private long nanos() {
        return ports.clock().nanos().getAsLong();
    }
}
