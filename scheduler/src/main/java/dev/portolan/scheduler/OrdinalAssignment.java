package dev.portolan.scheduler;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.OrdinalRange;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.VolumeLocation;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives each member of a divided StatefulSet its own range of ordinals. Pods without claims of
 * their own are renumbered to fit the policy's shares, unless they are below the partition. For the
 * others, {@link OrdinalDivision} fits the shares to the ordinals. For one decision and thread.
 */
final class OrdinalAssignment {
    private static final String REPEATED =
            "ordinals repeat in several members, because their pods keep the claims that they have";
    private static final String ADJUSTED =
            "pods keep their ordinals and claims, so a member can gain or lose only the ordinals at"
                    + " the ends of its range";
    private static final String PARTITIONED =
            "pods below the partition stay in their members where possible, to keep their version";

    private static final String FULL =
            "pods keep their ordinals, because a member has no room to renumber them";

    private final ClusterRanking ranking;
    private final PlacementRequest request;
    private final ReplicaAllocation preferred;
    private final List<ClusterReplicas> shares;
    private final OrdinalRange wanted;
    private final Map<ClusterName, OrdinalRange> running;

    /** The running ordinals, and those that must resume where their claims are. */
    private final Map<ClusterName, OrdinalRange> reserved;

    OrdinalAssignment(ClusterRanking ranking, ReplicaAllocation preferred) {
        this.ranking = ranking;
        this.preferred = preferred;
        request = ranking.context().request();
        // Full members come first, because the member with the highest ordinals grows.
        shares =
                Arrays.stream(preferred.chosen())
                        .boxed()
                        .sorted(
                                Comparator.comparing(
                                        c -> preferred.share(c) < ranking.maxReplicas(c)))
                        .map(c ->
                                new ClusterReplicas(
                                        ranking.context().member(c).name(), preferred.share(c)))
                        .filter(share -> share.replicas() > 0)
                        .toList();
        wanted = OrdinalRange.of(request.workload().firstOrdinal(), request.workload().replicas());
        running =
                request.current()
                        .map(placement -> placement.spec().assignedOrdinals(wanted.start()))
                        .orElse(Map.of());
        reserved = new TreeMap<>(running);
    }

    /**
     * Returns the allocation with its ordinals.
     *
     * @param unpinned the division that the policy would make without regard to volumes
     */
    ReplicaAllocation assign(ReplicaAllocation unpinned) {
        boolean hasClaims = !request.workload().claimTemplates().isEmpty();
        if (hasClaims && request.mustStayWithVolumes()) {
            request.current().ifPresent(this::reserveRetained);
            reserveClaimed();
        }
        if (!isDivided() || shares.isEmpty() || (!hasClaims && isUnchanged())) {
            return numbered(preferred, grownInPlace(), "");
        }
        Map<ClusterName, OrdinalRange> split = wanted.split(shares, running);
        if (!hasClaims && movesPartitionedPods(split)) {
            var kept = OrdinalDivision.best(ranking, preferred, unpinned, running, running);
            if (kept.allocation().unplaced() <= preferred.unplaced()) {
                return numbered(kept.allocation(), kept.ranges(), PARTITIONED);
            }
        }
        if (!hasClaims && allowsAnyShares() && renumbersFullMember(split)) {
            var kept = OrdinalDivision.best(ranking, preferred, unpinned, running, running);
            ReplicaAllocation result = kept.allocation();
            if (result.unplaced() <= preferred.unplaced()
                    && Arrays.stream(result.chosen())
                            .allMatch(c -> result.share(c) <= ranking.maxReplicas(c))) {
                return numbered(result, kept.ranges(), FULL);
            }
        }
        if (!hasClaims || reserved.isEmpty()) {
            return numbered(preferred, split, "");
        }
        if (overlap(reserved.values())) {
            Map<ClusterName, OrdinalRange> former = formerRanges();
            Map<ClusterName, OrdinalRange> staying = new TreeMap<>(running);
            staying.keySet().retainAll(former.keySet());
            staying.replaceAll((member, own) -> own.intersect(former.getOrDefault(member, own)));
            // A member that runs alone has the newest data of all its pods.
            if (!former.isEmpty() && (running.size() != 1 || staying.equals(running))) {
                reserved.putAll(former);
                return numbered(
                        OrdinalDivision.best(ranking, preferred, unpinned, staying, former));
            }
            return numbered(preferred, grownInPlace(), shares.size() > 1 ? REPEATED : "");
        }
        if (isPermittedMove(split) && !movesPartitionedPods(split)) {
            return numbered(preferred, split, "");
        }
        return numbered(OrdinalDivision.best(ranking, preferred, unpinned, running, reserved));
    }

    /**
     * Returns true if a pod below the partition would leave its member. Each copy has its own
     * current revision, so in another member the pod may start at the newest version. The failover
     * of an unhealthy application comes first.
     */
    private boolean movesPartitionedPods(Map<ClusterName, OrdinalRange> split) {
        if (request.workload().partition() <= 0
                || overlap(running.values())
                || !request.failedMembers().isEmpty()) {
            return false;
        }
        OrdinalRange held =
                OrdinalRange.of(wanted.start(), request.workload().partition()).intersect(wanted);
        return running.entrySet().stream()
                .anyMatch(own -> {
                    OrdinalRange pods = own.getValue().intersect(held);
                    OrdinalRange next = split.getOrDefault(own.getKey(), OrdinalRange.of(0, 0));
                    return pods.intersect(next).size() < pods.size();
                });
    }

    private boolean allowsAnyShares() {
        PlacementPolicy.Spec policy = request.policy().spec();
        ReplicaRule rule = policy.replicas();
        return Stream.of(
                        policy.clusterGroups(),
                        policy.spread(),
                        rule.perCluster(),
                        request.failedMembers())
                .allMatch(Collection::isEmpty);
    }

    /** Kubernetes starts the pods of a new range before it stops those of the old one. */
    private boolean renumbersFullMember(Map<ClusterName, OrdinalRange> split) {
        SchedulingContext context = ranking.context();
        return !overlap(running.values())
                && split.entrySet().stream()
                        .anyMatch(entry -> {
                            OrdinalRange next = entry.getValue();
                            OrdinalRange own = running.getOrDefault(entry.getKey(), next);
                            return !own.nestsWith(next)
                                    && own.size() + next.size() - own.intersect(next).size()
                                            > context.fit()
                                                    .maxPods(
                                                            context.fleet()
                                                                    .indexOf(entry.getKey()));
                        });
    }

    /** Returns the ranges from before Duplicate, of the members that still have volumes. */
    private Map<ClusterName, OrdinalRange> formerRanges() {
        Map<ClusterName, Long> former =
                Maps.filterKeys(
                        request.current()
                                .map(placement -> placement.status().formerOrdinals())
                                .orElse(Map.of()),
                        reserved::containsKey);
        var starts = new TreeSet<>(former.values());
        return Map.copyOf(
                Maps.transformValues(
                        former,
                        start ->
                                new OrdinalRange(
                                        start,
                                        Objects.requireNonNullElse(
                                                starts.higher(start), wanted.end()))));
    }

    private ReplicaAllocation numbered(OrdinalDivision division) {
        ReplicaAllocation result = division.allocation();
        return numbered(result, division.ranges(), result.equals(preferred) ? "" : ADJUSTED);
    }

    private ReplicaAllocation numbered(
            ReplicaAllocation allocation, Map<ClusterName, OrdinalRange> ranges, String note) {
        Map<ClusterName, OrdinalRange> all = new HashMap<>(ranges);
        if (request.mustStayWithVolumes()) {
            reserved.forEach(all::putIfAbsent);
        }
        allocation.setOrdinals(wanted.startsOf(all), note);
        return allocation;
    }

    /** Protected volumes have one primary, which runs all pods. */
    private boolean isDivided() {
        return request.policy().spec().replicas().mode() == ReplicaRule.Mode.Divide
                && request.volumes().stream().noneMatch(VolumeLocation::primary)
                && request.workload().overridden().values().stream()
                        .noneMatch(MemberDemand::setsOrdinals);
    }

    private boolean isUnchanged() {
        return shares.size() == running.size()
                && shares.stream()
                        .allMatch(share ->
                                running.containsKey(share.cluster())
                                        && running.get(share.cluster()).size() == share.replicas()
                                        && running.get(share.cluster()).nestsWith(wanted));
    }

    private void reserveRetained(Placement current) {
        Function<ClusterName, Long> startIn =
                member -> current.spec().ordinals().getOrDefault(member, wanted.start());
        Map<ClusterName, Integer> counts = current.replicasWithVolumes();
        var starts = new TreeSet<>(counts.keySet().stream().map(startIn).toList());
        request.claims().replicas().values().forEach(claimed -> starts.add(claimed.start()));
        counts.forEach((member, count) -> {
            // After the template's first ordinal has risen, a count includes volumes below the
            // range.
            long start = startIn.apply(member);
            long end =
                    Math.min(
                            start + count,
                            Objects.requireNonNullElse(starts.higher(start), Long.MAX_VALUE));
            reserved.merge(
                    member,
                    new OrdinalRange(start, end),
                    (live, kept) -> live.size() > kept.size() ? live : kept);
        });
    }

    /**
     * Adds the claims that the Placement does not know, unless another member has their ordinal.
     */
    private void reserveClaimed() {
        Map<ClusterName, OrdinalRange> claimed = new TreeMap<>(request.claims().replicas());
        claimed.keySet().retainAll(request.pinnedByVolumes().keySet());
        if (reserved.isEmpty()) {
            reserved.putAll(claimed);
            return;
        }
        claimed.forEach(this::reserve);
    }

    private void reserve(ClusterName member, OrdinalRange claims) {
        OrdinalRange own = reserved.getOrDefault(member, OrdinalRange.of(claims.end() - 1, 1));
        long start = Math.min(own.start(), claims.start());
        long end = Math.max(own.end(), claims.end());
        for (OrdinalRange other :
                Maps.filterKeys(reserved, name -> !member.equals(name)).values()) {
            if (other.end() <= own.start()) {
                start = Math.max(start, other.end());
            } else if (other.start() >= own.end()) {
                end = Math.min(end, other.start());
            } else {
                return;
            }
        }
        reserved.put(member, new OrdinalRange(start, end));
    }

    private static boolean overlap(Collection<OrdinalRange> ranges) {
        List<OrdinalRange> sorted =
                ranges.stream().sorted(Comparator.comparingLong(OrdinalRange::start)).toList();
        return IntStream.range(1, sorted.size())
                .anyMatch(i -> sorted.get(i).start() < sorted.get(i - 1).end());
    }

    /** Returns ranges that may overlap. Each keeps its pods, and grows toward the first ordinal. */
    private Map<ClusterName, OrdinalRange> grownInPlace() {
        Map<ClusterName, OrdinalRange> ranges = new HashMap<>();
        for (ClusterReplicas share : shares) {
            OrdinalRange own =
                    running.getOrDefault(
                            share.cluster(), reserved.getOrDefault(share.cluster(), wanted));
            long start =
                    Math.min(own.start(), Math.min(own.end(), wanted.end()) - share.replicas());
            ranges.put(
                    share.cluster(),
                    OrdinalRange.of(Math.max(wanted.start(), start), share.replicas()));
        }
        return ranges;
    }

    /**
     * Returns true if pods that may leave their claims go to a new member or leave one, and no
     * member both gains and loses pods. Scaling is no reason to move.
     */
    private boolean isPermittedMove(Map<ClusterName, OrdinalRange> split) {
        return !request.mustStayWithVolumes()
                && !split.keySet().equals(running.keySet())
                && running.values().stream().allMatch(own -> own.intersect(wanted).equals(own))
                && running.values().stream().mapToInt(OrdinalRange::size).sum()
                        == preferred.placed()
                && running.entrySet().stream()
                        .allMatch(own ->
                                own.getValue()
                                        .nestsWith(
                                                split.getOrDefault(own.getKey(), own.getValue())));
    }
}
