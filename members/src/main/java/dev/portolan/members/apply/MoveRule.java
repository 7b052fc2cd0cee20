package dev.portolan.members.apply;

import dev.portolan.model.cluster.ClusterName;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Paces the move of a workload between member clusters. The source scales down only as replicas become ready elsewhere, so the total stays at the requested count. Pure.
 */
public final class MoveRule {
    private MoveRule() {}

    /**
 * Returns the number of replicas that a member should run now. It exceeds the member's share while the replicas of other members are not ready. A workload that writes to volumes drops to its share immediately, because it must not run alongside its replacement.
 * @param copies the current counts in each Ready member
 */
    public static int replicas(Intent intent, ClusterName member, Map<ClusterName, Copy> copies) {
        int share = intent.shares().getOrDefault(member, 0);
        int here = copies.containsKey(member) ? copies.get(member).replicas() : 0;
        if (here <= share || intent.hasSingleWriter()) {
            return share;
        }
        int total = intent.shares().values().stream().mapToInt(Integer::intValue).sum();
        int missing = Math.max(intent.asked(), total) - share;
        for (Map.Entry<ClusterName, Integer> other : intent.shares().entrySet()) {
            Copy copy = copies.get(other.getKey());
            if (!other.getKey().equals(member) && copy != null) {
                missing -= Math.min(other.getValue(), copy.ready());
            }
        }
        return Math.clamp(share + (long) Math.max(0, missing), share, here);
    }

    /**
 * Returns the member whose copy must stop before a workload that writes to volumes may start on {@code member}.
 * @param copies the current counts in each Ready member; an unreachable member is not waited for, and is fenced by the volume's epoch instead
 */
    static Optional<ClusterName> waitsFor(
            Intent intent, ClusterName member, Map<ClusterName, Copy> copies) {
        if (!intent.hasSingleWriter()) {
            return Optional.empty();
        }
        return new TreeMap<>(copies)
                .entrySet().stream()
                        .filter(copy -> !copy.getKey().equals(member))
                        .filter(copy -> !intent.shares().containsKey(copy.getKey()))
                        .map(Map.Entry::getKey)
                        .findFirst();
    }
}
