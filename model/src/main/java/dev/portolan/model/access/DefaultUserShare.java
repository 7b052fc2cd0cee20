package dev.portolan.model.access;

import java.time.Duration;

/** The share of a control node that each user gets unless the {@code fairness} settings differ. */
public final class DefaultUserShare {
    /** The average CPU use, in percent of all cores. */
    public static final int CPU_PERCENT = 3;

    /** The CPU time that a user can save up. */
    public static final Duration CPU_BURST = Duration.ofSeconds(10);

    /** The number of concurrent watches. */
    public static final int WATCHES = 500;

    private DefaultUserShare() {}
}
