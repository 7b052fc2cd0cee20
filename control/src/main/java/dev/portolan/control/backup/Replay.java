package dev.portolan.control.backup;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.state.Applied;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.CommandCodec;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Result;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Replays the log of a stopped node and infers a lower bound for its commit index, which one node's files do not record.
 * 
 * <p>Clients see only committed revisions. A successful write with a revision precondition therefore shows that the log was committed up to the entry that produced that revision. Not thread-safe.
 */
public final class Replay {
    /**
 * The log index of each revision that is not yet known to be committed.
 */
    private final TreeMap<Revision, LogIndex> changes = new TreeMap<>();

    private FederationState state;
    private LogIndex index;
    private LogIndex confirmed;

    /**
 * @param index the last entry included in {@code state}, which is committed because the state comes from a snapshot
 */
    public Replay(FederationState state, LogIndex index) {
        this.state = state;
        this.index = index;
        this.confirmed = index;
    }

    /**
 * Applies the next command, unless the snapshot already includes it.
 * @throws dev.portolan.control.state.FormatException if a newer version wrote the command
 */
    public void apply(LogIndex entry, Term term, byte[] encoded) {
        if (entry.compareTo(index) <= 0) {
            return;
        }
        var request = CommandCodec.decode(encoded);
        Applied applied = state.apply(term, request);
        state = applied.next();
        index = entry;
        applied.events().forEach(event -> changes.put(event.revision(), entry));
        if (hasSucceeded(applied.result())) {
            seen(request.command()).forEach(this::confirm);
        }
    }

    private void confirm(Revision seen) {
        LogIndex change = changes.get(seen);
        if (change != null) {
            confirmed = change;
            changes.headMap(seen, true).clear();
        }
    }

    public FederationState state() {
        return state;
    }

    /**
 * Returns the index of the last applied entry.
 */
    public LogIndex index() {
        return index;
    }

    /**
 * Returns the last index known to be committed.
 */
    public LogIndex confirmed() {
        return confirmed;
    }

    private static boolean hasSucceeded(Result result) {
        return result instanceof Result.Wrote(WriteOutcome.Written _)
                || result instanceof Result.Planned(PlanCommitter.Committed _);
    }

    /**
 * Returns the revisions in the command's preconditions, which its sender must have read.
 */
    private static Stream<Revision> seen(Command command) {
        if (command instanceof Command.Transact transact) {
            return transact.writes().stream().map(Replay::expected).flatMap(Optional::stream);
        }
        if (command instanceof Command.CommitPlan plan) {
            return Stream.concat(
                    plan.commit().expected().stream(), Stream.of(plan.commit().workloadRevision()));
        }
        return Stream.empty();
    }

    private static Optional<Revision> expected(Write write) {
        return switch (write) {
            case Write.Create create -> Optional.empty();
            case Write.Update update -> update.expected();
            case Write.Delete delete -> delete.expected();
        };
    }
}
