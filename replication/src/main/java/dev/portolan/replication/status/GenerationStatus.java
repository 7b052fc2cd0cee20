package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.replication.recovery.FallbackDecider;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the primary's generations in an application's status: the restore points, and damage that
 * keeps it from starting. Pure.
 */
final class GenerationStatus {
    private static final String TYPE = "GenerationIntact";
    private static final int MIN_POINTS_PER_GROUP = 4;

    private GenerationStatus() {}

    static ProtectedApplication.Status update(
            ProtectedApplication.Status status, ApplicationView view, Instant now) {
        int limit =
                Math.max(
                        MIN_POINTS_PER_GROUP,
                        RestorePoint.MAX_LISTED / Math.max(1, view.groups().size()));
        Map<String, List<RestorePoint>> points = new TreeMap<>();
        view.restorePoints()
                .forEach(
                        (group, retained) -> points.put(group, RestorePoint.thin(retained, limit)));
        return status.withRestorePoints(points)
                .withConditions(
                        view.groups().stream()
                                .flatMap(group -> FallbackDecider.damage(group).stream())
                                .findFirst()
                                .map(damage ->
                                        Condition.of(TYPE, false, "GenerationDamaged", damage, now)
                                                .mergeInto(status.conditions()))
                                .orElseGet(() ->
                                        status.conditions().stream()
                                                .filter(condition -> !condition.type().equals(TYPE))
                                                .toList()));
    }
}
