package dev.portolan.model.resource;

/** Bounds the messages that Portolan stores, since they may quote input of any length. */
public final class MessageText {
    private static final int MAX_CHARACTERS = 2_048;
    private static final String ELLIPSIS = "...";

    private MessageText() {}

    /** Truncates a message to 2,048 characters. */
    public static String abbreviate(String message) {
        return abbreviate(message, MAX_CHARACTERS);
    }

    /**
     * Truncates a message to {@code maxCharacters}, including the ellipsis, without splitting a
     * code point.
     */
    public static String abbreviate(String message, int maxCharacters) {
        if (message.length() <= maxCharacters) {
            return message;
        }
        int end = maxCharacters - ELLIPSIS.length();
        return message.substring(0, Character.isLowSurrogate(message.charAt(end)) ? end - 1 : end)
                + ELLIPSIS;
    }
}
