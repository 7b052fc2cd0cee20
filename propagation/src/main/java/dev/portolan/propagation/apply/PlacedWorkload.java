package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.stream.Stream;

/** A Placement, with the key of the object that it places. */
public record PlacedWorkload(Placement placement, ResourceKey workload) {
    /**
     * @param definitions the CustomResourceDefinitions stored in the control cluster
     */
    public static PlacedWorkload of(Placement placement, List<Document> definitions) {
        Placement.Target target = placement.spec().workload();
        ResourceType type =
                ResourceTypeResolver.resolve(target.apiVersion(), target.kind(), definitions);
        return new PlacedWorkload(
                placement, new ResourceKey(type, placement.namespace(), target.name()));
    }

    /** Returns the placed object, and then its dependencies. */
    public Stream<ResourceKey> objects() {
        return placement.objects(workload);
    }

    /** Returns true for the placed object and its dependencies. */
    public boolean propagates(ResourceKey key) {
        return objects().anyMatch(key::equals);
    }

    public List<ClusterName> members() {
        return placement.members();
    }

    /** Returns true if the Placement asks for a copy of an object in a member. */
    public boolean sends(ResourceKey key, ClusterName member) {
        return members().contains(member)
                && (workload.equals(key)
                        || placement.spec().dependencies().stream()
                                .anyMatch(dependency ->
                                        dependency.goesTo(member)
                                                && dependency
                                                        .key(placement.namespace())
                                                        .equals(key)));
    }
}
