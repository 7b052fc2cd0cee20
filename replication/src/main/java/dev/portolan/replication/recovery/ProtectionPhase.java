package dev.portolan.replication.recovery;

/**
 * The values of {@code ProtectedApplication.status.phase}. The primary is the member cluster that
 * writes the application's volumes.
 */
public enum ProtectionPhase {
    /** Replication is being set up, or too few members hold a usable snapshot. */
    Protecting,
    /** The primary is writable, and a failover would work now. */
    Protected,
    /** The primary is writable, but a failover would fail or lose too much. */
    Degraded,
    /** A failover would work, and the workload is scaled to zero. */
    Stopped,
    /** The primary is writable, but no pod is ready there. */
    Unavailable,
    /** The primary's claim has another volume than the one that it wrote, so no pod may start. */
    VolumeLost,
    /** Another member is taking over from a lost primary. */
    FailingOver,
    /** The primary role is returning to the preferred member. */
    FailingBack,
    /** The primary role is moving to another member at the request of a RecoveryOperation. */
    Relocating,
    /** The volumes are being rolled back to an older generation. */
    Restoring,
    /**
     * The primary's cluster is not ready and no failover has started. No other member may write.
     */
    Fenced,
    /** A failover has stopped, because nothing proves that the old primary no longer writes. */
    FencingUnverified;

    /** Returns true if the phase needs a person's attention. */
    public boolean isWarning() {
        return this == Degraded
                || this == Unavailable
                || this == VolumeLost
                || this == Fenced
                || this == FencingUnverified;
    }
}
