package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** One member's VolumeGroup, from which a stale control cluster learns the latest grant. */
public record GroupReport(ClusterName member, VolumeGroup group) {
    /** Returns the reports in the watch caches. No agent acts on the unreadable ones. */
    public static Stream<GroupReport> in(MemberPort port, Collection<ClusterName> members) {
        List<GroupReport> reports = new ArrayList<>();
        for (ClusterName member : members) {
            port.cached(member, ResourceType.VOLUME_GROUPS)
                    .orElse(Map.of())
                    .values()
                    .forEach(object -> read(member, object).ifPresent(reports::add));
        }
        return reports.stream();
    }

    private static Optional<GroupReport> read(ClusterName member, Document object) {
        try {
            VolumeGroup group = VolumeGroup.read(object);
            return Optional.of(new GroupReport(member, group))
                    .filter(found -> found.name().namespace().equals(object.namespace()));
        } catch (DocumentException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns a report of each group's newest epoch, if possible that of its primary. */
    public static Collection<GroupReport> newest(Stream<GroupReport> reports) {
        BinaryOperator<GroupReport> newer =
                BinaryOperator.maxBy(
                        Comparator.comparing(GroupReport::epoch)
                                .thenComparing(GroupReport::isOfPrimary));
        Map<String, GroupReport> newest = new TreeMap<>();
        reports.forEach(report -> newest.merge(report.group.spec().group(), report, newer));
        return newest.values();
    }

    public boolean isSignedBy(FederationKey key) {
        return key.verifies(member, group.spec().grant(), group.spec().signature());
    }

    /** Returns true if the member was promoted in this epoch. It may have stepped down since. */
    public boolean isOfPrimary() {
        return group.spec().primary().equals(Optional.of(member))
                && group.spec().role() != VolumeGroup.Role.Candidate;
    }

    public Epoch epoch() {
        return group.spec().epoch();
    }

    /** Returns true if the spec or the agent, which hears from witnesses, has a later epoch. */
    public boolean knowsEpochAfter(Epoch other) {
        return epoch().compareTo(other) > 0 || group.status().epochSeen().compareTo(other) > 0;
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
        return epoch().compareTo(status.epoch()) > 0;
    }
}
