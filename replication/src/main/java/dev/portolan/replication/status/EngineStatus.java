package dev.portolan.replication.status;

import dev.portolan.model.volume.CsiAddons;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.view.ApplicationView;

import java.util.Comparator;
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
        var conditions = new ConditionList(status.conditions(), context.now().wall());
        boolean mirrored = context.policy().csiAddons().isPresent();
        if (!mirrored) {
            conditions.remove(CsiAddons.SUSPENDED);
        } else if (status.recovery().isPresent()) {
            conditions.set(
                    CsiAddons.SUSPENDED,
                    true,
                    "Moving",
                    "the workload has no pods until the storage has changed sides");
        } else {
            conditions.set(
                    CsiAddons.SUSPENDED, false, "OnPrimary", "the workload may run on the primary");
        }
        Optional<CsiAddons> wanted = context.view().policy().flatMap(p -> p.spec().csiAddons());
        if (wanted.isPresent() == mirrored) {
            conditions.remove(ENGINE_APPLIED);
        } else {
            conditions.set(
                    ENGINE_APPLIED,
                    false,
                    "EngineChanged",
                    "the ReplicationPolicy selects another engine, but the application keeps"
                            + " the %s engine; to change it, delete the ProtectedApplication and create it again"
                                    .formatted(mirrored ? "csi-addons" : "native"));
        }
        return status.withConditions(conditions.toList());
    }
}
