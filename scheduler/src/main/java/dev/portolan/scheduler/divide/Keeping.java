package dev.portolan.scheduler.divide;

import java.util.Arrays;
import java.util.List;

/**
 * Implements {@code avoidDisruption}: follows another strategy without moving running replicas. A scale-up adds to slots below their ideal share, and a scale-down removes from slots above it.
 */
public final class Keeping implements Division {
    private final Division division;

    public Keeping(Division division) {
        this.division = division;
    }

    @Override
    public int[] divide(int replicas, List<Slot> slots) {
        int[] kept = slots.stream().mapToInt(Slot::kept).toArray();
        long held = 0;
        for (int count : kept) {
            held += count;
        }
        if (held < replicas) {
            int[] shares = division.divide(replicas, slots);
            Levelling.raise(shares, slots, kept, replicas - Arrays.stream(shares).sum());
            return shares;
        }
        return division.divide(
                replicas,
                slots.stream()
                        .map(slot -> new Slot(slot.kept(), slot.current(), slot.weight()))
                        .toList());
    }
}
