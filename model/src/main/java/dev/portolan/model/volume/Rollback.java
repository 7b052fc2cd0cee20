package dev.portolan.model.volume;

/** A member's part in rolling a volume group back to an older generation. */
public record Rollback(Stage stage, Generation generation) {
    /** The steps. In each, retention spares the newest generation at or below the number. */
    public enum Stage {
        /** The primary verifies the generation, and keeps the claims mounted on its node. */
        Prepare,
        /** The primary saves its volumes as a divergence, and replaces them with the generation. */
        Apply,
        /** A secondary keeps the generation that a failover would start from. */
        Keep
    }
}
