package dev.portolan.control.store.state;

import dev.portolan.model.resource.WatchEvent;

import java.util.List;

/**
 * The effect of applying one command: the next state, the result for the proposer, and the watch
 * events.
 *
 * @param next the new state; the same instance if nothing changed
 * @param events one event per changed object, in revision order
 */
public record StateTransition(FederationState next, StoreResult result, List<WatchEvent> events) {
    public StateTransition {
        events = List.copyOf(events);
    }
}
