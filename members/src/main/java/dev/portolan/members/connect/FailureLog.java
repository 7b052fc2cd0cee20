package dev.portolan.members.connect;

import org.slf4j.Logger;

import java.util.HashSet;
import java.util.Set;

/**
 * Logs a retried operation once for each distinct failure, and once when it recovers. Thread-safe.
 */
public final class FailureLog {
    private static final int MAX_DISTINCT_FAILURES = 16;

    private final Logger log;
    private final String operation;
    private final Set<String> logged = new HashSet<>();

    /**
     * @param operation the stem of the events {@code OPERATION-failed} and {@code
     *     OPERATION-recovered}
     */
    public FailureLog(Logger log, String operation) {
        this.log = log;
        this.operation = operation;
    }

    public synchronized void failed(Exception failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!Thread.currentThread().isInterrupted()
                && logged.size() < MAX_DISTINCT_FAILURES
                && logged.add(reason)) {
            log.warn("event={}-failed reason=\"{}\"", operation, reason);
        }
    }

    public synchronized void succeeded() {
        if (!logged.isEmpty()) {
            logged.clear();
            log.info("event={}-recovered", operation);
        }
    }
}
