package dev.portolan.model.override;

import dev.portolan.model.resource.MessageText;

/** A change cannot be applied to an object. The message is for the author of the rule. */
public final class OverrideException extends RuntimeException {
    private static final int MAX_CHARACTERS = 512;

    OverrideException(String message) {
        super(MessageText.abbreviate(message, MAX_CHARACTERS), null, false, false);
    }
}
