package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.SnapshotReport;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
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

    static List<Condition> update(List<Condition> conditions, ApplicationView view, Instant now) {
        List<String> sources = new ArrayList<>();
        for (ApplicationView.GroupView group : view.groups()) {
            Optional<SnapshotReport> report =
                    group.grant()
                            .map(grant -> group.volumeGroups().get(grant.primary()))
                            .map(VolumeGroup::status)
                            .flatMap(status -> status.host().snapshots());
            if (report.filter(SnapshotReport::fallback).isPresent()) {
                String message =
                        "snapshots of group %s freeze its pods instead: %s"
                                .formatted(group.name().group(), report.get().reason());
                return Condition.of(TYPE, false, "FellBack", message, now).mergeInto(conditions);
            }
            report.map(SnapshotReport::source)
                    .filter(source -> source != SnapshotReport.Source.Freeze)
                    .ifPresent(source -> sources.add(source.name()));
        }
        if (sources.isEmpty()) {
            return conditions.stream().filter(condition -> !condition.type().equals(TYPE)).toList();
        }
        return Condition.of(TYPE, true, sources.getFirst(), "the storage takes the snapshots", now)
                .mergeInto(conditions);
    }
}
