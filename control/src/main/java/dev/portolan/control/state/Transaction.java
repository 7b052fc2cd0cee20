package dev.portolan.control.state;

import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies {@link Command.Transact} atomically: all preconditions are checked before the first write.
 */
final class Transaction {
    private Transaction() {}

    static Applied apply(FederationState state, Command.Transact transact) {
        // The writes have distinct keys, so no write affects another's precondition.
        List<Optional<StoredObject>> found = new ArrayList<>(transact.writes().size());
        for (Write write : transact.writes()) {
            Optional<StoredObject> actual = state.get(write.key());
            found.add(actual);
            Optional<WriteOutcome> refusal = refusal(write, actual);
            if (refusal.isPresent()) {
                return new Applied(state, new Result.Wrote(refusal.get()), List.of());
            }
        }
        FederationState next = state;
        List<StoredObject> objects = new ArrayList<>(found.size());
        List<WatchEvent> events = new ArrayList<>(found.size());
        for (int i = 0; i < found.size(); i++) {
            Optional<StoredObject> before = found.get(i);
            Optional<FederationState.Change> change =
                    change(next, transact.writes().get(i), before);
            if (change.isPresent()) {
                next = change.get().next();
                events.add(change.get().event());
                objects.add(change.get().event().object());
            } else {
                objects.add(before.orElseThrow());
            }
        }
        return new Applied(
                next, new Result.Wrote(new WriteOutcome.Written(next.revision(), objects)), events);
    }

    private static Optional<WriteOutcome> refusal(Write write, Optional<StoredObject> actual) {
        return switch (write) {
            case Write.Create create -> actual.map(WriteOutcome.AlreadyExists::new);
            case Write.Update update -> refusal(write, actual, update.expected());
            case Write.Delete delete -> refusal(write, actual, delete.expected());
        };
    }

    private static Optional<WriteOutcome> refusal(
            Write write, Optional<StoredObject> actual, Optional<Revision> expected) {
        if (actual.isEmpty()) {
            return Optional.of(new WriteOutcome.NotFound(write.key()));
        }
        return expected.filter(revision -> !revision.equals(actual.get().revision()))
                .map(revision -> new WriteOutcome.Conflict(actual.get(), revision));
    }

    /**
 * Applies one write. Returns empty for an update that changes nothing.
 */
    private static Optional<FederationState.Change> change(
            FederationState state, Write write, Optional<StoredObject> before) {
        return switch (write) {
            case Write.Create create ->
                    Optional.of(state.store(create.key(), before, create.content()));
            case Write.Update update ->
                    before.orElseThrow().content().isSameJson(update.content())
                            ? Optional.empty()
                            : Optional.of(state.store(update.key(), before, update.content()));
            case Write.Delete delete -> Optional.of(state.remove(before.orElseThrow()));
        };
    }
}
