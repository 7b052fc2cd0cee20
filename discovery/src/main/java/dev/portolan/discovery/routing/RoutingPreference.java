package dev.portolan.discovery.routing;

import dev.portolan.discovery.member.SlowStart;

/**
 * The parameters of one DNS query that control which member clusters are selected.
 *
 * @param spillPercent the load at which a member's traffic spills over to less loaded members
 * @param slot the query's slot, 0 to 9. Queries are spread evenly over the slots, and a member in
 *     {@link SlowStart} appears only in the low ones
 * @param policy the order among healthy members
 */
public record RoutingPreference(int spillPercent, int slot, Policy policy) {
    /** Selects every healthy member, regardless of load and slow start. */
    public static final RoutingPreference ANY =
            new RoutingPreference(RoutingPreference.NEVER_OVERLOADED, 0);

    /** The slot that excludes every member in slow start. */
    public static final int LAST_SLOT = SlowStart.FULL_SHARE - 1;

    /** A spillover threshold that no load reaches. */
    public static final int NEVER_OVERLOADED = 101;

    /** Creates a preference for the nearest member. */
    public RoutingPreference(int spillPercent, int slot) {
        this(spillPercent, slot, Nearest.FIRST);
    }

    /** A strategy for ordering and selecting healthy members. */
    public sealed interface Policy {
        /** Returns true if the answer depends on {@link RoutingPreference#slot}. */
        default boolean dependsOnSlot() {
            return this instanceof ByFreeCapacity;
        }
    }

    /**
     * Orders members by latency.
     *
     * @param marginMillis members whose latency exceeds the lowest by more than this are omitted
     */
    public record Nearest(double marginMillis) implements Policy {
        /** Orders by latency and omits no member. */
        public static final Nearest FIRST = new Nearest(Double.POSITIVE_INFINITY);
    }

    /**
     * Rotates the first position among members in proportion to their ready endpoints times their
     * free capacity. The others follow by latency.
     */
    public record ByFreeCapacity() implements Policy {}

    /** Returns a copy that ignores slow start and the latency margin, as headless services need. */
    public RoutingPreference forAllEndpoints() {
        return new RoutingPreference(spillPercent, 0);
    }
}
