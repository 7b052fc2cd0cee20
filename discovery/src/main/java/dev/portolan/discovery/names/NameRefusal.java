package dev.portolan.discovery.names;

/**
 * The reason why one entry of a GlobalName or DNSEndpoint is not served.
 *
 * @param field the entry's path, such as {@code spec.endpoints[2]}
 */
public record NameRefusal(String field, Reason reason, String message) {
    private static final int MAX_MESSAGE_LENGTH = 1024;

    /** Truncates the message, which quotes a tenant's input, so that it fits into a status. */
    public NameRefusal {
        message = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    }

    /** The reasons of the condition {@code Accepted=False}. */
    public enum Reason {
        Invalid,
        NotDelegated,
        Conflict,
        LimitExceeded
    }
}
