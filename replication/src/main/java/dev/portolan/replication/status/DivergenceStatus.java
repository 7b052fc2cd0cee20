package dev.portolan.replication.status;

import com.google.common.collect.Iterables;

import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Collects the unreplicated writes that former primaries have kept into {@code
 * ProtectedApplication.status.divergences}, and sets the condition DivergenceRetained while there
 * are any. Pure.
 */
final class DivergenceStatus {
    private static final String TYPE = "DivergenceRetained";

    /** Bounds what one member adds to the store for a group. */
    private static final int MAX_LISTED = 32;

    private DivergenceStatus() {}

    /**
     * Returns the status with the members' reports. An unreachable member keeps its last report.
     */
    static ProtectedApplication.Status update(
            ProtectedApplication.Status status, ApplicationView view, ConditionList conditions) {
        List<Divergence.Located> found = new ArrayList<>();
        for (GroupView group : view.groups()) {
            String name = group.name().group();
            group.volumeGroups()
                    .forEach((member, volumeGroup) -> {
                        String node = MessageText.abbreviate(volumeGroup.status().host().node());
                        for (Divergence kept :
                                Iterables.limit(volumeGroup.status().divergences(), MAX_LISTED)) {
                            found.add(
                                    new Divergence.Located(
                                            member,
                                            name,
                                            node,
                                            kept.epoch(),
                                            kept.bytes(),
                                            MessageText.abbreviate(kept.path())));
                        }
                    });
            status.divergences().stream()
                    .filter(known ->
                            known.group().equals(name)
                                    && view.members().containsKey(known.member())
                                    && !group.reachable().contains(known.member()))
                    .forEach(found::add);
        }
        found.sort(
                Comparator.comparing(Divergence.Located::epoch)
                        .thenComparing(Divergence.Located::group)
                        .thenComparing(Divergence.Located::member));
        if (found.isEmpty()) {
            conditions.remove(TYPE);
            return status.withDivergences(found);
        }
        String message =
                "%s kept unreplicated writes in %s; `portolan dr status` shows how to fetch or discard them"
                        .formatted(
                                MessageText.list(
                                        found.stream()
                                                .map(Divergence.Located::member)
                                                .distinct()
                                                .toList()),
                                found.getFirst().isInClaims()
                                        ? "the claims"
                                        : "copies of %d bytes"
                                                .formatted(
                                                        found.stream()
                                                                .mapToLong(
                                                                        Divergence.Located::bytes)
                                                                .sum()));
        conditions.set(TYPE, true, "UnreplicatedWrites", message);
        return status.withDivergences(found);
    }
}
