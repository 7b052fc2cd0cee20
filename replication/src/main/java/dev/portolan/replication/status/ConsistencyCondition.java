package dev.portolan.replication.status;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.SnapshotConsistency;
import dev.portolan.model.volume.SnapshotHooks;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.view.ApplicationView;

import java.util.List;
import java.util.Optional;

/** Derives the condition ApplicationConsistent, which only an application with hooks has. Pure. */
final class ConsistencyCondition {
    private static final String TYPE = "ApplicationConsistent";

    private ConsistencyCondition() {}

    static void update(ConditionList conditions, ApplicationView view) {
        List<VolumeGroupStatus> primaries =
                view.promotedVolumeGroups().stream().map(VolumeGroup::status).toList();
        Optional<String> failure =
                primaries.stream()
                        .map(VolumeGroupStatus::hookFailure)
                        .filter(message -> !message.isEmpty())
                        .findFirst();
        Optional<SnapshotHooks> hooks = view.application().spec().hooks();
        Optional<ClusterName> withOtherHooks =
                view.promotedVolumeGroups().stream()
                        .filter(primary -> !primary.spec().workload().hooks().equals(hooks))
                        .flatMap(primary -> primary.spec().primary().stream())
                        .filter(member -> !view.hookPermission().allows(member))
                        .findFirst();
        if (hooks.isEmpty()) {
            conditions.remove(TYPE);
        } else if (withOtherHooks.isPresent()) {
            conditions.set(
                    TYPE,
                    false,
                    "HooksNotPermitted",
                    "the hooks wait until the workload's policy may use %s: %s"
                            .formatted(withOtherHooks.get(), view.hookPermission().denial()));
        } else if (failure.isPresent()) {
            conditions.set(TYPE, false, "HookFailed", failure.get());
        } else if (primaries.stream()
                .anyMatch(primary -> primary.consistency() != SnapshotConsistency.Application)) {
            conditions.set(
                    TYPE,
                    false,
                    "CrashConsistent",
                    "the latest snapshot was taken without the hook");
        } else if (!primaries.isEmpty()) {
            conditions.set(TYPE, true, "HookSucceeded", "the hook prepared the latest snapshot");
        }
    }
}
