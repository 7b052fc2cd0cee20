package dev.portolan.dns.wire;

import org.xbill.DNS.Type;

import java.util.OptionalInt;

/** Numbers of record types (IANA, <i>Resource Record (RR) TYPEs</i>). */
public final class RecordType {
    public static final int A = 1;
    public static final int NS = 2;
    public static final int CNAME = 5;
    public static final int SOA = 6;
    public static final int PTR = 12;
    public static final int HINFO = 13;
    public static final int MX = 15;
    public static final int TXT = 16;
    public static final int AAAA = 28;
    public static final int SRV = 33;
    public static final int NAPTR = 35;
    public static final int DNAME = 39;
    public static final int OPT = 41;
    public static final int DS = 43;
    public static final int RRSIG = 46;
    public static final int NSEC = 47;
    public static final int DNSKEY = 48;
    public static final int NSEC3 = 50;
    public static final int NSEC3PARAM = 51;
    public static final int SVCB = 64;
    public static final int HTTPS = 65;
    public static final int TSIG = 250;
    public static final int IXFR = 251;
    public static final int AXFR = 252;
    public static final int ANY = 255;

    /** The Internet class. */
    public static final int CLASS_IN = 1;

    /** The CHAOS class, used for server information such as {@code version.bind}. */
    public static final int CLASS_CHAOS = 3;

    private RecordType() {}

    /** Returns the type for a case-insensitive mnemonic, or empty if it is unknown. */
    public static OptionalInt parse(String name) {
        int type = Type.value(name);
        return type < 0 ? OptionalInt.empty() : OptionalInt.of(type);
    }

    /**
     * Returns the mnemonic, such as {@code AAAA}, or the generic form, such as {@code TYPE65280}.
     */
    public static String name(int type) {
        return Type.string(type);
    }
}
