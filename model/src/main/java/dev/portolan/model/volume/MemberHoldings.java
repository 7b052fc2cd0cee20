package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The protected data that one member cluster holds, and that is at stake if the member or its
 * volume agent goes.
 *
 * @param primaries the qualified names of the applications that write their volumes there
 * @param copies a description of each replica, set of unreplicated writes and retained copy
 */
public record MemberHoldings(List<String> primaries, List<String> copies) {
    public MemberHoldings {
        primaries = List.copyOf(primaries);
        copies = List.copyOf(copies);
    }

    /**
     * Finds a member's share of the applications and retained copies.
     *
     * @param groups the member's own VolumeGroups, which also show copies that no status lists
     */
    public static MemberHoldings of(
            ClusterName member,
            List<ProtectedApplication> applications,
            List<RetainedCopy> retained,
            List<VolumeGroup> groups) {
        List<String> primaries = new ArrayList<>();
        Set<String> copies = new LinkedHashSet<>();
        Set<String> unlisted =
                groups.stream()
                        .map(group -> nameOf(GroupName.parse(group.spec().group())))
                        .collect(Collectors.toCollection(TreeSet::new));
        for (ProtectedApplication application : applications) {
            ProtectedApplication.Status status = application.status();
            String name = application.qualifiedName();
            if (Stream.of(status.primary(), status.target(), status.recovery().map(Recovery::to))
                    .anyMatch(Optional.of(member)::equals)) {
                primaries.add(name);
                unlisted.remove(name);
            } else if (status.replicas().stream()
                    .anyMatch(replica -> replica.member().equals(member))) {
                boolean hasAnother =
                        status.replicas().stream()
                                .anyMatch(replica ->
                                        replica.verified() && !replica.member().equals(member));
                copies.add((hasAnother ? "a replica of " : "the only replica of ") + name);
                unlisted.remove(name);
            }
            if (status.divergences().stream().anyMatch(kept -> kept.member().equals(member))) {
                copies.add("unreplicated writes of " + name);
            }
        }
        unlisted.forEach(name -> copies.add("snapshots of " + name));
        retained.stream()
                .filter(copy -> copy.status().member().equals(member))
                .forEach(copy -> copies.add("the retained snapshots of " + nameOf(copy.group())));
        return new MemberHoldings(primaries, List.copyOf(copies));
    }

    private static String nameOf(GroupName group) {
        return group.namespace() + "/" + group.application();
    }

    /**
     * Returns the primaries and the copies as noun phrases, such as {@code the primary of shop/db}.
     */
    public List<String> describe() {
        return Stream.concat(
                        primaries.stream().map(name -> "the primary of " + name), copies.stream())
                .toList();
    }
}
