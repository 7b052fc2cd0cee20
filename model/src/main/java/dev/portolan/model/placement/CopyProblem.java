package dev.portolan.model.placement;

/** The reason why a member does not have the current version of an object. */
public record CopyProblem(Reason reason, String message) {
    public enum Reason {
        /** The write is deferred. */
        Waiting,
        /** An override cannot be applied, or admission denies its result. */
        OverrideFailed,
        /** The member has an object of that name which this federation does not manage. */
        AlreadyExists,
        /** The member's validation has refused the manifest. */
        Invalid,
        /** The member has answered the write with another error, as of admission. */
        Refused,
        /** The write has failed for any other reason. */
        WriteFailed
    }
}
