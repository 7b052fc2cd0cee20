package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.DClass;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.Type;

import java.util.Arrays;

/**
 * Builds NSEC records for compact denial of existence (RFC 9824, formerly <i>black lies</i>), which
 * needs no knowledge of the rest of the zone. The record claims that the name exists without the
 * queried type, and its next name is the name's immediate successor.
 */
final class CompactDenial {
    private static final int[] NON_APEX_TYPES = {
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
    private static final int[] APEX_TYPES = {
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
    private static final int[] DELEGATION_TYPES = {Type.NS, Type.RRSIG, Type.NSEC};

    /**
     * The pseudo-type that marks a nonexistent name (RFC 9824 §3.1). dnsjava has no constant for
     * it.
     */
    private static final int NXNAME = 128;

    private static final int[] NXDOMAIN_TYPES = {Type.RRSIG, Type.NSEC, NXNAME};

    private static final int MAX_LABEL_LENGTH = 63;

    private CompactDenial() {}

    /** Returns an NSEC record that lists all common types except {@code type}, and always NSEC. */
    static ResourceRecord forNoData(DomainName name, int type, DomainName zone, long ttl) {
        int[] commonTypes = name.equals(zone) ? APEX_TYPES : NON_APEX_TYPES;
        return nsec(
                name,
                ttl,
                Arrays.stream(commonTypes)
                        .filter(candidate -> candidate != type || type == Type.NSEC)
                        .toArray());
    }

    /** Returns an NSEC record with the NXNAME type, from which a resolver can infer NXDOMAIN. */
    static ResourceRecord forNxDomain(DomainName name, long ttl) {
        return nsec(name, ttl, NXDOMAIN_TYPES);
    }

    /** Returns an NSEC record that proves that a delegation has no DS record. */
    static ResourceRecord forInsecureDelegation(DomainName name, long ttl) {
        return nsec(name, ttl, DELEGATION_TYPES);
    }

    private static ResourceRecord nsec(DomainName name, long ttl, int[] types) {
        return ResourceRecord.of(
                new NSECRecord(name.toName(), DClass.IN, ttl, successor(name).toName(), types));
    }

    /**
     * Returns the next possible name in canonical order (RFC 4471 §3.1.2). With any other next
     * name, an attacker could replay the signed record to deny names that exist.
     */
    private static DomainName successor(DomainName name) {
        if (name.length() + 2 <= DomainName.MAX_LENGTH) {
            return DomainName.below(name, "\0");
        }
        for (DomainName current = name; !current.isRoot(); current = current.parent()) {
            DomainName parent = current.parent();
            String label = current.labelsBelow(parent).getFirst();
            if (label.length() < MAX_LABEL_LENGTH && current.length() < DomainName.MAX_LENGTH) {
                return DomainName.below(parent, label + '\0');
            }
            for (int i = label.length() - 1; i >= 0; i--) {
                char octet = label.charAt(i);
                if (octet < 0xff) {
                    // Canonical order has no upper-case letters, which lie between '@' and '['.
                    char next = octet == '@' ? '[' : (char) (octet + 1);
                    return DomainName.below(parent, label.substring(0, i) + next);
                }
            }
        }
        return DomainName.ROOT;
    }
}
