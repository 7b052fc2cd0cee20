package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.replication.recovery.FallbackDecider;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reports the primary's generations in an application's status: the restore points, damage that
 * keeps it from starting, and data that has vanished. Pure.
 */
final class GenerationStatus {
    private static final String TYPE = "GenerationIntact";
    private static final String DATA_INTACT = "DataIntact";
    private static final int MIN_POINTS_PER_GROUP = 4;

    private GenerationStatus() {}

    static ProtectedApplication.Status update(
            ProtectedApplication.Status status, ApplicationView view, ConditionList conditions) {
        int limit =
                Math.max(
                        MIN_POINTS_PER_GROUP,
                        RestorePoint.MAX_LISTED / Math.max(1, view.groups().size()));
        Map<String, List<RestorePoint>> points = new TreeMap<>();
        view.restorePoints()
                .forEach(
                        (group, retained) -> points.put(group, RestorePoint.thin(retained, limit)));
        Optional<String> loss = Optional.empty();
        for (GroupView group : view.groups()) {
            List<RestorePoint> pinned =
                    group.primaryStatus()
                            .map(primary -> primary.retained().beforeLosses())
                            .orElse(List.of());
            points.computeIfPresent(
                    group.name().group(),
                    (_, listed) ->
                            Stream.concat(listed.stream(), pinned.stream())
                                    .distinct()
                                    .sorted(
                                            Comparator.comparing(RestorePoint::generation)
                                                    .reversed())
                                    .toList());
            loss =
                    loss.or(() ->
                            pinned.stream()
                                    .findFirst()
                                    .filter(point -> !wasRestoredSince(status, point))
                                    .map(point -> describeLoss(group, point)));
        }
        Optional<String> damage =
                view.groups().stream()
                        .flatMap(group -> FallbackDecider.damage(group).stream())
                        .findFirst();
        conditions.setProblem(TYPE, "GenerationDamaged", damage);
        conditions.setProblem(DATA_INTACT, "DataShrank", loss);
        return status.withRestorePoints(points);
    }

    /** Returns the message of the condition that most of the data has vanished. */
    static Optional<String> lossOfData(ProtectedApplication.Status status) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(DATA_INTACT))
                .map(Condition::message)
                .findFirst();
    }

    private static boolean wasRestoredSince(
            ProtectedApplication.Status status, RestorePoint point) {
        return status.lastRecovery()
                .filter(last ->
                        last.type() == RecoveryOperation.Type.Restore
                                && last.startTime().isAfter(point.time()))
                .isPresent();
    }

    private static String describeLoss(GroupView view, RestorePoint point) {
        GroupName group = view.name();
        // A rollback's floor is the last snapshot before it.
        String cause =
                view.grant()
                        .filter(grant -> point.generation().compareTo(grant.floor()) <= 0)
                        .flatMap(grant -> grant.cause().restorePoint())
                        .map(restored -> "was restored to " + restored.time() + ", and ")
                        .orElse("");
        return "group %s %shas lost more than half of its data since generation %s, which is kept for the policy's retention.gracePeriod; if that was a mistake, run: portolan dr restore %s -n %s --as-of %s"
                .formatted(
                        group.group(),
                        cause,
                        point.generation(),
                        group.application(),
                        group.namespace(),
                        point.time());
    }
}
