package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.RRset;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Signs RRsets and caches the signatures. If there are both key-signing keys (KSKs) and
 * zone-signing keys (ZSKs), the KSKs sign the DNSKEY RRset and the ZSKs sign the rest. Otherwise
 * every key signs every RRset.
 */
final class RrsetSigner {
    /** An allowance for validators with slow clocks or wrong daylight saving time. */
    private static final Duration INCEPTION_BACKDATING = Duration.ofHours(3);

    private static final Duration VALIDITY = Duration.ofDays(8);
    private static final Duration RENEWAL_MARGIN = Duration.ofDays(2);

    private final List<SigningKey> keySigningKeys;
    private final List<SigningKey> zoneSigningKeys;
    private final List<SigningKey> keys;
    private final SignatureCache cache;
    private final InstantSource clock;

    RrsetSigner(List<SigningKey> keys, int cacheCapacity, InstantSource clock) {
        this.keys = List.copyOf(keys);
        List<SigningKey> entryPoints = keys.stream().filter(SigningKey::isKeySigningKey).toList();
        boolean split = !entryPoints.isEmpty() && entryPoints.size() < keys.size();
        this.keySigningKeys = split ? entryPoints : this.keys;
        this.zoneSigningKeys =
                split ? keys.stream().filter(key -> !key.isKeySigningKey()).toList() : this.keys;
        this.cache = new SignatureCache(cacheCapacity);
        this.clock = clock;
    }

    SignatureCache cache() {
        return cache;
    }

    /** Returns the DNSKEY RRset to publish at a zone's apex. */
    List<ResourceRecord> dnskeyRecords(DomainName zone) {
        return keys.stream().map(key -> ResourceRecord.of(key.dnskeyFor(zone.toName()))).toList();
    }

    /**
     * Returns the cached signatures of an RRset, with the owner name in the RRset's letter case.
     */
    Optional<List<ResourceRecord>> cachedSignatures(List<ResourceRecord> rrset, DomainName zone) {
        return cache.get(cacheKey(rrset, zone), clock.instant())
                .map(found -> withOwner(rrset.getFirst().owner(), found));
    }

    /**
     * Signs an RRset and caches the signatures.
     *
     * @throws IllegalStateException if signing fails
     */
    List<ResourceRecord> sign(List<ResourceRecord> rrset, DomainName zone) {
        Instant now = clock.instant();
        var records = new RRset();
        rrset.forEach(record -> records.addRR(record.toRecord()));
        List<ResourceRecord> signatures = new ArrayList<>();
        List<SigningKey> signingKeys =
                rrset.getFirst().type() == RecordType.DNSKEY ? keySigningKeys : zoneSigningKeys;
        try {
            for (SigningKey key : signingKeys) {
                signatures.add(
                        ResourceRecord.of(
                                key.sign(
                                        records,
                                        zone.toName(),
                                        now.minus(INCEPTION_BACKDATING),
                                        now.plus(VALIDITY))));
            }
        } catch (DNSSEC.DNSSECException e) {
            throw new IllegalStateException("cannot sign " + rrset, e);
        }
        cache.put(cacheKey(rrset, zone), signatures, now.plus(VALIDITY).minus(RENEWAL_MARGIN));
        return signatures;
    }

    private static List<ResourceRecord> withOwner(
            DomainName owner, List<ResourceRecord> signatures) {
        return signatures.stream().map(signature -> signature.withOwner(owner)).toList();
    }

    /** Serializes an RRset to a key that is independent of record order. */
    private static ByteBuffer cacheKey(List<ResourceRecord> rrset, DomainName zone) {
        ResourceRecord first = rrset.getFirst();
        String owner = first.owner().lowerCase() + " " + zone.lowerCase();
        byte[] names = owner.getBytes(StandardCharsets.ISO_8859_1);
        List<byte[]> data = new ArrayList<>(rrset.size());
        int length = names.length + 8;
        for (ResourceRecord record : rrset) {
            byte[] rdata = record.dataCopy();
            data.add(rdata);
            length += rdata.length + 4;
        }
        data.sort(Arrays::compareUnsigned);
        ByteBuffer content = ByteBuffer.allocate(length);
        content.put(names).putInt(first.type()).putInt((int) first.ttl());
        for (byte[] rdata : data) {
            content.putInt(rdata.length).put(rdata);
        }
        return content.flip();
    }
}
