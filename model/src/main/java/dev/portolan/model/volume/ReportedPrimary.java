package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The member that runs a volume group as its primary, according to the members and not to the log.
 */
public record ReportedPrimary(ClusterName member, VolumeGroup group) {
    /**
     * Returns the primary of each group's newest epoch, from the watch caches of one namespace or
     * of all. A group between two primaries has none.
     */
    public static List<ReportedPrimary> in(
            MemberPort port, Collection<ClusterName> members, Namespace namespace) {
        Comparator<ReportedPrimary> order =
                Comparator.comparing((ReportedPrimary found) -> found.group.spec().epoch())
                        .thenComparing(ReportedPrimary::isPromoted);
        Map<ResourceKey, ReportedPrimary> newest = new TreeMap<>();
        for (ClusterName member : members) {
            port.cached(member, ResourceType.VOLUME_GROUPS)
                    .orElse(Map.of())
                    .forEach((key, object) -> {
                        if (namespace.isNone() || namespace.equals(key.namespace())) {
                            read(member, object)
                                    .ifPresent(found ->
                                            newest.merge(key, found, BinaryOperator.maxBy(order)));
                        }
                    });
        }
        return newest.values().stream().filter(ReportedPrimary::isPromoted).toList();
    }

    private static Optional<ReportedPrimary> read(ClusterName member, Document object) {
        try {
            return Optional.of(new ReportedPrimary(member, VolumeGroup.read(object)))
                    .filter(found -> found.name().namespace().equals(object.namespace()));
        } catch (DocumentException | IllegalArgumentException _) {
            return Optional.empty(); // No agent acts on such an object.
        }
    }

    private boolean isPromoted() {
        return group.spec().role() == VolumeGroup.Role.Primary;
    }

    /** Returns true if its agent has learned of a later epoch, as from a witness. */
    public boolean isSuperseded() {
        return group.status().epochSeen().compareTo(group.spec().epoch()) > 0;
    }

    public GroupName name() {
        return GroupName.parse(group.spec().group());
    }

    /** Returns the key of the group's ProtectedApplication. */
    public ResourceKey application() {
        return new ResourceKey(
                ResourceType.PROTECTED_APPLICATIONS, name().namespace(), name().application());
    }

    /** Returns true if the member has become the primary since an application had a status. */
    public boolean isNewsTo(ProtectedApplication.Status status) {
        return group.spec().epoch().compareTo(status.epoch()) > 0;
    }
}
