package dev.portolan.scheduler.divide;

import java.util.Arrays;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Adjusts a division to a policy's maximum skew and minimum replicas by moving one replica at a
 * time. A slot is a cluster or a group of clusters, and its share is the number of replicas that it
 * gets. The shares are modified in place.
 *
 * <p>Each step takes logarithmic time, since a policy can force a step per replica.
 */
public final class ShareBounds {
    private ShareBounds() {}

    /**
     * Moves replicas from the fullest slot to the emptiest one with spare capacity, until they
     * differ by at most {@code maxSkew}. Ties favour the current placement, so that rescheduling
     * changes nothing.
     *
     * @param maxSkew 0 for no limit
     */
    public static void limitSkew(int[] shares, List<DivisionSlot> slots, int maxSkew) {
        if (maxSkew == 0 || shares.length < 2) {
            return;
        }
        IntSummaryStatistics range = Arrays.stream(shares).summaryStatistics();
        if (range.getMax() - range.getMin() <= maxSkew) {
            return;
        }
        Comparator<Integer> emptiestFirst =
                Comparator.<Integer>comparingInt(i -> shares[i])
                        .thenComparingInt(i -> -slots.get(i).current());
        var donors = new TreeSet<>(emptiestFirst.reversed().thenComparingInt(i -> i));
        var receivers = new TreeSet<>(emptiestFirst.thenComparingInt(i -> i));
        BiConsumer<Integer, Integer> add =
                (slot, replicas) -> {
                    donors.remove(slot);
                    receivers.remove(slot);
                    shares[slot] += replicas;
                    donors.add(slot);
                    if (shares[slot] < slots.get(slot).cap()) {
                        receivers.add(slot);
                    }
                };
        IntStream.range(0, shares.length).forEach(slot -> add.accept(slot, 0));
        while (!receivers.isEmpty()
                && shares[donors.first()] - shares[receivers.first()] > maxSkew) {
            int receiver = receivers.first();
            add.accept(donors.first(), -1);
            add.accept(receiver, 1);
        }
    }

    /**
     * Raises slots to their minimums. Slots that currently meet their minimum come first, then
     * those that run the most, then the rest by rank. The replicas come from the unassigned ones,
     * then from the largest surplus, then from the slots last in that order.
     *
     * @param floors the minimum of each slot, at most its capacity
     * @param unassigned the number of replicas that no slot has yet
     */
    public static void raiseToFloors(
            int[] shares, List<DivisionSlot> slots, int[] floors, int unassigned) {
        int spare = unassigned;
        PriorityQueue<Integer> donors = aboveFloors(shares, slots, floors);
        int last = shares.length - 1;
        int[] order =
                IntStream.range(0, floors.length)
                        .boxed()
                        .sorted(
                                Comparator.comparing(
                                                (Integer i) -> slots.get(i).current() < floors[i])
                                        .thenComparingInt(i ->
                                                slots.get(i).current() < floors[i]
                                                        ? -slots.get(i).current()
                                                        : 0))
                        .mapToInt(i -> i)
                        .toArray();
        for (int rank = 0; rank < order.length; rank++) {
            int slot = order[rank];
            int given = Math.clamp(floors[slot] - shares[slot], 0, spare);
            shares[slot] += given;
            spare -= given;
            while (shares[slot] < floors[slot]) {
                while (donors.isEmpty() && last > rank && shares[order[last]] == 0) {
                    last--;
                }
                if (donors.isEmpty() && last <= rank) {
                    return;
                }
                int donor = donors.isEmpty() ? order[last] : donors.remove();
                shares[donor]--;
                shares[slot]++;
                if (shares[donor] > floors[donor]) {
                    donors.add(donor);
                }
            }
        }
    }

    /**
     * Queues the slots above their floors: largest surplus first, then largest gain in this
     * division, then worst rank.
     */
    private static PriorityQueue<Integer> aboveFloors(
            int[] shares, List<DivisionSlot> slots, int[] floors) {
        var queue =
                new PriorityQueue<>(
                        Comparator.<Integer>comparingInt(i -> shares[i] - floors[i])
                                .thenComparingInt(i -> shares[i] - slots.get(i).current())
                                .thenComparingInt(i -> i)
                                .reversed());
        IntStream.range(0, shares.length).filter(i -> shares[i] > floors[i]).forEach(queue::add);
        return queue;
    }
}
