package dev.portolan.model.workload;

import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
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
 * @param missing a device or class that the pods need, in words that follow "has no"
 */
@RecordBuilder
public record MemberDemand(
        int replicas,
        ResourceVector request,
        NodeConstraints nodeConstraints,
        PodTraits traits,
        List<VolumeRequirement> volumes,
        List<ResourceKey> addedDependencies,
        boolean setsOrdinals,
        Optional<String> failure,
        Optional<String> missing)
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
                workload.traits(),
                workload.volumes(),
                List.of(),
                /* setsOrdinals= */ false,
                Optional.empty(),
                Optional.empty());
    }

    /** Returns the demand of a copy that overrides have made of a template. */
    public static MemberDemand ofCopy(Workload copy, Workload template) {
        Set<ResourceKey> common = Set.copyOf(template.dependencies());
        return new MemberDemand(
                copy.replicas(),
                copy.request(),
                copy.nodeConstraints(),
                copy.traits(),
                copy.volumes(),
                copy.dependencies().stream().filter(key -> !common.contains(key)).toList(),
                /* setsOrdinals= */ false,
                Optional.empty(),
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
                PodTraits.NONE,
                List.of(),
                List.of(),
                /* setsOrdinals= */ false,
                Optional.of(failure),
                Optional.empty());
    }

    /** Returns the pods as a member would create them. */
    public MemberDemand admittedBy(PodAdmission admission, Namespace namespace) {
        ResourceVector defaults = admission.defaultRequests().get(namespace.name());
        ResourceVector filled =
                defaults == null ? request : traits.unsetRequests().fill(request, defaults);
        return admission
                .runtimeClasses()
                .map(known -> known.get(traits.runtimeClass()))
                .map(runtime ->
                        withRequest(filled.plus(runtime.overhead()))
                                .withNodeConstraints(
                                        nodeConstraints.and(
                                                runtime.nodeSelector(), runtime.tolerations())))
                .orElseGet(() -> withRequest(filled));
    }
}
