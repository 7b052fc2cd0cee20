package dev.portolan.dns.plugin.sign;

import dev.portolan.dns.plugin.dnssec.SigningKey;

import org.xbill.DNS.CDNSKEYRecord;
import org.xbill.DNS.CDSRecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSKEYRecord;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.DSRecord;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.RRset;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Signs a zone (RFC 4035 §2) by adding DNSKEY, RRSIG and NSEC records, and CDS and CDNSKEY records
 * for the parent (RFC 7344). Does no I/O.
 */
final class ZoneSigner {
    private final SOARecord soa;
    private final List<SigningKey> keys;
    private final Instant inception;
    private final Instant expiration;

    /** Sorted in canonical order, which is the order of the NSEC chain (RFC 4034 §6.1). */
    private final TreeMap<Name, TreeMap<Integer, RRset>> rrsetsByName = new TreeMap<>();

    private ZoneSigner(
            SOARecord soa, List<SigningKey> keys, Instant inception, Instant expiration) {
        this.soa = soa;
        this.keys = keys;
        this.inception = inception;
        this.expiration = expiration;
    }

    /**
     * Returns the records of the signed zone, starting with the SOA.
     *
     * @param zone the input records; any that signing generates are replaced
     * @param serial the SOA serial of the signed zone
     * @throws IllegalArgumentException if the zone has no SOA
     * @throws DNSSEC.DNSSECException if signing with a key fails
     */
    static List<Record> sign(
            List<Record> zone,
            List<SigningKey> keys,
            long serial,
            Instant inception,
            Instant expiration)
            throws DNSSEC.DNSSECException {
        SOARecord soa =
                zone.stream()
                        .filter(SOARecord.class::isInstance)
                        .map(SOARecord.class::cast)
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("the zone has no SOA"));
        var signer = new ZoneSigner(withSerial(soa, serial), keys, inception, expiration);
        signer.add(signer.soa);
        zone.stream().filter(record -> !isGenerated(record, soa.getName())).forEach(signer::add);
        signer.addKeys();
        return signer.signAll();
    }

    private static SOARecord withSerial(SOARecord soa, long serial) {
        return new SOARecord(
                soa.getName(),
                soa.getDClass(),
                soa.getTTL(),
                soa.getHost(),
                soa.getAdmin(),
                serial,
                soa.getRefresh(),
                soa.getRetry(),
                soa.getExpire(),
                soa.getMinimum());
    }

    private static boolean isGenerated(Record record, Name apex) {
        return switch (record.getType()) {
            case Type.SOA, Type.RRSIG, Type.NSEC -> true;
            case Type.DNSKEY, Type.CDS, Type.CDNSKEY -> record.getName().equals(apex);
            default -> false;
        };
    }

    private void add(Record record) {
        rrsetsByName
                .computeIfAbsent(record.getName(), name -> new TreeMap<>())
                .computeIfAbsent(record.getType(), type -> new RRset())
                .addRR(record);
    }

    private void addKeys() {
        Name apex = soa.getName();
        for (SigningKey key : keys) {
            DNSKEYRecord dnskey = key.dnskeyFor(apex);
            add(dnskey);
            add(
                    new CDNSKEYRecord(
                            apex,
                            DClass.IN,
                            dnskey.getTTL(),
                            dnskey.getFlags(),
                            dnskey.getProtocol(),
                            dnskey.getAlgorithm(),
                            dnskey.getKey()));
            var digest =
                    new DSRecord(apex, DClass.IN, dnskey.getTTL(), DNSSEC.Digest.SHA256, dnskey);
            add(
                    new CDSRecord(
                            apex,
                            DClass.IN,
                            dnskey.getTTL(),
                            digest.getFootprint(),
                            digest.getAlgorithm(),
                            digest.getDigestID(),
                            digest.getDigest()));
        }
    }

    private List<Record> signAll() throws DNSSEC.DNSSECException {
        List<Name> authoritativeNames =
                rrsetsByName.keySet().stream().filter(name -> !isBelowZoneCut(name)).toList();
        for (int i = 0; i < authoritativeNames.size(); i++) {
            Name name = authoritativeNames.get(i);
            Name next = authoritativeNames.get((i + 1) % authoritativeNames.size());
            add(new NSECRecord(name, DClass.IN, soa.getMinimum(), next, nsecTypes(name)));
        }
        List<Record> signed = new ArrayList<>();
        for (Map.Entry<Name, TreeMap<Integer, RRset>> entry : rrsetsByName.entrySet()) {
            boolean isGlue = isBelowZoneCut(entry.getKey());
            boolean atZoneCut = isZoneCut(entry.getKey());
            for (RRset rrset : entry.getValue().values()) {
                signed.addAll(rrset.rrs(false));
                boolean signedAtCut = rrset.getType() == Type.DS || rrset.getType() == Type.NSEC;
                if (!isGlue && (!atZoneCut || signedAtCut)) {
                    for (SigningKey key : keys) {
                        signed.add(key.sign(rrset, soa.getName(), inception, expiration));
                    }
                }
            }
        }
        signed.remove(soa);
        signed.addFirst(soa);
        return signed;
    }

    /** Returns the types for the bitmap of a name's NSEC record. */
    private int[] nsecTypes(Name name) {
        boolean atZoneCut = isZoneCut(name);
        IntStream present =
                rrsetsAt(name).keySet().stream()
                        .mapToInt(Integer::intValue)
                        .filter(type -> !atZoneCut || type == Type.NS || type == Type.DS);
        return IntStream.concat(present, IntStream.of(Type.RRSIG, Type.NSEC)).sorted().toArray();
    }

    private Map<Integer, RRset> rrsetsAt(Name name) {
        return rrsetsByName.getOrDefault(name, new TreeMap<>());
    }

    /** Returns true if the name is a delegation point. */
    private boolean isZoneCut(Name name) {
        return !name.equals(soa.getName()) && rrsetsAt(name).containsKey(Type.NS);
    }

    /** Returns true if the name lies inside a delegated zone, as glue does. */
    private boolean isBelowZoneCut(Name name) {
        for (Name parent = name;
                !parent.equals(soa.getName()) && parent.labels() > soa.getName().labels(); ) {
            parent = new Name(parent, 1);
            if (isZoneCut(parent)) {
                return true;
            }
        }
        return false;
    }
}
