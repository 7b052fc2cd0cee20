package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The authoritative lookup algorithm for one query (RFC 1034 §4.3.2, RFC 4592, RFC 6672, RFC 4035
 * §3.1). An existing name takes one hash lookup, and any other name up to one per label. Unless the
 * rules are strict, it follows CoreDNS 1.14.7 where that differs from the RFCs.
 */
final class ZoneLookup {
    /** The limit on CNAME and DNAME records to follow. A longer chain counts as a loop. */
    private static final int MAX_ALIASES = 8;

    private final Zone zone;
    private final int type;
    private final boolean dnssec;
    private final boolean strict;
    private final DenialProofs proofs;
    private final List<ResourceRecord> answers = new ArrayList<>(4);
    private final List<ResourceRecord> authority = new ArrayList<>(4);
    private final List<ResourceRecord> additional = new ArrayList<>(4);
    private boolean followedAlias;
    private int bindingsFollowed;

    ZoneLookup(Zone zone, int type, boolean dnssec, AnswerRules rules) {
        this.zone = zone;
        this.type = type;
        this.dnssec = dnssec;
        this.strict = rules == AnswerRules.RFC;
        this.proofs = dnssec ? zone.proofs() : DenialProofs.NONE;
    }

    /** The result of looking up one name: a final answer, or an alias to follow. */
    private sealed interface Step {
        record Done(ZoneAnswer answer) implements Step {}

        record Alias(DomainName target) implements Step {}
    }

    ZoneAnswer answer(DomainName queryName) {
        DomainName name = queryName;
        for (int i = 0; i <= MAX_ALIASES; i++) {
            switch (step(name)) {
                case Step.Done done -> {
                    return done.answer();
                }
                case Step.Alias alias -> name = alias.target();
            }
            followedAlias = true;
            if (!name.isWithin(zone.origin())) {
                putNameServers();
                return answer(ResponseCode.NOERROR, Optional.of(name));
            }
        }
        return failure(ResponseCode.SERVFAIL);
    }

    private Step step(DomainName name) {
        ZoneNode exact = zone.node(name);
        ZoneNode encloser = exact != null ? exact : zone.closestEncloser(name);
        ZoneNode zoneCut = exact != null ? exact.zoneCut() : encloser.zoneCutBelow();
        if (zoneCut != null && !zoneCut.isDelegation()) {
            return followDname(name, zoneCut);
        }
        // The parent zone is authoritative for a delegation's DS record (RFC 4035 §3.1.4.1).
        if (zoneCut != null && !(type == RecordType.DS && zoneCut == exact)) {
            return new Step.Done(referral(zoneCut));
        }
        ZoneNode node = exact != null ? exact : encloser.wildcard();
        boolean treatAsMissing =
                node == zone.apex()
                        && zone.hasOnlySoaAndNs()
                        && node.recordSet(type) == null
                        && !strict;
        if (node == null || treatAsMissing) {
            return new Step.Done(nameError(name, encloser));
        }
        RecordSet set = matchingSet(node);
        if (set != null) {
            return new Step.Done(positiveAnswer(name, encloser, node, set));
        }
        RecordSet alias = node.recordSet(RecordType.CNAME);
        if (alias == null) {
            return new Step.Done(noData(name, encloser, node));
        }
        putAnswer(name, exact == null, alias);
        if (exact == null) {
            putProof(proofs.wildcardAnswer(name, encloser));
        }
        return new Step.Alias(alias.targets().getFirst());
    }

    /**
     * Returns the RRset of the query type. In strict mode, an ANY query gets a single RRset (RFC
     * 8482 §4.1).
     */
    private @Nullable RecordSet matchingSet(ZoneNode node) {
        return strict && type == RecordType.ANY ? node.anyRecordSet() : node.recordSet(type);
    }

    private ZoneAnswer positiveAnswer(
            DomainName name, ZoneNode encloser, ZoneNode node, RecordSet set) {
        boolean isWildcard = node != encloser;
        putAnswer(name, isWildcard, set);
        if (node != zone.apex() || type != RecordType.NS) {
            putNameServers();
        }
        if (isWildcard) {
            putProof(proofs.wildcardAnswer(name, encloser));
        }
        putAddresses(set);
        return answer(ResponseCode.NOERROR, Optional.empty());
    }

    /** Adds the DNAME and a synthesized CNAME. Only the DNAME is signed (RFC 6672 §5.3.1). */
    private Step followDname(DomainName name, ZoneNode owner) {
        RecordSet dname = owner.recordSet(RecordType.DNAME);
        Optional<DomainName> target =
                dname == null
                        ? Optional.empty()
                        : DnameSubstitution.apply(name, owner.name(), dname.targets().getFirst());
        if (dname == null || target.isEmpty()) {
            return new Step.Done(failure(ResponseCode.YXDOMAIN));
        }
        put(answers, dname);
        long ttl = dname.records().getFirst().ttl();
        answers.add(ResourceRecord.name(name, RecordType.CNAME, ttl, target.get()));
        if (type == RecordType.CNAME) {
            putNameServers();
            return new Step.Done(answer(ResponseCode.NOERROR, Optional.empty()));
        }
        return new Step.Alias(target.get());
    }

    private ZoneAnswer referral(ZoneNode zoneCut) {
        RecordSet nameServers = zoneCut.recordSet(RecordType.NS);
        if (nameServers != null) {
            authority.addAll(nameServers.records());
            putAddresses(nameServers);
        }
        if (dnssec) {
            RecordSet dsRecords = zoneCut.recordSet(RecordType.DS);
            put(authority, dsRecords);
            // CoreDNS omits the proof that no DS exists, so validators must query for it.
            if (dsRecords == null && strict) {
                putProof(proofs.noData(zoneCut));
            }
        }
        return finalAnswer(ResponseCode.NOERROR, followedAlias, false);
    }

    /**
     * Builds a NODATA answer.
     *
     * @param encloser the same as {@code node}, unless a wildcard matched
     */
    private ZoneAnswer noData(DomainName name, ZoneNode encloser, ZoneNode node) {
        if (followedAlias && type != RecordType.NS && !strict) {
            putNameServers();
        } else {
            put(authority, zone.negativeSoa());
        }
        if (!followedAlias || strict) {
            putProof(
                    node == encloser
                            ? proofs.noData(node)
                            : proofs.wildcardNoData(name, encloser, node));
        }
        return finalAnswer(ResponseCode.NOERROR, true, node.isEmpty() && !followedAlias);
    }

    private ZoneAnswer nameError(DomainName name, ZoneNode encloser) {
        put(authority, zone.negativeSoa());
        if (!followedAlias || strict) {
            putProof(proofs.nameError(name, encloser));
        }
        return finalAnswer(ResponseCode.NXDOMAIN, true, !followedAlias);
    }

    private ZoneAnswer finalAnswer(int code, boolean authoritative, boolean isUnknown) {
        return new ZoneAnswer(
                code, authoritative, answers, authority, additional, Optional.empty(), isUnknown);
    }

    private ZoneAnswer answer(int code, Optional<DomainName> externalTarget) {
        return new ZoneAnswer(code, true, answers, authority, additional, externalTarget, false);
    }

    private static ZoneAnswer failure(int code) {
        return new ZoneAnswer(
                code, false, List.of(), List.of(), List.of(), Optional.empty(), false);
    }

    /**
     * Adds an RRset to the answer section. Records for the query name take its letter case; alias
     * targets keep the case of the zone.
     */
    private void putAnswer(DomainName name, boolean isWildcard, RecordSet set) {
        boolean useQueryName =
                isWildcard || (!followedAlias && set.records().getFirst().owner().equals(name));
        if (!useQueryName) {
            put(answers, set);
            return;
        }
        for (ResourceRecord record : set.records()) {
            answers.add(record.withOwner(name));
        }
        if (dnssec) {
            for (ResourceRecord signature : set.signatures()) {
                answers.add(signature.withOwner(name));
            }
        }
    }

    private void putNameServers() {
        put(authority, zone.apex().recordSet(RecordType.NS));
    }

    /**
     * Adds the in-zone addresses of NS, MX, SRV, SVCB and HTTPS targets to the additional section.
     */
    private void putAddresses(RecordSet set) {
        boolean isServiceBinding = set.type() == RecordType.SVCB || set.type() == RecordType.HTTPS;
        if (isServiceBinding && strict) {
            putServiceBindings(set);
            return;
        }
        switch (set.type()) {
            case RecordType.NS,
                    RecordType.MX,
                    RecordType.SRV,
                    RecordType.SVCB,
                    RecordType.HTTPS -> {
                for (DomainName target : set.targets()) {
                    ZoneNode node = zone.node(target);
                    if (node != null) {
                        put(additional, node.recordSet(RecordType.A));
                        put(additional, node.recordSet(RecordType.AAAA));
                    }
                }
            }
            default -> {}
        }
    }

    /**
     * Adds the addresses and further SVCB or HTTPS records of each target to the additional section
     * (RFC 9460 §4.1). The target {@code .} means the owner name (§2.5.2).
     */
    private void putServiceBindings(RecordSet set) {
        for (DomainName target : set.targets()) {
            ZoneNode node = zone.node(target.isRoot() ? set.records().getFirst().owner() : target);
            if (node == null) {
                continue;
            }
            put(additional, node.recordSet(RecordType.A));
            put(additional, node.recordSet(RecordType.AAAA));
            RecordSet next = node.recordSet(set.type());
            if (next != null
                    && bindingsFollowed < MAX_ALIASES
                    && !next.equals(set)
                    && !additional.contains(next.records().getFirst())) {
                put(additional, next);
                bindingsFollowed++;
                putServiceBindings(next);
            }
        }
    }

    /** Adds proof records without duplicates, because one record can be part of several proofs. */
    private void putProof(List<RecordSet> proof) {
        for (RecordSet set : proof) {
            if (!authority.contains(set.records().getFirst())) {
                put(authority, set);
            }
        }
    }

    private void put(List<ResourceRecord> section, @Nullable RecordSet set) {
        if (set != null) {
            section.addAll(set.records());
            if (dnssec) {
                section.addAll(set.signatures());
            }
        }
    }
}
