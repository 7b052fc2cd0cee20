package dev.portolan.scheduler.loop.status;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ExpressionCostException;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports workloads that the scheduling loop skips because they are invalid or their decision threw
 * an exception. The template gets an event and the Placement, if any, a condition, both with the
 * reason {@code SetAside}. The last decision stays in effect. Not thread-safe.
 */
public final class SkippedWorkloadReporter {
    public static final String REASON = SkippedObjectReporter.REASON;

    private final ClusterCache cache;
    private final Map<ResourceKey, String> lastMessages = new HashMap<>();
    private final List<SchedulingEffect> pendingEffects = new ArrayList<>();

    public SkippedWorkloadReporter(ClusterCache cache) {
        this.cache = cache;
    }

    public void report(
            ResourceKey placement, StoredObject template, RuntimeException cause, Instant now) {
        boolean expected =
                cause instanceof DocumentException || cause instanceof ExpressionCostException;
        String origin =
                Arrays.stream(cause.getStackTrace())
                        .findFirst()
                        .map(frame -> " at " + frame)
                        .orElse("");
        report(
                placement,
                template,
                expected ? String.valueOf(cause.getMessage()) : cause + origin,
                now);
    }

    public void report(ResourceKey placement, StoredObject template, String cause, Instant now) {
        String message =
                MessageText.abbreviate(
                        cause + "; the placement stays as it is until this is corrected");
        if (!message.equals(lastMessages.put(placement, message))) {
            pendingEffects.add(
                    new SchedulingEffect.RecordEvent(
                            template, EventSink.Severity.Warning, REASON, message));
        }
        if (cache.placement(placement).isEmpty()) {
            return;
        }
        StoredObject stored = cache.get(placement).orElseThrow();
        List<Condition> before = Placement.read(stored.content()).status().conditions();
        List<Condition> after =
                Condition.of(Placement.SCHEDULED, false, REASON, message, now).mergeInto(before);
        if (!before.containsAll(after)) {
            pendingEffects.add(
                    new SchedulingEffect.WriteStatus(
                            placement,
                            stored.content()
                                    .edit(root ->
                                            root.withObject("/status")
                                                    .set("conditions", Json.array(after))),
                            stored.revision()));
        }
    }

    /** Returns true if the last attempt to decide on this placement failed. */
    public boolean contains(ResourceKey placement) {
        return lastMessages.containsKey(placement);
    }

    public void forget(ResourceKey placement) {
        lastMessages.remove(placement);
    }

    /** Returns the effects that were collected since the last call. */
    public List<SchedulingEffect> drain() {
        List<SchedulingEffect> effects = List.copyOf(pendingEffects);
        pendingEffects.clear();
        return effects;
    }
}
