package dev.portolan.replication.status;

import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.MoverSettings;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.SharedStorage;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.view.ApplicationView;

import java.util.Comparator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a protected application on the replication engine with which it started, because no engine
 * can use another's copies, and sets the conditions that concern the engine. Pure.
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
                .map(volumeGroup -> volumeGroup.spec().mover())
                .filter(inUse -> !engine(inUse).equals(engine(policy.moverSettings())))
                .map(policy::withEngineOf)
                .orElse(policy);
    }

    /**
     * Prefers the primary's object. An earlier application of the same name may have left objects,
     * two epochs back or more.
     */
    private static Stream<VolumeGroup> currentVolumeGroups(ApplicationView.GroupView group) {
        return group.grant().stream()
                .flatMap(grant -> {
                    Predicate<VolumeGroup> isCurrent =
                            each -> each.spec().epoch().next().compareTo(grant.epoch()) >= 0;
                    return group.volumeGroupOn(grant.primary())
                            .filter(isCurrent)
                            .map(Stream::of)
                            .orElseGet(
                                    () -> group.volumeGroups().values().stream().filter(isCurrent));
                });
    }

    /**
     * Returns the status with the conditions Suspended, SharedStorage and EngineApplied, where they
     * apply.
     */
    public static ProtectedApplication.Status update(
            ProtectedApplication.Status status, RecoveryContext context) {
        var conditions = new ConditionList(status.conditions(), context.now().wall());
        if (context.policy().externalStorage().isEmpty()) {
            conditions.remove(ExternalStorage.SUSPENDED);
        } else if (status.recovery().isPresent()) {
            conditions.set(
                    ExternalStorage.SUSPENDED,
                    true,
                    "Moving",
                    "the workload has no pods until the volumes have changed sides");
        } else {
            conditions.set(
                    ExternalStorage.SUSPENDED,
                    false,
                    "OnPrimary",
                    "the workload may run on the primary");
        }
        context.policy()
                .sharedStorage()
                .ifPresentOrElse(
                        shared ->
                                conditions.set(
                                        SharedStorage.CONDITION,
                                        true,
                                        "SameVolumes",
                                        "%s and %s mount the same volumes, so a failover copies and loses nothing"
                                                .formatted(
                                                        shared.members().getFirst(),
                                                        shared.members().getLast())),
                        () -> conditions.remove(SharedStorage.CONDITION));
        String inUse = engine(context.policy().moverSettings());
        if (inUse.equals(
                engine(
                        context.view()
                                .policy()
                                .map(wanted -> wanted.spec().moverSettings())
                                .orElse(MoverSettings.DEFAULT)))) {
            conditions.remove(ENGINE_APPLIED);
        } else {
            conditions.set(
                    ENGINE_APPLIED,
                    false,
                    "EngineChanged",
                    "the ReplicationPolicy selects another engine, but the application keeps"
                            + " the %s engine; to change it, delete the ProtectedApplication and create it again"
                                    .formatted(inUse));
        }
        return status.withConditions(conditions.toList());
    }

    private static String engine(MoverSettings mover) {
        return mover.externalStorage().map(ExternalStorage::field).orElse("native");
    }
}
