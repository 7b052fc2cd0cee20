package dev.portolan.scheduler;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.divide.BestSubset;
import dev.portolan.scheduler.divide.DivisionSlot;
import dev.portolan.scheduler.divide.DivisionStrategy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses the slots (clusters or groups of clusters) that one spread level divides replicas among.
 *
 * @param mayGrow whether any member has a node autoscaler
 */
record SlotChooser(ReplicaRule replicaRule, DivisionStrategy division, boolean mayGrow) {
    /**
     * Returns the indexes of the best slots that together fit the replicas, ascending. Slots that
     * need no new nodes are preferred, but running replicas do not move to spare their cluster new
     * nodes.
     */
    int[] choose(SpreadRule rule, int replicas, List<DivisionSlot> slots) {
        if (!mayGrow || slots.stream().noneMatch(slot -> slot.growth() > 0)) {
            return chooseByCaps(rule, replicas, slots);
        }
        List<DivisionSlot> existing = slots.stream().map(DivisionSlot::withoutGrowth).toList();
        int[] chosen = chooseByCaps(rule, replicas, existing);
        if (suffices(chosen, rule, replicas, existing) && includesAllInUse(chosen, slots)) {
            // Prescribed shares make the chosen slots grow, which the next decision would see.
            List<DivisionSlot> grown = new ArrayList<>(existing);
            Arrays.stream(chosen).forEach(i -> grown.set(i, slots.get(i)));
            boolean isFirst = slots.stream().allMatch(slot -> slot.current() == 0);
            return isFirst && replicaRule.division().fixesShares()
                    ? chooseByCaps(rule, replicas, grown)
                    : chosen;
        }
        List<DivisionSlot> growingInPlace =
                slots.stream()
                        .map(slot -> slot.current() > 0 ? slot : slot.withoutGrowth())
                        .toList();
        chosen = chooseByCaps(rule, replicas, growingInPlace);
        return suffices(chosen, rule, replicas, growingInPlace)
                ? chosen
                : chooseByCaps(rule, replicas, slots);
    }

    /** Returns true if the slots fit the replicas, and are as many as the rule wants to use. */
    private boolean suffices(
            int[] chosen, SpreadRule rule, int replicas, List<DivisionSlot> slots) {
        boolean usesAllAllowed =
                replicaRule.division().fixesShares()
                        || rule.maxSkew() > 0
                        || replicaRule.hasBounds();
        return Arrays.stream(chosen).mapToLong(i -> slots.get(i).cap()).sum() >= replicas
                && chosen.length
                        >= (usesAllAllowed ? rule.allowedGroups(slots.size()) : rule.minGroups());
    }

    private static boolean includesAllInUse(int[] chosen, List<DivisionSlot> slots) {
        return IntStream.range(0, slots.size())
                .allMatch(i -> slots.get(i).current() == 0 || Arrays.binarySearch(chosen, i) >= 0);
    }

    /** For an even division, prefers slots that each fit an equal share. */
    private int[] chooseByCaps(SpreadRule rule, int replicas, List<DivisionSlot> slots) {
        int[] caps = new int[slots.size()];
        Arrays.setAll(caps, i -> slots.get(i).cap());
        int maxGroups = rule.allowedGroups(caps.length);
        if (replicaRule.division() == ReplicaRule.Division.Pack
                && !replicaRule.hasBounds()
                && rule.minGroups() > 1
                && rule.maxSkew() == 0) {
            int[] packed = pack(rule.minGroups(), replicas, slots, caps);
            if (packed.length > 0 && packed.length < maxGroups) {
                return packed;
            }
        }
        if (maxGroups == caps.length) {
            return IntStream.range(0, maxGroups).toArray();
        }
        int share = division.maxShare(replicas, maxGroups);
        if (share < replicas) {
            int[] cappedShares = Arrays.stream(caps).map(cap -> Math.min(cap, share)).toArray();
            int[] chosen = BestSubset.choose(cappedShares, maxGroups, replicas);
            if (Arrays.stream(chosen).map(c -> cappedShares[c]).sum() >= replicas) {
                return chosen;
            }
        }
        return BestSubset.choose(caps, maxGroups, replicas);
    }

    /**
     * Returns the best slots if the minimum number of them fits all replicas and includes every
     * slot in use. Otherwise returns an empty array.
     */
    private static int[] pack(int minGroups, int replicas, List<DivisionSlot> slots, int[] caps) {
        int inUse = (int) slots.stream().filter(slot -> slot.current() > 0).count();
        int[] best = BestSubset.choose(caps, Math.max(minGroups, inUse), replicas);
        boolean isEnough = Arrays.stream(best).mapToLong(i -> caps[i]).sum() >= replicas;
        return isEnough && includesAllInUse(best, slots) ? best : new int[0];
    }
}
