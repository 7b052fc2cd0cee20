package dev.portolan.model.control;

import dev.portolan.model.resource.StoredObject;

/**
 * The interface through which control loops record Kubernetes Events. It never throws and never
 * blocks for long: an event that cannot be stored is logged instead. A repeated event increments
 * the count of the existing one.
 */
public interface EventSink {
    enum Severity {
        Normal,
        Warning
    }

    /**
     * Records an event on an object.
     *
     * @param reason one word in CamelCase
     * @param message a human-readable sentence
     */
    void record(StoredObject involvedObject, Severity severity, String reason, String message);
}
