package dev.portolan.telemetry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries trace context from the node that accepts a write to the leader that acts on it.
 *
 * <p>The context travels in an internal object, which is overwritten in the same transaction just
 * before the user's object. The leader finds the pair in the store's history. The user's object
 * stays as it is, so tracing causes no write to a member, and it works on every engine.
 * Thread-safe.
 */
final class TraceHandoff {
    /**
     * The internal object. The Kubernetes API does not serve its type, and no policy selects it.
     */
    static final ResourceKey CARRIER =
            ResourceKey.of(
                    new ResourceType(ResourceType.PORTOLAN_GROUP, "tracecontexts"), "latest");

    /** The time after a change for which work on that object counts as part of its trace. */
    static final Duration WINDOW = Duration.ofMinutes(1);

    private static final int MAX_OBJECTS = 10_000;

    private record Cause(Context parent, Instant time) {}

    private final ResourceStore store;
    private final Supplier<FederationState> states;
    private final InstantSource clock;

    // guarded by this
    private final Map<ResourceKey, Cause> causes =
            CacheBuilder.newBuilder()
                    .concurrencyLevel(1)
                    .maximumSize(MAX_OBJECTS)
                    .<ResourceKey, Cause>build()
                    .asMap();
    private Revision scanned = Revision.ZERO;

    TraceHandoff(ResourceStore store, Supplier<FederationState> states, InstantSource clock) {
        this.store = store;
        this.states = states;
        this.clock = clock;
    }

    /**
     * Commits a write together with the current span's context. The outcome is that of the write
     * alone.
     */
    WriteOutcome write(Write write) {
        if (changesNothing(write)) {
            return store.write(write);
        }
        ObjectNode carrier = Json.object(ResourceType.PORTOLAN_GROUP + "/v1alpha1", "TraceContext");
        carrier.putObject("metadata").put("name", CARRIER.name());
        carrier.put("traceparent", TraceParent.of(Context.current()))
                .put("object", write.key().toString())
                .put("epochMillis", clock.millis());
        Document context = Document.wrap(carrier);
        List<Write> traced = List.of(new Write.Update(CARRIER, context, Optional.empty()), write);
        try {
            WriteOutcome outcome = store.write(traced);
            if (outcome.equals(new WriteOutcome.NotFound(CARRIER))) {
                // If another request creates it first, the retry succeeds as well.
                var _ =
                        store.write(
                                Write.create(CARRIER, context.edit(root -> root.remove("object"))));
                outcome = store.write(traced);
            }
            return outcome instanceof WriteOutcome.Written(var revision, var objects)
                    ? new WriteOutcome.Written(revision, List.of(objects.getLast()))
                    : outcome;
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.TOO_LARGE) {
                throw e;
            }
            return store.write(write); // The object may fit without the context.
        }
    }

    private boolean changesNothing(Write write) {
        return write instanceof Write.Update update
                && store.getLocal(update.key())
                        .filter(stored -> stored.content().isSameJson(update.content()))
                        .isPresent();
    }

    /** Returns the context of the object's latest traced change, if that is within the window. */
    synchronized Optional<Context> parentOf(ResourceKey key) {
        scanHistory();
        return recentCause(key).map(Cause::parent);
    }

    /**
     * Makes a span the parent of further work on an object. This does not extend an open window.
     */
    synchronized void continueFrom(ResourceKey key, Span span) {
        Instant time = recentCause(key).map(Cause::time).orElseGet(clock::instant);
        causes.put(key, new Cause(Context.root().with(Span.wrap(span.getSpanContext())), time));
    }

    private Optional<Cause> recentCause(ResourceKey key) {
        return Optional.ofNullable(causes.get(key))
                .filter(cause -> clock.instant().isBefore(cause.time().plus(WINDOW)));
    }

    /** Reads the changes since the last call. A state never ends inside a transaction. */
    private void scanHistory() {
        FederationState state = states.get();
        List<WatchEvent> events =
                state
                        .changesAfter(scanned)
                        .or(() -> state.changesAfter(state.compactedRevision()))
                        .orElse(List.of())
                        .stream()
                        // The record of a deletion comes between the context and the object.
                        .filter(event -> !event.object().key().type().equals(ResourceType.REMOVALS))
                        .toList();
        scanned = state.revision();
        for (int i = 1; i < events.size(); i++) {
            StoredObject previous = events.get(i - 1).object();
            ResourceKey key = events.get(i).object().key();
            if (previous.key().equals(CARRIER)
                    && previous.content().text("object").equals(key.toString())) {
                Document context = previous.content();
                causes.put(
                        key,
                        new Cause(
                                TraceParent.parse(context.text("traceparent")),
                                Instant.ofEpochMilli(context.at("epochMillis").asLong())));
            }
        }
    }
}
