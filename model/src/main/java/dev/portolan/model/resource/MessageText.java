package dev.portolan.model.resource;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The wording of counts and lists in messages for people, and the bound on their length. */
public final class MessageText {
    private static final int MAX_CHARACTERS = 2_048;
    private static final String ELLIPSIS = "...";

    /** Leaves room for a prefix within {@link #MAX_CHARACTERS}. */
    private static final int MAX_CHARACTERS_AFTER_PREFIX = 1_600;

    private static final int MAX_NAME_CHARACTERS = 253;
    private static final int MAX_LISTED = 20;

    private MessageText() {}

    /** Returns {@code 1 pod} or {@code 2 pods}, for a noun with a regular plural. */
    public static String count(long count, String noun) {
        return count(count, noun, noun + "s");
    }

    /**
     * Returns the number with the words that agree with it: {@code 1 pod is}, {@code 2 pods are}.
     */
    public static String count(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }

    /** Returns {@code a, b and c} for up to 20 items, or {@code none}. */
    public static String list(Collection<?> items) {
        return list(items, MAX_LISTED);
    }

    /** Lists the first items, and counts the others: {@code a, b and 7 more}. */
    public static String list(Collection<?> items, int maxListed) {
        List<String> parts = new ArrayList<>();
        items.stream().limit(maxListed).forEach(item -> parts.add(item.toString()));
        if (items.size() > maxListed) {
            parts.add((items.size() - maxListed) + " more");
        }
        String last = parts.isEmpty() ? "none" : parts.removeLast();
        return parts.isEmpty() ? last : String.join(", ", parts) + " and " + last;
    }

    /** Lists labels or annotations by key: {@code a=1 and b=2}. */
    public static String pairs(Map<String, String> entries) {
        return list(new TreeMap<>(entries).entrySet());
    }

    /** Truncates a message to 2,048 characters, since it may quote input of any length. */
    public static String abbreviate(String message) {
        return abbreviate(message, MAX_CHARACTERS);
    }

    /**
     * Truncates a member's text that should be a name or an ID to the longest name in Kubernetes.
     */
    public static String abbreviateName(String name) {
        return abbreviate(name, MAX_NAME_CHARACTERS);
    }

    /** Keeps both ends of a long message, since the cause, a status code or a hint comes last. */
    public static String abbreviateMiddle(String message) {
        return abbreviateMiddle(message, MAX_CHARACTERS_AFTER_PREFIX);
    }

    /**
     * Removes the middle of a message, so that it has at most {@code maxCharacters}, including the
     * ellipsis. No code point is split.
     */
    public static String abbreviateMiddle(String message, int maxCharacters) {
        if (message.length() <= maxCharacters) {
            return message;
        }
        int tail = message.length() - maxCharacters / 2;
        return abbreviate(message, maxCharacters / 2)
                + message.substring(
                        Character.isLowSurrogate(message.charAt(tail)) ? tail + 1 : tail);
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

    /** Escapes the bytes of a name that are not printable ASCII, so that it is safe in a log. */
    public static String printable(String name) {
        var text = new StringBuilder();
        name.chars()
                .forEach(c ->
                        text.append(
                                (c >= ' ' && c <= '~' && c != '"')
                                        ? Character.toString(c)
                                        : "\\x%02x".formatted(c)));
        return text.toString();
    }
}
