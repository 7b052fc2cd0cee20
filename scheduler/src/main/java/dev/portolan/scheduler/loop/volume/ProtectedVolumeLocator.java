package dev.portolan.scheduler.loop.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.VolumeLocation;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicaStatus;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the clusters that hold copies of a workload's replicated volumes, from the status of its
 * ProtectedApplication. Pure.
 *
 * @param rpoByPolicy returns the recovery point objective of a ReplicationPolicy, given its name
 */
public record ProtectedVolumeLocator(
        Function<Namespace, Stream<ProtectedApplication>> applications,
        Function<String, Duration> rpoByPolicy) {
    public Optional<ProtectedApplication> applicationFor(WorkloadRef ref) {
        return applications
                .apply(ref.namespace())
                .filter(application ->
                        application.spec().workload().kind().equals(ref.kind())
                                && application.spec().workload().name().equals(ref.name()))
                .findFirst();
    }

    /**
     * Returns the copies with the primary first, or an empty list if there is no primary. Before
     * any copy exists, a {@code usable} preferred member counts as the primary, because replication
     * will start there. So does the target of a promotion, which needs the pod to restore the
     * volumes.
     */
    public List<VolumeLocation> locate(WorkloadRef ref, Predicate<ClusterName> usable) {
        Optional<ProtectedApplication> found = applicationFor(ref);
        if (found.isEmpty()) {
            return List.of();
        }
        ProtectedApplication application = found.get();
        Duration targetRpo = rpoByPolicy.apply(application.spec().policy());
        ProtectedApplication.Status status = application.status();
        Optional<ClusterName> primary =
                status.workloadMember().isEmpty() && status.replicas().isEmpty()
                        ? application.spec().preferredMember().filter(usable)
                        : status.workloadMember();
        if (primary.isEmpty()) {
            return List.of();
        }
        List<VolumeLocation> locations = new ArrayList<>();
        locations.add(
                new VolumeLocation(
                        primary.get(), true, Optional.of(Duration.ZERO), true, targetRpo));
        for (ReplicaStatus replica : status.replicas()) {
            if (!primary.equals(Optional.of(replica.member()))) {
                locations.add(
                        new VolumeLocation(
                                replica.member(),
                                false,
                                replica.lagSeconds().map(Duration::ofSeconds),
                                replica.verified(),
                                targetRpo));
            }
        }
        return List.copyOf(locations);
    }
}
