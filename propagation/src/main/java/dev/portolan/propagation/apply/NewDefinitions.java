package dev.portolan.propagation.apply;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodTemplatePaths;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The CustomResourceDefinitions that one member has been given, but does not serve yet. Workloads
 * wait for them, because many operators look for their kinds only when they start. Thread-safe.
 */
public final class NewDefinitions {
    /** A member with several API servers establishes a definition after five seconds. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Map<ResourceKey, Instant> deadlines = new ConcurrentHashMap<>();

    /** Notes the outcome of an object's reconciliation. */
    public void record(ResourceKey key, CopyState state, ApplyContext context, Instant now) {
        if (!key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            return;
        }
        Optional<Document> copy =
                state.recentWrite()
                        .map(CopyState.RecentWrite::live)
                        .orElseGet(() -> Optional.ofNullable(context.liveObjects().get(key)));
        if (copy.filter(NewDefinitions::isPending).isPresent()) {
            deadlines.putIfAbsent(key, now.plus(MAX_WAIT));
        } else {
            deadlines.remove(key);
        }
    }

    /** Returns the reason why a write must wait. Fencing never does. */
    public Optional<CopyPlan.Wait> waitOf(CopyPlan.Apply apply, ApplyContext context, Instant now) {
        if (apply.verb() != CopyPlan.Verb.APPLY
                || PodTemplatePaths.of(apply.key().type()).isEmpty()) {
            return Optional.empty();
        }
        return deadlines.entrySet().stream()
                .filter(entry -> now.isBefore(entry.getValue()))
                .map(Map.Entry::getKey)
                .filter(key -> isPending(context.liveObjects().getOrDefault(key, Document.empty())))
                .min(ResourceKey::compareTo)
                .filter(_ -> !SuspensionRule.isFencing(apply, context))
                .map(key -> new CopyPlan.Wait(CustomKindRule.notEstablished(key)));
    }

    /** A definition whose names conflict with another's is never established. */
    private static boolean isPending(Document definition) {
        return !ObjectFields.conditionStatus(definition, "Established").equals("True")
                && !ObjectFields.conditionStatus(definition, "NamesAccepted").equals("False");
    }
}
