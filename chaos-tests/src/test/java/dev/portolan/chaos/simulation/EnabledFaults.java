package dev.portolan.chaos.simulation;

import java.util.EnumSet;
import java.util.Set;

/**
 * The kinds of fault that may occur in a simulation. The seed determines when and how often they
 * do.
 */
public record EnabledFaults(Set<SimulatedFault> kinds) {
    public EnabledFaults {
        kinds = Set.copyOf(kinds);
    }

    public static EnabledFaults all() {
        return new EnabledFaults(EnumSet.allOf(SimulatedFault.class));
    }

    public static EnabledFaults none() {
        return new EnabledFaults(Set.of());
    }

    public static EnabledFaults only(SimulatedFault first, SimulatedFault... others) {
        return new EnabledFaults(EnumSet.of(first, others));
    }

    boolean contains(SimulatedFault kind) {
        return kinds.contains(kind);
    }
}
