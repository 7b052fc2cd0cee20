package dev.portolan.control.engines.etcd;

import com.google.common.collect.Comparators;

import dev.portolan.control.store.StateMachineReplica;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchEvent;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The check of a new connection, which brings this node's state up to etcd's. It applies the
 * missing entries if they continue this node's log, and otherwise loads the whole state.
 *
 * <p>If etcd was restored, clients have seen revisions and terms that the log no longer has. The
 * node that notices appends {@link EtcdEntry.Restore}, at which both jump ahead on all nodes. A
 * state without that jump is never installed. Used by one thread at a time.
 */
final class LogSynchronizer {
    private static final Logger LOG = LoggerFactory.getLogger(LogSynchronizer.class);
    private static final int MAX_ATTEMPTS = 8;

    /** A history, and this node's place in it. */
    private record Replica(String history, LogCursor cursor) {}

    private final EtcdNodeOptions options;
    private final EtcdKeys keys;
    private final StateMachineReplica stateMachine;
    private final BiConsumer<EtcdPosition, FederationState> onSegmentEnd;
    private @Nullable EtcdIdentity identity;
    private @Nullable Replica replica;

    /**
     * @param onSegmentEnd receives the state at the last entry of each segment; must not block
     */
    LogSynchronizer(
            EtcdNodeOptions options,
            StateMachineReplica stateMachine,
            BiConsumer<EtcdPosition, FederationState> onSegmentEnd) {
        this.options = options;
        this.keys = options.keys();
        this.stateMachine = stateMachine;
        this.onSegmentEnd = onSegmentEnd;
    }

    EtcdPosition position() {
        return Objects.requireNonNull(replica).cursor().position();
    }

    /**
     * Catches up, and starts the connection's watch on later entries.
     *
     * @throws IllegalStateException if this node must not use the prefix
     */
    void synchronize(EtcdConnection etcd) {
        checkIdentity(etcd);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            EtcdOrigin.Reading origin = EtcdOrigin.check(etcd, keys);
            Optional<Long> revision = catchUp(etcd, origin).or(() -> reload(etcd, origin));
            if (revision.isPresent()) {
                etcd.watch(keys.log(), revision.get());
                return;
            }
        }
        throw EtcdException.unavailable("the log in etcd keeps changing its history");
    }

    /** Applies the entry that follows {@link #position}. */
    void apply(EtcdEntry entry) {
        if (entry.payload() instanceof EtcdEntry.Restore) {
            throw EtcdException.unavailable("another node noticed that etcd was restored");
        }
        LogCursor cursor = Objects.requireNonNull(replica).cursor();
        if (entry.id().segment() != cursor.position().segment()) {
            onSegmentEnd.accept(cursor.position(), stateMachine.state());
        }
        for (byte[] command : cursor.advance(entry)) {
            stateMachine.apply(
                    new LogIndex(cursor.position().index()), cursor.position().term(), command);
        }
    }

    /**
     * Only a starting node sets up a prefix. For a running one, an empty prefix means lost data.
     */
    private void checkIdentity(EtcdConnection etcd) {
        if (identity == null) {
            EtcdIdentity found =
                    EtcdIdentity.readOrCreate(
                            etcd, keys, options.cluster(), options.clock().instant());
            found.requireCluster(options.cluster(), keys);
            options.federationId().ifPresent(id -> EtcdIdentity.requireAuthority(etcd, keys, id));
            identity = found;
        } else if (!EtcdIdentity.read(etcd, keys)
                .orElseThrow(() -> EtcdException.damaged(keys.identity(), "is missing"))
                .equals(identity)) {
            // This node may hold the last copy of the state, and keeps answering DNS from it.
            throw new EtcdException(
                    EtcdException.Kind.UNUSABLE,
                    "the etcd prefix "
                            + keys.prefix()
                            + " was emptied and set up again while this node ran: restore etcd, or"
                            + " restart the node to use the new state",
                    null);
        }
    }

    /**
     * Returns etcd's revision that this node has reached, or empty if it cannot continue its log.
     */
    private Optional<Long> catchUp(EtcdConnection etcd, EtcdOrigin.Reading origin) {
        if (replica == null || !origin.history().equals(Optional.of(replica.history()))) {
            return Optional.empty();
        }
        StoredLog log = new StoredLog(etcd, keys);
        StoredLog.Head head = log.head();
        Optional<List<EtcdEntry>> entries = log.entriesBetween(position(), head);
        entries.ifPresent(missed -> missed.forEach(this::apply));
        return entries.map(_ -> head.readRevision());
    }

    /** Returns etcd's revision that this node has reached, or empty if the history has changed. */
    private Optional<Long> reload(EtcdConnection etcd, EtcdOrigin.Reading origin) {
        LoadedLog loaded = LoadedLog.read(etcd, keys);
        if (origin.history().isEmpty() || !mayInstall(loaded, origin.history().get())) {
            recordRestore(etcd, origin, loaded.cursor().position());
            return Optional.empty();
        }
        if (etcd.get(keys.origin()).first().map(EtcdValue::modRevision).orElse(0L)
                != origin.modRevision()) {
            return Optional.empty();
        }
        stateMachine.install(loaded.state());
        replica = new Replica(origin.history().get(), loaded.cursor());
        LOG.info(
                "event=etcd-state-loaded index={} revision={}",
                position().index(),
                loaded.state().revision());
        return Optional.of(loaded.readRevision());
    }

    /**
     * Returns true if the loaded state gives no new meaning to a revision or term that this node
     * has seen.
     */
    private boolean mayInstall(LoadedLog loaded, String history) {
        if (replica == null) {
            return true;
        }
        FederationState own = stateMachine.state();
        if (loaded.cursor().position().term().compareTo(position().term()) < 0) {
            return false;
        }
        if (!history.equals(replica.history())) {
            return loaded.state().compactedRevision().isAfter(own.revision());
        }
        boolean wasTrimmed = position().segment() < loaded.firstSegment();
        return wasTrimmed && agreesOnLastChange(own, loaded.state());
    }

    /**
     * Compares the watch histories, if they overlap, because the entries that could prove more are
     * trimmed.
     */
    private static boolean agreesOnLastChange(FederationState own, FederationState loaded) {
        if (own.revision().isAfter(loaded.revision())) {
            return false;
        }
        Revision from = Comparators.max(own.compactedRevision(), loaded.compactedRevision());
        List<WatchEvent> seen = own.changesAfter(from).orElseThrow();
        return seen.isEmpty()
                || loaded.changesAfter(from)
                        .orElseThrow()
                        .get(seen.size() - 1)
                        .equals(seen.getLast());
    }

    /** Appends the jump, unless another node has done so since the origin was read. */
    private void recordRestore(EtcdConnection etcd, EtcdOrigin.Reading origin, EtcdPosition end) {
        Instant now = options.clock().instant();
        Duration age = Comparators.max(Duration.ZERO, Duration.between(end.time(), now));
        var entry =
                new EtcdEntry(
                        EntryId.random(end.writableSegment()), now, new EtcdEntry.Restore(age));
        EtcdTransaction newHistory =
                new EtcdTransaction()
                        .ifUnchanged(keys.origin(), origin.modRevision())
                        .put(keys.origin(), EtcdValue.toJson(EtcdOrigin.measure(etcd, keys)));
        if (new StoredLog(etcd, keys).append(end, entry, newHistory).isPresent()) {
            LOG.warn(
                    "event=etcd-restored last_write={} effect=\"later writes are lost; revisions"
                            + " and terms jump ahead\"",
                    end.time());
        }
    }
}
