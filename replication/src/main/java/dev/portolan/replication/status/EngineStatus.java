package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.CsiAddons;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a protected application on the replication engine with which it started, because neither
 * engine can use the other's copies, and sets the conditions that concern the engine. Pure.
 */
public final class EngineStatus {
    private static final String ENGINE_APPLIED = "EngineApplied";

    private EngineStatus() {}

    /** Returns the policy with the engine that the members already use, if that is another. */
    public static ReplicationPolicy.Spec keepEngine(
            ReplicationPolicy.Spec policy, ApplicationView view) {
        return view.groups().stream()
                .flatMap(EngineStatus::currentVolumeGroups)
                .max(Comparator.comparing(volumeGroup -> volumeGroup.status().generation()))
                .map(volumeGroup -> volumeGroup.spec().mover().csiAddons())
                .filter(inUse -> inUse.isPresent() != policy.csiAddons().isPresent())
                .map(policy::withCsiAddons)
                .orElse(policy);
    }

    /** An earlier application of the same name may have left objects, two epochs back or more. */
    private static Stream<VolumeGroup> currentVolumeGroups(ApplicationView.GroupView group) {
        return group.grant().stream()
                .flatMap(grant ->
                        group.volumeGroups().values().stream()
                                .filter(each ->
                                        each.spec().epoch().next().compareTo(grant.epoch()) >= 0));
    }

    /** Returns the status with the conditions Suspended and EngineApplied, where they apply. */
    public static ProtectedApplication.Status update(
            ProtectedApplication.Status status, RecoveryContext context) {
        Instant now = context.now().wall();
        boolean mirrored = context.policy().csiAddons().isPresent();
        Condition suspended =
                status.recovery().isPresent()
                        ? Condition.of(
                                CsiAddons.SUSPENDED,
                                true,
                                "Moving",
                                "the workload has no pods until the storage has changed sides",
                                now)
                        : Condition.of(
                                CsiAddons.SUSPENDED,
                                false,
                                "OnPrimary",
                                "the workload may run on the primary",
                                now);
        Condition refused =
                Condition.of(
                        ENGINE_APPLIED,
                        false,
                        "EngineChanged",
                        "the ReplicationPolicy selects another engine, but the application keeps"
                                + " the %s engine; to change it, delete the ProtectedApplication and create it again"
                                        .formatted(mirrored ? "csi-addons" : "native"),
                        now);
        Optional<CsiAddons> wanted = context.view().policy().flatMap(p -> p.spec().csiAddons());
        List<Condition> conditions = setIf(mirrored, suspended, status.conditions());
        return status.withConditions(setIf(wanted.isPresent() != mirrored, refused, conditions));
    }

    private static List<Condition> setIf(
            boolean applies, Condition condition, List<Condition> conditions) {
        return applies
                ? condition.mergeInto(conditions)
                : conditions.stream()
                        .filter(other -> !other.type().equals(condition.type()))
                        .toList();
    }
}
