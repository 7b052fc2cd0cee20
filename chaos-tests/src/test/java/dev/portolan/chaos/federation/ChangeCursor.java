package dev.portolan.chaos.federation;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.function.Supplier;

/** A position in the history of a store. It replaces a watch, which has a thread. */
final class ChangeCursor {
    private final Supplier<FederationState> states;
    private Revision position;

    ChangeCursor(Supplier<FederationState> states) {
        this.states = states;
        position = states.get().revision();
    }

    boolean hasNext() {
        return !states.get().revision().equals(position);
    }

    /** Returns the changes since the previous call. */
    List<WatchEvent> next() {
        FederationState state = states.get();
        if (state.revision().equals(position)) {
            return List.of();
        }
        List<WatchEvent> changes = state.changesAfter(position).orElseThrow();
        position = state.revision();
        return changes;
    }
}
