package dev.portolan.control.placement;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ExpressionCostException;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports workloads that the scheduling loop skips because they are invalid or their decision threw an exception. The template gets an event and the Placement, if any, a condition, both with the reason {@code SetAside}. The last decision stays in effect. Not thread-safe.
 */
final class SetAsideReports {
    static final String REASON = SetAsideEvents.REASON;

    private final Mirror mirror;
    private final Map<ResourceKey, String> reported = new HashMap<>();
    private final List<Effect> pending = new ArrayList<>();

    SetAsideReports(Mirror mirror) {
        this.mirror = mirror;
    }

    void add(ResourceKey placement, StoredObject template, RuntimeException cause, Instant now) {
        boolean expected =
                cause instanceof DocumentException || cause instanceof ExpressionCostException;
        String origin =
                Arrays.stream(cause.getStackTrace())
                        .findFirst()
                        .map(frame -> " at " + frame)
                        .orElse("");
        add(
                placement,
                template,
                expected ? String.valueOf(cause.getMessage()) : cause + origin,
                now);
    }

    void add(ResourceKey placement, StoredObject template, String cause, Instant now) {
        String message =
                MessageText.abbreviate(
                        cause + "; the placement stays as it is until this is corrected");
        if (!message.equals(reported.put(placement, message))) {
            pending.add(new Effect.Tell(template, EventSink.Severity.Warning, REASON, message));
        }
        if (mirror.placement(placement).isEmpty()) {
            return;
        }
        StoredObject stored = mirror.get(placement).orElseThrow();
        List<Condition> before = Placement.read(stored.content()).status().conditions();
        List<Condition> after =
                Condition.of(Placement.SCHEDULED, false, REASON, message, now).mergeInto(before);
        if (!before.containsAll(after)) {
            pending.add(
                    new Effect.WriteStatus(
                            placement,
                            stored.content()
                                    .edit(root ->
                                            root.withObject("/status")
                                                    .set("conditions", Json.array(after))),
                            stored.revision()));
        }
    }

    /** Returns true if the last attempt to decide on this placement failed. */
    boolean contains(ResourceKey placement) {
        return reported.containsKey(placement);
    }

    void forget(ResourceKey placement) {
        reported.remove(placement);
    }

    /** Returns the effects that were collected since the last call. */
    List<Effect> drain() {
        List<Effect> effects = List.copyOf(pending);
        pending.clear();
        return effects;
    }
}
