package dev.portolan.model.control;

import com.google.common.cache.CacheBuilder;

import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reports objects that a control loop skips because processing them fails. Loops try again on every
 * pass, so each failure is reported once. Thread-safe.
 */
public final class SkippedObjectReporter {
    /** The reason of the events and conditions. */
    public static final String REASON = "SetAside";

    private static final int MAX_REMEMBERED_FAILURES = 10_000;

    private final EventSink events;
    private final BiConsumer<ResourceKey, RuntimeException> log;
    private final Map<ResourceKey, String> lastMessages =
            CacheBuilder.newBuilder()
                    .maximumSize(MAX_REMEMBERED_FAILURES)
                    .<ResourceKey, String>build()
                    .asMap();

    /**
     * Creates a reporter that passes each new failure to {@code log} and records a warning event.
     */
    public SkippedObjectReporter(EventSink events, BiConsumer<ResourceKey, RuntimeException> log) {
        this.events = events;
        this.log = log;
    }

    /** Reports a failure, unless it equals the object's previous one. */
    public void report(StoredObject object, RuntimeException cause) {
        String message =
                MessageText.abbreviate(
                        "skipped until this is corrected: "
                                + (cause instanceof DocumentException
                                        ? cause.getMessage()
                                        : cause));
        if (!message.equals(lastMessages.put(object.key(), message))) {
            log.accept(object.key(), cause);
            events.record(object, EventSink.Severity.Warning, REASON, message);
        }
    }

    /** Lets an object's next failure be reported, even if it equals the previous one. */
    public void forget(ResourceKey key) {
        lastMessages.remove(key);
    }
}
