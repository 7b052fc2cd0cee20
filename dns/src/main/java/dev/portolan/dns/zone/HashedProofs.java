package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.utils.base32;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Proofs by hashes of names: NSEC3 (RFC 5155 §7.2). */
final class HashedProofs implements Proofs {
    private static final int SHA1 = 1;

    /**
     * Every denial hashes several names on an I/O thread. RFC 5155 §10.3 allows 150 for any key
     * size.
     */
    private static final int MAX_ITERATIONS = 150;

    private static final base32 HEX = new base32(base32.Alphabet.BASE32HEX, false, true);

    private final Parameters parameters;
    private final NavigableMap<String, RecordSet> chain = new TreeMap<>();

    /**
     * How names are hashed.
     *
     * @param iterations after the first one
     */
    private record Parameters(int iterations, ByteBuffer salt) {
        /** NSEC3 and NSEC3PARAM records begin alike; other algorithms than SHA-1 do not exist. */
        static Optional<Parameters> of(ResourceRecord record) {
            byte[] data = record.dataCopy();
            return data[0] != SHA1
                    ? Optional.empty()
                    : Optional.of(
                            new Parameters(
                                    (data[2] & 0xff) << 8 | (data[3] & 0xff),
                                    ByteBuffer.wrap(data, 5, data[4] & 0xff).slice()));
        }
    }

    private HashedProofs(Parameters parameters, Collection<RecordSet> records) {
        this.parameters = parameters;
        for (RecordSet set : records) {
            ResourceRecord record = set.records().getFirst();
            if (Parameters.of(record).equals(Optional.of(parameters))) {
                chain.put(record.owner().labelsBelow(record.owner().parent()).getFirst(), set);
            }
        }
    }

    /**
     * @param records the NSEC3 records of the zone
     * @param parameters its NSEC3PARAM records: of several chains, the first one's is used
     * @throws ZoneException where no chain can be used
     */
    static Proofs of(Collection<RecordSet> records, List<ResourceRecord> parameters)
            throws ZoneException {
        for (ResourceRecord one : parameters) {
            Optional<Parameters> known = Parameters.of(one);
            if (known.isPresent()) {
                var proofs = new HashedProofs(known.get(), records);
                if (!proofs.chain.isEmpty()) {
                    if (known.get().iterations() > MAX_ITERATIONS) {
                        throw new ZoneException(
                                "NSEC3PARAM has "
                                        + known.get().iterations()
                                        + " iterations; the limit is "
                                        + MAX_ITERATIONS
                                        + ", and RFC 9276 recommends 0");
                    }
                    return proofs;
                }
            }
        }
        throw new ZoneException("there are NSEC3 records, but none that NSEC3PARAM speaks of");
    }

    @Override
    public List<RecordSet> noName(DomainName name, ZoneNode encloser) {
        Set<RecordSet> proof = encloserProof(name, encloser.name());
        proof.add(covering(DomainName.below(encloser.name(), "*")));
        return List.copyOf(proof);
    }

    /**
     * Where unsigned delegations are left out (opt-out), that a name may be one is all there is.
     */
    @Override
    public List<RecordSet> noType(ZoneNode node) {
        return matching(node.name())
                .map(List::of)
                .orElseGet(() -> List.copyOf(encloserProof(node.name(), node.name().parent())));
    }

    @Override
    public List<RecordSet> noTypeAtWildcard(DomainName name, ZoneNode encloser, ZoneNode wildcard) {
        Set<RecordSet> proof = encloserProof(name, encloser.name());
        matching(wildcard.name()).ifPresent(proof::add);
        return List.copyOf(proof);
    }

    @Override
    public List<RecordSet> wildcard(DomainName name, ZoneNode encloser) {
        return List.of(covering(oneBelow(name, encloser.name())));
    }

    /**
     * That a name exists, and that the next longer end of {@code name} does not (RFC 5155 §7.2.1).
     *
     * @param encloser or one below the lowest name that has a record, where some are left out
     */
    private Set<RecordSet> encloserProof(DomainName name, DomainName encloser) {
        DomainName provable = encloser;
        Optional<RecordSet> match = matching(provable);
        while (match.isEmpty() && !provable.isRoot()) {
            provable = provable.parent();
            match = matching(provable);
        }
        Set<RecordSet> proof = new LinkedHashSet<>();
        match.ifPresent(proof::add);
        proof.add(covering(oneBelow(name, provable)));
        return proof;
    }

    private static DomainName oneBelow(DomainName name, DomainName encloser) {
        DomainName next = name;
        while (next.labelCount() > encloser.labelCount() + 1) {
            next = next.parent();
        }
        return next;
    }

    private Optional<RecordSet> matching(DomainName name) {
        return Optional.ofNullable(chain.get(hash(name)));
    }

    /** The chain is a ring: before the first hash comes the last one. */
    private RecordSet covering(DomainName name) {
        Map.Entry<String, RecordSet> before = chain.floorEntry(hash(name));
        return before == null ? chain.lastEntry().getValue() : before.getValue();
    }

    private String hash(DomainName name) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            byte[] hash = name.toLowerWire();
            for (int i = 0; i <= parameters.iterations(); i++) {
                digest.update(hash);
                digest.update(parameters.salt().duplicate());
                hash = digest.digest();
            }
            return HEX.toString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }
}
