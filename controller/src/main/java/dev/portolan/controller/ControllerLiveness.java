package dev.portolan.controller;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The liveness check of a node's controllers. It fails only for what a restart of the process
 * repairs: a controller that an {@link Error} has ended, or one that hangs while it takes changes.
 * A key that fails or hangs does not count. Thread-safe.
 */
public final class ControllerLiveness {
    private final Set<ControllerDriver<?>> drivers = ConcurrentHashMap.newKeySet();

    void add(ControllerDriver<?> driver) {
        drivers.add(driver);
    }

    void remove(ControllerDriver<?> driver) {
        drivers.remove(driver);
    }

    /** Returns the reason why the node is not live, if any. */
    public Optional<String> failure() {
        return drivers.stream()
                .flatMap(driver -> driver.livenessFailure().stream())
                .sorted()
                .findFirst();
    }
}
