package dev.portolan.model.workload;

import com.google.common.collect.Iterables;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The properties of an API object that matter for scheduling it. An object without pods has no
 * replicas and requests nothing.
 *
 * @param labels the labels of the object, not of its pods
 * @param replicas the desired number of pods
 * @param firstOrdinal a StatefulSet's {@code spec.ordinals.start}; otherwise 0
 * @param partition the number of a StatefulSet's pods that a rolling update leaves alone; otherwise
 *     0
 * @param request the resource requests of one pod, including {@code pods: 1}
 * @param nodeConstraints the nodes that its pods may run on
 * @param apis the kinds that a member must serve, such as {@code apps/v1/Deployment}
 * @param volumes the volumes that it mounts
 * @param calls the services that it calls (annotation {@code portolan.dev/calls})
 * @param serves the services whose selectors match its pods
 * @param dependencies the objects to propagate with it: those that its pods refer to, and the
 *     services that select them
 * @param priority the priority of its pods
 * @param gang the gang with which it is scheduled all-or-nothing; empty if it is scheduled alone
 * @param overridden the members in which overrides or admission change the pods, or overrides fail
 */
@RecordBuilder
public record Workload(
        WorkloadRef ref,
        Map<String, String> labels,
        int replicas,
        int firstOrdinal,
        int partition,
        ResourceVector request,
        NodeConstraints nodeConstraints,
        PodTraits traits,
        Set<String> apis,
        List<VolumeRequirement> volumes,
        List<ServiceRef> calls,
        List<ServiceRef> serves,
        List<ResourceKey> dependencies,
        Priority priority,
        Optional<WorkloadGang> gang,
        Map<ClusterName, MemberDemand> overridden)
        implements WorkloadBuilder.With {
    /**
     * The annotation that lists the services which a workload calls, comma-separated, each as
     * {@code name} or {@code namespace/name}.
     */
    public static final String CALLS_ANNOTATION = "portolan.dev/calls";

    public Workload {
        if (replicas < 0) {
            throw new IllegalArgumentException(
                    ref + ": replicas must not be negative, but are " + replicas);
        }
        labels = ImmutableCopy.of(labels);
        apis = ImmutableCopy.of(apis);
        volumes = List.copyOf(volumes);
        calls = List.copyOf(calls);
        serves = List.copyOf(serves);
        dependencies = List.copyOf(dependencies);
        overridden = ImmutableCopy.of(overridden);
    }

    /** Returns the pods that the workload asks for in a member. */
    public MemberDemand demandOn(ClusterName member) {
        return overridden.getOrDefault(member, MemberDemand.of(this));
    }

    /** Returns true for a Job, a bare Pod, or a custom object like them. */
    public boolean runsOnce() {
        return ref.runsOnce() || traits.runsOnce();
    }

    /** Returns true if the pods mount a PersistentVolumeClaim, by name or from a claim template. */
    public boolean hasPersistentData() {
        return !volumes.isEmpty() || sharesClaim();
    }

    /** Returns true if all replicas mount one claim by name, which may exist only in a member. */
    public boolean sharesClaim() {
        return request.pods() > 0
                && Iterables.any(
                        dependencies, key -> key.type().equals(ResourceType.VOLUME_CLAIMS));
    }

    /** Returns the volumes of which each replica has its own. */
    public List<VolumeRequirement> claimTemplates() {
        return volumes.stream()
                .filter(volume ->
                        !dependencies.contains(
                                new ResourceKey(
                                        ResourceType.VOLUME_CLAIMS,
                                        ref.namespace(),
                                        volume.claim())))
                .toList();
    }

    /** Returns true if the policy keeps the replicas in the clusters that hold their volumes. */
    public boolean isPinnedToVolumes(PlacementPolicy policy) {
        return policy.spec().volumeAffinity() == VolumeAffinity.Required && hasPersistentData();
    }

    /**
     * Returns true if an update does not affect scheduling. Admission lets such updates pass, so
     * that finalizers can be removed from an object that exceeds a limit.
     */
    public static boolean hasSameInputs(Document before, Document after) {
        return before.at("spec").equals(after.at("spec"))
                && before.apiVersion().equals(after.apiVersion())
                && before.labels().equals(after.labels())
                && before.annotations().equals(after.annotations());
    }
}
