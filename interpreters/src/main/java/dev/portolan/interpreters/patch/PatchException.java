package dev.portolan.interpreters.patch;

import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.function.Supplier;

/**
 * The exception that aborts an invalid patch. The entry point of each kind of patch converts it to
 * a result value.
 */
public final class PatchException extends RuntimeException {
    private final PatchResult.Reason reason;

    private PatchException(PatchResult.Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public static PatchException malformed(String message) {
        return new PatchException(PatchResult.Reason.MALFORMED, message);
    }

    public static PatchException notApplicable(String message) {
        return new PatchException(PatchResult.Reason.UNAPPLICABLE, message);
    }

    /** Runs a patch, and converts this exception to a rejected result. */
    public static PatchResult toResult(Supplier<ObjectNode> patch) {
        try {
            return new PatchResult.Patched(patch.get());
        } catch (PatchException e) {
            return new PatchResult.Rejected(e.reason, String.valueOf(e.getMessage()));
        }
    }
}
