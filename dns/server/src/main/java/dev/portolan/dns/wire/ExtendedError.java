package dev.portolan.dns.wire;

/** The Extended DNS Errors (RFC 8914 §4) that this server adds to error responses. */
public enum ExtendedError {
    NOT_READY(14),
    PROHIBITED(18),
    NOT_AUTHORITATIVE(20),
    NO_REACHABLE_AUTHORITY(22),
    NETWORK_ERROR(23);

    @SuppressWarnings("ImmutableEnumChecker") // EdnsOption never modifies its array.
    private final EdnsOption option;

    ExtendedError(int code) {
        this.option = EdnsOption.extendedError(code, "");
    }

    public EdnsOption option() {
        return option;
    }
}
