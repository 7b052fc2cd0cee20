package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.function.Supplier;

/**
 * The exception that aborts an invalid patch. Public methods of this package convert it to a result value.
 */
final class PatchFault extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final PatchResult.Reason reason;

    private PatchFault(PatchResult.Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static PatchFault malformed(String message) {
        return new PatchFault(PatchResult.Reason.MALFORMED, message);
    }

    static PatchFault unapplicable(String message) {
        return new PatchFault(PatchResult.Reason.UNAPPLICABLE, message);
    }

    /**
 * Runs a patch, and converts this exception to a rejected result.
 */
    static PatchResult outcome(Supplier<ObjectNode> patch) {
        try {
            return new PatchResult.Patched(patch.get());
        } catch (PatchFault fault) {
            return new PatchResult.Refused(fault.reason, String.valueOf(fault.getMessage()));
        }
    }
}
