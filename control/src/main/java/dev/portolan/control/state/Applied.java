package dev.portolan.control.state;

import dev.portolan.model.resource.WatchEvent;

import java.util.List;

/**
 * The effect of applying one command: the next state, the result for the proposer, and the watch events.
 * @param next the new state; the same instance if nothing changed
 * @param events one event per changed object, in revision order
 */
public record Applied(FederationState next, Result result, List<WatchEvent> events) {
    public Applied {
        events = List.copyOf(events);
    }
}
