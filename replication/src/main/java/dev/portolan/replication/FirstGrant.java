package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.replication.ApplicationView.GroupView;
import dev.portolan.replication.GroupStep.Memory;

import java.util.List;
import java.util.Optional;

/**
 * Chooses the first primary of a volume group: the primary of the application's other groups, or else the member cluster where the workload was placed. Pure.
 */
final class FirstGrant {
    private FirstGrant() {}

    static GroupStep decide(StepContext context, GroupView group, Memory memory) {
        if (group.claims().isEmpty()) {
            return waits(
                    memory,
                    "no claim of the workload matches the selector of group "
                            + group.name().group());
        }
        Optional<ClusterName> place = context.placeOfOthers(group).or(context.view()::placedOn);
        if (place.isEmpty()) {
            return waits(
                    memory,
                    "waiting for " + context.application().spec().workload().name() + " to be placed");
        }
        if (context.view().lacksVolumeApi(place.get())) {
            return waits(
                    memory,
                    place.get()
                            + " has no volume agent (it does not serve VolumeGroup), so nothing is"
                            + " replicated; the workload stays with its data");
        }
        long members =
                context.view().placement().stream()
                        .flatMap(placement -> placement.spec().clusters().stream())
                        .filter(share -> share.replicas() > 0)
                        .count();
        if (members > 1) {
            return waits(
                    memory,
                    "the workload has volumes on "
                            + members
                            + " members, but protection needs a single primary; scale it down to"
                            + " one member");
        }
        if (!context.view().isReady(place.get())) {
            return waits(
                    memory, "waiting for " + place.get() + ", which runs the workload, to become ready");
        }
        String reason = Cause.FIRST.reason(place.get() + ", where the workload was placed");
        return waits(memory, reason)
                .after(
                        List.of(
                                new Effect.Raise(
                                        group.name(),
                                        Epoch.NONE,
                                        place.get(),
                                        Generation.NONE,
                                        reason),
                                new Effect.Tell(
                                        Severity.Normal,
                                        "PrimaryChosen",
                                        "the primary of group " + group.name().group() + " is " + place.get())));
    }

    private static GroupStep waits(Memory memory, String reason) {
        return new GroupStep(
                memory,
                List.of(),
                Phase.Protecting,
                reason,
                Optional.empty(),
                false,
                false,
                List.of(),
                "");
    }
}
