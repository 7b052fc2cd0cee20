package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.SnapshotConsistency;
import dev.portolan.model.volume.SnapshotHooks;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
import java.util.List;

/** Derives the condition ApplicationConsistent, which only an application with hooks has. Pure. */
final class ConsistencyCondition {
    private static final String TYPE = "ApplicationConsistent";

    private ConsistencyCondition() {}

    static List<Condition> update(List<Condition> conditions, ApplicationView view, Instant now) {
        if (view.application().spec().hooks().isEmpty()) {
            return conditions.stream().filter(condition -> !condition.type().equals(TYPE)).toList();
        }
        List<VolumeGroupStatus> primaries =
                view.promotedVolumeGroups().stream().map(VolumeGroup::status).toList();
        return primaries.isEmpty() ? conditions : condition(primaries, now).mergeInto(conditions);
    }

    private static Condition condition(List<VolumeGroupStatus> primaries, Instant now) {
        for (VolumeGroupStatus primary : primaries) {
            if (primary.message().startsWith(SnapshotHooks.FAILURE_PREFIX)) {
                return Condition.of(TYPE, false, "HookFailed", primary.message(), now);
            }
        }
        return primaries.stream()
                        .allMatch(
                                primary -> primary.consistency() == SnapshotConsistency.Application)
                ? Condition.of(
                        TYPE, true, "HookSucceeded", "the hook prepared the latest snapshot", now)
                : Condition.of(
                        TYPE,
                        false,
                        "CrashConsistent",
                        "the latest snapshot was taken without the hook",
                        now);
    }
}
