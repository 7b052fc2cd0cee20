package dev.portolan.dns.wire;

/** The flag bits of the DNS header (RFC 1035 §4.1.1, RFC 4035 §3). */
public final class HeaderFlags {
    public static final int AUTHORITATIVE = 0x0400;
    public static final int TRUNCATED = 0x0200;
    public static final int RECURSION_DESIRED = 0x0100;
    public static final int RECURSION_AVAILABLE = 0x0080;
    public static final int AUTHENTIC_DATA = 0x0020;
    public static final int CHECKING_DISABLED = 0x0010;

    /** The flags that a response copies from its query by default. */
    private static final int ECHOED = RECURSION_DESIRED | CHECKING_DISABLED;

    /**
     * The shift to the upper 16 bits of a reply's flags, which are never sent. A bit there records
     * that a plugin cleared RD or CD, so that the flag is not copied back from the query.
     */
    private static final int SUPPRESS_SHIFT = 16;

    private HeaderFlags() {}

    /**
     * Returns the flags to send: those of the reply, plus the echoed query flags that it does not
     * suppress.
     */
    public static int forResponse(int queryFlags, int replyFlags) {
        return (queryFlags & ECHOED & ~(replyFlags >>> SUPPRESS_SHIFT)) | (replyFlags & 0xffff);
    }

    /** Returns a reply's flags with one flag set or cleared, regardless of the query. */
    static int withOverride(int flags, int flag, boolean set) {
        return with(with(flags, flag, set), (flag & ECHOED) << SUPPRESS_SHIFT, !set);
    }

    static int with(int flags, int flag, boolean set) {
        return set ? flags | flag : flags & ~flag;
    }
}
