package dev.portolan.control.store.backup;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StateTransition;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Replays the log of a stopped node to build a backup. The log may end in uncommitted entries, so
 * the replay also infers a lower bound for the commit index.
 *
 * <p>Clients see only committed revisions. A successful write with a revision precondition
 * therefore shows that the log was committed up to the entry that produced that revision. Not
 * thread-safe.
 */
public final class OfflineLogReplay {
    /** The log index of each revision that is not yet known to be committed. */
    private final TreeMap<Revision, LogIndex> unprovenChanges = new TreeMap<>();

    private FederationState state;
    private LogIndex index;
    private LogIndex committedIndex;

    /**
     * @param index the last entry included in {@code state}, which is committed because the state
     *     comes from a snapshot
     */
    public OfflineLogReplay(FederationState state, LogIndex index) {
        this.state = state;
        this.index = index;
        this.committedIndex = index;
    }

    /**
     * Applies the next command, unless the snapshot already includes it.
     *
     * @throws dev.portolan.control.store.state.StateFormatException if a newer version wrote the
     *     command
     */
    public void apply(LogIndex entryIndex, Term term, byte[] encoded) {
        if (entryIndex.compareTo(index) <= 0) {
            return;
        }
        var request = CommandCodec.decode(encoded);
        StateTransition transition = state.apply(term, request);
        state = transition.next();
        index = entryIndex;
        transition.events().forEach(event -> unprovenChanges.put(event.revision(), entryIndex));
        if (hasSucceeded(transition.result())) {
            observedRevisions(request.command()).forEach(this::markCommitted);
        }
    }

    private void markCommitted(Revision observed) {
        LogIndex changeIndex = unprovenChanges.get(observed);
        if (changeIndex != null) {
            committedIndex = changeIndex;
            unprovenChanges.headMap(observed, true).clear();
        }
    }

    public FederationState state() {
        return state;
    }

    /** Returns the index of the last applied entry. */
    public LogIndex index() {
        return index;
    }

    /** Returns the last index known to be committed. */
    public LogIndex committedIndex() {
        return committedIndex;
    }

    private static boolean hasSucceeded(StoreResult result) {
        return result instanceof StoreResult.WriteResult(WriteOutcome.Written _)
                || result instanceof StoreResult.PlanResult(PlanCommitter.Committed _);
    }

    /** Returns the revisions in the command's preconditions, which its sender must have read. */
    private static Stream<Revision> observedRevisions(StoreCommand command) {
        if (command instanceof StoreCommand.Transact transact) {
            return transact.writes().stream()
                    .map(OfflineLogReplay::expectedRevision)
                    .flatMap(Optional::stream);
        }
        if (command instanceof StoreCommand.CommitPlan plan) {
            return Stream.concat(
                    plan.commit().expected().stream(), Stream.of(plan.commit().workloadRevision()));
        }
        return Stream.empty();
    }

    private static Optional<Revision> expectedRevision(Write write) {
        return switch (write) {
            case Write.Create create -> Optional.empty();
            case Write.Update update -> update.expected();
            case Write.Delete delete -> delete.expected();
        };
    }
}
