package dev.portolan.replication.status;

import dev.portolan.model.volume.SnapshotReport;
import dev.portolan.replication.view.ApplicationView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes the condition CsiSnapshots from the primaries' reports. It is False if a group fell back
 * to freezing, True if one uses CSI snapshots, and otherwise absent. Pure.
 */
final class SnapshotCondition {
    private static final String TYPE = "CsiSnapshots";

    private SnapshotCondition() {}

    static void update(ConditionList conditions, ApplicationView view) {
        List<String> sources = new ArrayList<>();
        for (ApplicationView.GroupView group : view.groups()) {
            Optional<SnapshotReport> report =
                    group.primaryStatus().flatMap(status -> status.host().snapshots());
            if (report.filter(SnapshotReport::fallback).isPresent()) {
                String message =
                        "snapshots of group %s freeze its pods instead: %s"
                                .formatted(group.name().group(), report.get().reason());
                conditions.set(TYPE, false, "FellBack", message);
                return;
            }
            report.map(SnapshotReport::source)
                    .filter(source -> source != SnapshotReport.Source.Freeze)
                    .ifPresent(source -> sources.add(source.name()));
        }
        if (sources.isEmpty()) {
            conditions.remove(TYPE);
        } else {
            conditions.set(TYPE, true, sources.getFirst(), "the storage takes the snapshots");
        }
    }
}
