package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.Name;
import org.xbill.DNS.RRset;

import java.io.IOException;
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
 * Signs RRsets and caches the signatures. If there are both key-signing keys (KSKs) and zone-signing keys (ZSKs), the KSKs sign the DNSKEY RRset and the ZSKs sign the rest. Otherwise every key signs every RRset.
 */
final class Signer {
    /**
 * An allowance for validators with slow clocks or wrong daylight saving time.
 */
    private static final Duration BEFORE = Duration.ofHours(3);

    private static final Duration VALID = Duration.ofDays(8);
    private static final Duration RENEWED_BEFORE_END = Duration.ofDays(2);

    private final List<SigningKey> keySigning;
    private final List<SigningKey> zoneSigning;
    private final List<SigningKey> keys;
    private final SignatureCache cache;
    private final InstantSource clock;

    Signer(List<SigningKey> keys, int capacity, InstantSource clock) {
        this.keys = List.copyOf(keys);
        List<SigningKey> entryPoints = keys.stream().filter(SigningKey::isEntryPoint).toList();
        boolean split = !entryPoints.isEmpty() && entryPoints.size() < keys.size();
        this.keySigning = split ? entryPoints : this.keys;
        this.zoneSigning =
                split ? keys.stream().filter(key -> !key.isEntryPoint()).toList() : this.keys;
        this.cache = new SignatureCache(capacity);
        this.clock = clock;
    }

    SignatureCache cache() {
        return cache;
    }

    /**
 * Returns the DNSKEY RRset to publish at a zone's apex.
 */
    List<ResourceRecord> published(DomainName zone) {
        return keys.stream().map(key -> ResourceRecord.of(key.in(name(zone)))).toList();
    }

    /**
 * Returns the cached signatures of an RRset, with the owner name in the RRset's letter case.
 */
    Optional<List<ResourceRecord>> known(List<ResourceRecord> set, DomainName zone) {
        return cache.get(content(set, zone), clock.instant())
                .map(found -> ownedBy(set.getFirst().owner(), found));
    }

    /**
 * Signs an RRset and caches the signatures.
 * @throws IllegalStateException if signing fails
 */
    List<ResourceRecord> sign(List<ResourceRecord> set, DomainName zone) {
        Instant now = clock.instant();
        var records = new RRset();
        set.forEach(record -> records.addRR(record.toRecord()));
        List<ResourceRecord> signatures = new ArrayList<>();
        List<SigningKey> signing =
                set.getFirst().type() == RecordType.DNSKEY ? keySigning : zoneSigning;
        try {
            for (SigningKey key : signing) {
                signatures.add(
                        ResourceRecord.of(
                                key.sign(records, name(zone), now.minus(BEFORE), now.plus(VALID))));
            }
        } catch (DNSSEC.DNSSECException e) {
            throw new IllegalStateException("cannot sign " + set, e);
        }
        cache.put(content(set, zone), signatures, now.plus(VALID).minus(RENEWED_BEFORE_END));
        return signatures;
    }

    private static List<ResourceRecord> ownedBy(DomainName owner, List<ResourceRecord> signatures) {
        return signatures.stream().map(signature -> signature.withOwner(owner)).toList();
    }

    /**
 * Serializes an RRset to a key that is independent of record order.
 */
    private static ByteBuffer content(List<ResourceRecord> set, DomainName zone) {
        ResourceRecord first = set.getFirst();
        String owner = first.owner().lowerCase() + " " + zone.lowerCase();
        byte[] names = owner.getBytes(StandardCharsets.ISO_8859_1);
        List<byte[]> data = new ArrayList<>(set.size());
        int length = names.length + 8;
        for (ResourceRecord record : set) {
            byte[] one = record.dataCopy();
            data.add(one);
            length += one.length + 4;
        }
        data.sort(Arrays::compareUnsigned);
        ByteBuffer content = ByteBuffer.allocate(length);
        content.put(names).putInt(first.type()).putInt((int) first.ttl());
        for (byte[] one : data) {
            content.putInt(one.length).put(one);
        }
        return content.flip();
    }

    private static Name name(DomainName name) {
        try {
            return new Name(name.toWire());
        } catch (IOException e) {
            throw new IllegalStateException("invalid domain name: " + name, e);
        }
    }
}
