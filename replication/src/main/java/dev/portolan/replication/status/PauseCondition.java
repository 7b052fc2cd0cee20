package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.ProtectedApplication.Status;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.recovery.ReplicationEffect;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Derives the condition WritesPaused, which only an application with an enforced RPO has. Pure. */
final class PauseCondition {
    private static final String TYPE = "WritesPaused";

    private PauseCondition() {}

    /** Keeps the last report while no primary responds. */
    static List<Condition> update(List<Condition> conditions, RecoveryContext context) {
        List<String> reports =
                context.view().promotedVolumeGroups().stream()
                        .map(primary -> primary.status().lease().paused())
                        .toList();
        Optional<String> paused = reports.stream().filter(reason -> !reason.isEmpty()).findFirst();
        if (paused.isEmpty() && !context.policy().enforceRpo()) {
            return conditions.stream().filter(condition -> !condition.type().equals(TYPE)).toList();
        }
        Instant now = context.now().wall();
        return reports.isEmpty()
                ? conditions
                : paused.map(reason ->
                                Condition.of(
                                        TYPE,
                                        true,
                                        "RpoEnforced",
                                        reason
                                                + "; to accept a larger loss, remove enforceRpo"
                                                + " from ReplicationPolicy "
                                                + context.view().application().spec().policyRef(),
                                        now))
                        .orElseGet(() ->
                                Condition.of(
                                        TYPE,
                                        false,
                                        "Writing",
                                        "the enforced RPO does not pause the writers",
                                        now))
                        .mergeInto(conditions);
    }

    /** Returns the event for a pause that has begun or ended between two statuses. */
    static Optional<ReplicationEffect> event(Status before, Status after) {
        Optional<String> reason = reason(after);
        if (reason.isPresent() == reason(before).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                reason.isPresent()
                        ? RecordEvent.warning(TYPE, reason.get())
                        : RecordEvent.normal(
                                "WritesResumed", "the enforced RPO no longer pauses the writers"));
    }

    private static Optional<String> reason(Status status) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(TYPE) && condition.isTrue())
                .map(Condition::message)
                .findFirst();
    }
}
