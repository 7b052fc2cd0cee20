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

/** Denial of existence with NSEC3 records (RFC 5155 §7.2). */
final class Nsec3Proofs implements DenialProofs {
    private static final int SHA1 = 1;

    /**
     * The limit on hash iterations, because every negative response hashes several names on an I/O
     * thread. RFC 5155 §10.3 allows 150 for any key size.
     */
    private static final int MAX_ITERATIONS = 150;

    private static final base32 BASE32_HEX = new base32(base32.Alphabet.BASE32HEX, false, true);

    private final Parameters parameters;
    private final NavigableMap<String, RecordSet> chain = new TreeMap<>();

    /**
     * The NSEC3 hash parameters.
     *
     * @param iterations the number of additional hash iterations
     */
    private record Parameters(int iterations, ByteBuffer salt) {
        /**
         * Parses the fields that NSEC3 and NSEC3PARAM share. Returns empty unless the algorithm is
         * SHA-1, the only one defined.
         */
        static Optional<Parameters> of(ResourceRecord record) {
            byte[] data = record.dataCopy();
            if (data[0] != SHA1) {
                return Optional.empty();
            }
            int iterations = (data[2] & 0xff) << 8 | (data[3] & 0xff);
            ByteBuffer salt = ByteBuffer.wrap(data, 5, data[4] & 0xff).slice();
            return Optional.of(new Parameters(iterations, salt));
        }
    }

    private Nsec3Proofs(Parameters parameters, Collection<RecordSet> records) {
        this.parameters = parameters;
        for (RecordSet set : records) {
            ResourceRecord record = set.records().getFirst();
            if (Parameters.of(record).equals(Optional.of(parameters))) {
                chain.put(record.owner().labelsBelow(record.owner().parent()).getFirst(), set);
            }
        }
    }

    /**
     * Indexes the NSEC3 chain of a zone.
     *
     * @param records the NSEC3 records
     * @param parameters the NSEC3PARAM records; the first with a matching chain is used
     * @throws ZoneException if there is no such chain
     */
    static DenialProofs of(Collection<RecordSet> records, List<ResourceRecord> parameters)
            throws ZoneException {
        for (ResourceRecord record : parameters) {
            Optional<Parameters> supported = Parameters.of(record);
            if (supported.isPresent()) {
                var proofs = new Nsec3Proofs(supported.get(), records);
                if (!proofs.chain.isEmpty()) {
                    if (supported.get().iterations() > MAX_ITERATIONS) {
                        throw new ZoneException(
                                "NSEC3PARAM has "
                                        + supported.get().iterations()
                                        + " iterations; the limit is "
                                        + MAX_ITERATIONS
                                        + ", and RFC 9276 recommends 0");
                    }
                    return proofs;
                }
            }
        }
        throw new ZoneException(
                "the zone has NSEC3 records, but none matches an NSEC3PARAM record");
    }

    @Override
    public List<RecordSet> nameError(DomainName name, ZoneNode encloser) {
        Set<RecordSet> proof = closestEncloserProof(name, encloser.name());
        proof.add(covering(DomainName.below(encloser.name(), "*")));
        return List.copyOf(proof);
    }

    /**
     * With opt-out, an unsigned delegation has no NSEC3 record, so the closest provable encloser
     * proof is used.
     */
    @Override
    public List<RecordSet> noData(ZoneNode node) {
        return matching(node.name())
                .map(List::of)
                .orElseGet(
                        () -> List.copyOf(closestEncloserProof(node.name(), node.name().parent())));
    }

    @Override
    public List<RecordSet> wildcardNoData(DomainName name, ZoneNode encloser, ZoneNode wildcard) {
        Set<RecordSet> proof = closestEncloserProof(name, encloser.name());
        matching(wildcard.name()).ifPresent(proof::add);
        return List.copyOf(proof);
    }

    @Override
    public List<RecordSet> wildcardAnswer(DomainName name, ZoneNode encloser) {
        return List.of(covering(nextCloserName(name, encloser.name())));
    }

    /**
     * Proves that an ancestor of {@code name} exists and that the next closer name does not (RFC
     * 5155 §7.2.1).
     *
     * @param encloser the closest encloser; if opt-out left it without a record, the search
     *     continues upward
     */
    private Set<RecordSet> closestEncloserProof(DomainName name, DomainName encloser) {
        DomainName provable = encloser;
        Optional<RecordSet> match = matching(provable);
        while (match.isEmpty() && !provable.isRoot()) {
            provable = provable.parent();
            match = matching(provable);
        }
        Set<RecordSet> proof = new LinkedHashSet<>();
        match.ifPresent(proof::add);
        proof.add(covering(nextCloserName(name, provable)));
        return proof;
    }

    private static DomainName nextCloserName(DomainName name, DomainName encloser) {
        DomainName next = name;
        while (next.labelCount() > encloser.labelCount() + 1) {
            next = next.parent();
        }
        return next;
    }

    private Optional<RecordSet> matching(DomainName name) {
        return Optional.ofNullable(chain.get(hash(name)));
    }

    /**
     * Returns the record that covers the name's hash. The chain wraps around from the last hash to
     * the first.
     */
    private RecordSet covering(DomainName name) {
        Map.Entry<String, RecordSet> predecessor = chain.floorEntry(hash(name));
        return predecessor == null ? chain.lastEntry().getValue() : predecessor.getValue();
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
            return BASE32_HEX.toString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-1", e);
        }
    }
}
