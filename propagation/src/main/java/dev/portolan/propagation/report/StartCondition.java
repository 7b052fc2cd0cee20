package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.StartAfter;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides the condition {@link Placement#STARTED} of a template with the annotation {@link
 * PropagationAnnotations#START_AFTER}. The copies are created once it is True in the store. It then
 * stays True, so no later move or failover waits. One instance serves one reconciliation.
 */
final class StartCondition {
    private final FederationSnapshot snapshot;
    private final Map<ResourceKey, List<ResourceKey>> firstWaitingPrerequisite = new HashMap<>();

    StartCondition(FederationSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /** Returns the condition of a Placement that has not started yet. */
    Condition decide(Placement placement, StoredObject template, Instant now) {
        if (placement.status().clusters().stream()
                .anyMatch(status -> status.applied().isPresent())) {
            return condition(true, "AlreadyRunning", "the object ran before it had to wait", now);
        }
        List<ResourceKey> prerequisites;
        try {
            prerequisites = StartAfter.read(template.content());
        } catch (DocumentException e) {
            return condition(false, "InvalidAnnotation", String.valueOf(e.getMessage()), now);
        }
        List<String> obstacles = new ArrayList<>();
        for (ResourceKey key : prerequisites) {
            obstacle(key)
                    .ifPresent(text -> obstacles.add(StartAfter.display(key) + ", which " + text));
        }
        if (obstacles.isEmpty()) {
            return condition(
                    true, "PrerequisitesReady", "the workloads that it waited for were ready", now);
        }
        var cycle = StartAfter.findCycle(template.key(), this::firstWaitingPrerequisite);
        if (cycle.isPresent()) {
            return condition(
                    false, "DependencyCycle", "these wait for each other: " + cycle.get(), now);
        }
        return condition(false, "Waiting", "waits for " + String.join("; ", obstacles), now);
    }

    /** Following one prerequisite keeps the search short. Other cycles show once it has started. */
    private List<ResourceKey> firstWaitingPrerequisite(ResourceKey key) {
        return firstWaitingPrerequisite.computeIfAbsent(
                key,
                _ -> {
                    StoredObject template = snapshot.objects().get(key);
                    try {
                        return template == null
                                ? List.of()
                                : StartAfter.read(template.content()).stream()
                                        .filter(snapshot.controls().awaitingStart()::contains)
                                        .limit(1)
                                        .toList();
                    } catch (DocumentException e) {
                        return List.of(); // its own Placement reports the annotation
                    }
                });
    }

    /** Returns the reason why a workload is not ready, or empty if it is. */
    private Optional<String> obstacle(ResourceKey key) {
        StoredObject stored = snapshot.objects().get(key);
        if (stored == null) {
            return Optional.of("does not exist");
        }
        Document template = stored.content();
        if (JobOutcome.isFinished(stored)) {
            return JobOutcome.of(template).filter(JobOutcome::failed).map(_ -> "has failed");
        }
        PlacedWorkload placed = snapshot.placements().get(Placement.key(WorkloadRef.of(stored)));
        if (placed == null) {
            return Optional.of("is not placed");
        }
        if (key.type().equals(ResourceType.JOBS)) {
            return Optional.of("has not completed");
        }
        return placed.placement().isTrue(Placement.HEALTHY) && hasReadyPods(key.type(), template)
                ? Optional.empty()
                : Optional.of("is not ready");
    }

    private static boolean hasReadyPods(ResourceType type, Document template) {
        if (type.equals(ResourceType.PODS)) {
            return true; // Healthy says it all
        }
        JsonNode status = template.at("status");
        return status.path("observedGeneration").asLong()
                        >= template.at("metadata", "generation").asLong()
                && (type.equals(ResourceType.DAEMON_SETS)
                        ? status.path("numberReady").asInt()
                                >= Math.max(1, status.path("desiredNumberScheduled").asInt())
                        : status.path("readyReplicas").asInt() > 0);
    }

    private static Condition condition(
            boolean started, String reason, String message, Instant now) {
        return Condition.of(Placement.STARTED, started, reason, message, now);
    }
}
