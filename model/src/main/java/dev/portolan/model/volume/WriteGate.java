package dev.portolan.model.volume;

import dev.portolan.model.resource.Namespace;

/**
 * The fence between a pod and its volumes in a member cluster. Every write passes through it. The
 * member's agent closes it whenever the member cannot prove that it is still the primary.
 * Thread-safe.
 */
public interface WriteGate {
    /**
     * Runs {@code write} if the claim is currently writable. The gate does not close or freeze
     * while a write runs.
     *
     * @return the epoch in which the write ran, or the reason why it was denied
     */
    Permit tryWrite(Namespace namespace, String claim, EpochWrite write);

    /**
     * A write that receives the current fencing epoch, or {@link Epoch#NONE} for an unprotected
     * claim.
     */
    @FunctionalInterface
    interface EpochWrite {
        void run(Epoch epoch);
    }

    sealed interface Permit {}

    record Permitted(Epoch epoch) implements Permit {}

    /** The write was not run. */
    record Denied(String reason) implements Permit {}

    /** The gate of a member without protected volumes. */
    WriteGate OPEN =
            (namespace, claim, write) -> {
                write.run(Epoch.NONE);
                return new Permitted(Epoch.NONE);
            };
}
