package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;

import java.util.List;

/**
 * The source of a zone's NSEC or NSEC3 records for authenticated denial of existence. The proofs of
 * an unsigned zone are empty. Immutable.
 */
interface DenialProofs {
    /** Empty proofs, for queries without the DO bit. */
    DenialProofs NONE =
            new DenialProofs() {
                @Override
                public List<RecordSet> nameError(DomainName name, ZoneNode encloser) {
                    return List.of();
                }

                @Override
                public List<RecordSet> noData(ZoneNode node) {
                    return List.of();
                }

                @Override
                public List<RecordSet> wildcardNoData(
                        DomainName name, ZoneNode encloser, ZoneNode wildcard) {
                    return List.of();
                }

                @Override
                public List<RecordSet> wildcardAnswer(DomainName name, ZoneNode encloser) {
                    return List.of();
                }
            };

    /**
     * Returns the proof that neither the name nor a matching wildcard exists.
     *
     * @param encloser the closest encloser
     */
    List<RecordSet> nameError(DomainName name, ZoneNode encloser);

    /** Returns the proof that an existing name has no records of the queried type. */
    List<RecordSet> noData(ZoneNode node);

    /**
     * Returns the proof that the wildcard has no records of the queried type, and that no closer
     * match exists.
     */
    List<RecordSet> wildcardNoData(DomainName name, ZoneNode encloser, ZoneNode wildcard);

    /** Returns the proof that a wildcard applies, because no closer match exists. */
    List<RecordSet> wildcardAnswer(DomainName name, ZoneNode encloser);
}
