package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.function.Supplier;

/**
 * The exception that aborts an invalid patch. Public methods of this package convert it to a result
 * value.
 */
final class PatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final PatchResult.Reason reason;

    private PatchException(PatchResult.Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static PatchException malformed(String message) {
        return new PatchException(PatchResult.Reason.MALFORMED, message);
    }

    static PatchException notApplicable(String message) {
        return new PatchException(PatchResult.Reason.UNAPPLICABLE, message);
    }

    /** Runs a patch, and converts this exception to a rejected result. */
    static PatchResult toResult(Supplier<ObjectNode> patch) {
        try {
            return new PatchResult.Patched(patch.get());
        } catch (PatchException e) {
            return new PatchResult.Rejected(e.reason, String.valueOf(e.getMessage()));
        }
    }
}
