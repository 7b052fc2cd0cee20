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
 * Signs a zone (RFC 4035 §2) by adding DNSKEY, RRSIG and NSEC records, and CDS and CDNSKEY records for the parent (RFC 7344). Does no I/O.
 */
final class ZoneSigner {
    private final SOARecord soa;
    private final List<SigningKey> keys;
    private final Instant inception;
    private final Instant expiration;

    /**
 * Sorted in canonical order, which is the order of the NSEC chain (RFC 4034 §6.1).
 */
    private final TreeMap<Name, TreeMap<Integer, RRset>> names = new TreeMap<>();

    private ZoneSigner(
            SOARecord soa, List<SigningKey> keys, Instant inception, Instant expiration) {
        this.soa = soa;
        this.keys = keys;
        this.inception = inception;
        this.expiration = expiration;
    }

    /**
 * Returns the records of the signed zone, starting with the SOA.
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
        zone.stream().filter(record -> !isMade(record, soa.getName())).forEach(signer::add);
        signer.addKeys();
        return signer.signed();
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

    private static boolean isMade(Record record, Name apex) {
        return switch (record.getType()) {
            case Type.SOA, Type.RRSIG, Type.NSEC -> true;
            case Type.DNSKEY, Type.CDS, Type.CDNSKEY -> record.getName().equals(apex);
            default -> false;
        };
    }

    private void add(Record record) {
        names.computeIfAbsent(record.getName(), name -> new TreeMap<>())
                .computeIfAbsent(record.getType(), type -> new RRset())
                .addRR(record);
    }

    private void addKeys() {
        Name apex = soa.getName();
        for (SigningKey key : keys) {
            DNSKEYRecord shared = key.in(apex);
            add(shared);
            add(
                    new CDNSKEYRecord(
                            apex,
                            DClass.IN,
                            shared.getTTL(),
                            shared.getFlags(),
                            shared.getProtocol(),
                            shared.getAlgorithm(),
                            shared.getKey()));
            var digest =
                    new DSRecord(apex, DClass.IN, shared.getTTL(), DNSSEC.Digest.SHA256, shared);
            add(
                    new CDSRecord(
                            apex,
                            DClass.IN,
                            shared.getTTL(),
                            digest.getFootprint(),
                            digest.getAlgorithm(),
                            digest.getDigestID(),
                            digest.getDigest()));
        }
    }

    private List<Record> signed() throws DNSSEC.DNSSECException {
        List<Name> own = names.keySet().stream().filter(name -> !isBelowCut(name)).toList();
        for (int i = 0; i < own.size(); i++) {
            Name name = own.get(i);
            Name next = own.get((i + 1) % own.size());
            add(new NSECRecord(name, DClass.IN, soa.getMinimum(), next, types(name)));
        }
        List<Record> signed = new ArrayList<>();
        for (Map.Entry<Name, TreeMap<Integer, RRset>> entry : names.entrySet()) {
            boolean below = isBelowCut(entry.getKey());
            boolean cut = isCut(entry.getKey());
            for (RRset set : entry.getValue().values()) {
                signed.addAll(set.rrs(false));
                boolean proof = set.getType() == Type.DS || set.getType() == Type.NSEC;
                if (!below && (!cut || proof)) {
                    for (SigningKey key : keys) {
                        signed.add(key.sign(set, soa.getName(), inception, expiration));
                    }
                }
            }
        }
        signed.remove(soa);
        signed.addFirst(soa);
        return signed;
    }

    /**
 * Returns the types for the bitmap of a name's NSEC record.
 */
    private int[] types(Name name) {
        boolean cut = isCut(name);
        IntStream there =
                sets(name).keySet().stream()
                        .mapToInt(Integer::intValue)
                        .filter(type -> !cut || type == Type.NS || type == Type.DS);
        return IntStream.concat(there, IntStream.of(Type.RRSIG, Type.NSEC)).sorted().toArray();
    }

    private Map<Integer, RRset> sets(Name name) {
        return names.getOrDefault(name, new TreeMap<>());
    }

    /**
 * Returns true if the name is a delegation point.
 */
    private boolean isCut(Name name) {
        return !name.equals(soa.getName()) && sets(name).containsKey(Type.NS);
    }

    /**
 * Returns true if the name lies inside a delegated zone, as glue does.
 */
    private boolean isBelowCut(Name name) {
        for (Name parent = name;
                !parent.equals(soa.getName()) && parent.labels() > soa.getName().labels(); ) {
            parent = new Name(parent, 1);
            if (isCut(parent)) {
                return true;
            }
        }
        return false;
    }
}
