package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;

/** One object in one member cluster. */
public record CopyKey(ClusterName member, ResourceKey object) implements Comparable<CopyKey> {
    @Override
    public int compareTo(CopyKey other) {
        int byMember = member.compareTo(other.member);
        return byMember != 0 ? byMember : object.compareTo(other.object);
    }
}
