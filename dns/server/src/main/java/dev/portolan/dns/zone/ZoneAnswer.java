package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.List;
import java.util.Optional;

/**
 * The result of a zone lookup.
 *
 * @param code a {@link dev.portolan.dns.wire.ResponseCode}
 * @param authoritative false for a referral or a failure
 * @param externalTarget the target of the last CNAME in {@code answers}, if it is outside the zone
 * @param isUnknownName true if the zone has no records of any type for the query name
 */
public record ZoneAnswer(
        int code,
        boolean authoritative,
        List<ResourceRecord> answers,
        List<ResourceRecord> authority,
        List<ResourceRecord> additional,
        Optional<DomainName> externalTarget,
        boolean isUnknownName) {
    public ZoneAnswer {
        answers = List.copyOf(answers);
        authority = List.copyOf(authority);
        additional = List.copyOf(additional);
    }
}
