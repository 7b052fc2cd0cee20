package dev.portolan.interpreters.patch;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The result of a JSON patch, merge patch or strategic merge patch. */
public sealed interface PatchResult {
    /** The object after the patch; the caller owns it. */
    record Patched(ObjectNode object) implements PatchResult {}

    /** The patch was not applied. */
    record Rejected(Reason reason, String message) implements PatchResult {}

    /** The cause of a rejection, which determines the HTTP status. */
    enum Reason {
        /** The patch document itself is invalid (HTTP 400). */
        MALFORMED,
        /** The patch is well-formed, but cannot be applied to this object (HTTP 422). */
        UNAPPLICABLE
    }
}
