package dev.portolan.model.workload;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The pods that a workload asks for in one member, after overrides.
 *
 * @param replicas the count that applies if the policy duplicates the workload
 * @param request the resource requests of one pod
 * @param addedDependencies the objects that the copy refers to and the template does not
 * @param setsOrdinals whether the overrides number the pods of a StatefulSet
 * @param failure a sentence that names rule and member, if the overrides cannot be applied
 */
@RecordBuilder
public record MemberDemand(
        int replicas,
        ResourceVector request,
        NodeConstraints nodeConstraints,
        List<VolumeRequirement> volumes,
        List<ResourceKey> addedDependencies,
        boolean setsOrdinals,
        Optional<String> failure)
        implements MemberDemandBuilder.With {
    public MemberDemand {
        volumes = List.copyOf(volumes);
        addedDependencies = List.copyOf(addedDependencies);
    }

    /** Returns the demand that a parsed manifest states. */
    public static MemberDemand of(Workload workload) {
        return new MemberDemand(
                workload.replicas(),
                workload.request(),
                workload.nodeConstraints(),
                workload.volumes(),
                List.of(),
                /* setsOrdinals= */ false,
                Optional.empty());
    }

    /** Returns the demand of a copy that overrides have made of a template. */
    public static MemberDemand ofCopy(Workload copy, Workload template) {
        Set<ResourceKey> common = Set.copyOf(template.dependencies());
        return new MemberDemand(
                copy.replicas(),
                copy.request(),
                copy.nodeConstraints(),
                copy.volumes(),
                copy.dependencies().stream().filter(key -> !common.contains(key)).toList(),
                /* setsOrdinals= */ false,
                Optional.empty());
    }

    /**
     * Returns the demand of a member whose copy cannot be rendered. It has no node constraints,
     * because those of the running pods are unknown, and the template's could evict them.
     */
    public static MemberDemand failed(int replicas, ResourceVector request, String failure) {
        return new MemberDemand(
                replicas,
                request,
                NodeConstraints.NONE,
                List.of(),
                List.of(),
                /* setsOrdinals= */ false,
                Optional.of(failure));
    }
}
