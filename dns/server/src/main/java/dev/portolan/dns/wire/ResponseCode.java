package dev.portolan.dns.wire;

import java.util.Map;
import java.util.OptionalInt;

/** The DNS response codes (RFC 6895) and their mnemonics. */
public final class ResponseCode {
    public static final int NOERROR = 0;
    public static final int FORMERR = 1;
    public static final int SERVFAIL = 2;
    public static final int NXDOMAIN = 3;
    public static final int NOTIMP = 4;
    public static final int REFUSED = 5;
    public static final int YXDOMAIN = 6;
    public static final int BADVERS = 16;

    private static final Map<String, Integer> BY_NAME =
            Map.ofEntries(
                    Map.entry("NOERROR", NOERROR),
                    Map.entry("FORMERR", FORMERR),
                    Map.entry("SERVFAIL", SERVFAIL),
                    Map.entry("NXDOMAIN", NXDOMAIN),
                    Map.entry("NOTIMP", NOTIMP),
                    Map.entry("NOTIMPL", NOTIMP),
                    Map.entry("REFUSED", REFUSED),
                    Map.entry("YXDOMAIN", 6),
                    Map.entry("YXRRSET", 7),
                    Map.entry("NXRRSET", 8),
                    Map.entry("NOTAUTH", 9),
                    Map.entry("NOTZONE", 10),
                    Map.entry("BADSIG", 16),
                    Map.entry("BADVERS", BADVERS),
                    Map.entry("BADKEY", 17),
                    Map.entry("BADTIME", 18),
                    Map.entry("BADMODE", 19),
                    Map.entry("BADNAME", 20),
                    Map.entry("BADALG", 21),
                    Map.entry("BADTRUNC", 22),
                    Map.entry("BADCOOKIE", 23));

    private ResponseCode() {}

    /** Returns the code for an upper-case mnemonic, or empty if it is unknown. */
    public static OptionalInt parse(String name) {
        Integer code = BY_NAME.get(name);
        return code == null ? OptionalInt.empty() : OptionalInt.of(code);
    }

    /**
     * Returns the mnemonic, such as {@code NXDOMAIN}, or a generic form, such as {@code
     * RESERVED11}.
     */
    public static String name(int code) {
        return org.xbill.DNS.Rcode.string(code);
    }
}
