package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.DClass;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.util.Arrays;

/**
 * Builds NSEC records for compact denial of existence (RFC 9824, formerly <i>black lies</i>), which needs no knowledge of the rest of the zone. The record claims that the name exists without the queried type, and its next name is the name's immediate successor.
 */
final class Denial {
    private static final int[] ANYWHERE = {
        Type.A,
        Type.HINFO,
        Type.TXT,
        Type.AAAA,
        Type.LOC,
        Type.SRV,
        Type.CERT,
        Type.SSHFP,
        Type.RRSIG,
        Type.NSEC,
        Type.TLSA,
        Type.HIP,
        Type.OPENPGPKEY,
        Type.SPF
    };
    private static final int[] AT_THE_TOP = {
        Type.A,
        Type.NS,
        Type.SOA,
        Type.HINFO,
        Type.MX,
        Type.TXT,
        Type.AAAA,
        Type.LOC,
        Type.SRV,
        Type.CERT,
        Type.SSHFP,
        Type.RRSIG,
        Type.NSEC,
        Type.DNSKEY,
        Type.TLSA,
        Type.HIP,
        Type.OPENPGPKEY,
        Type.SPF
    };
    private static final int[] AT_A_CUT = {Type.NS, Type.RRSIG, Type.NSEC};

    /**
 * The pseudo-type that marks a nonexistent name (RFC 9824 §3.1). dnsjava has no constant for it.
 */
    private static final int NXNAME = 128;

    private static final int[] NOWHERE = {Type.RRSIG, Type.NSEC, NXNAME};

    private Denial() {}

    /**
 * Returns an NSEC record that lists all common types except {@code type}.
 */
    static ResourceRecord of(DomainName name, int type, DomainName zone, long ttl) {
        int[] usual = name.equals(zone) ? AT_THE_TOP : ANYWHERE;
        return nsec(name, ttl, Arrays.stream(usual).filter(one -> one != type).toArray());
    }

    /**
 * Returns an NSEC record with the NXNAME type, from which a resolver can infer NXDOMAIN.
 */
    static ResourceRecord ofName(DomainName name, long ttl) {
        return nsec(name, ttl, NOWHERE);
    }

    /**
 * Returns an NSEC record that proves that a delegation has no DS record.
 */
    static ResourceRecord ofInsecureDelegation(DomainName name, long ttl) {
        return nsec(name, ttl, AT_A_CUT);
    }

    private static ResourceRecord nsec(DomainName name, long ttl, int[] types) {
        try {
            Name owner = new Name(name.toWire());
            // If another label would exceed the 255-byte limit, use the owner as the next name.
            Name next = name.length() > 253 ? owner : Name.fromString("\\000", owner);
            return ResourceRecord.of(new NSECRecord(owner, DClass.IN, ttl, next, types));
        } catch (IOException e) {
            throw new IllegalStateException("invalid domain name: " + name, e);
        }
    }
}
