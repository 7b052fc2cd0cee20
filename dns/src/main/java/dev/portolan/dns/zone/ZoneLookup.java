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
 * The authoritative lookup algorithm for one query (RFC 1034 §4.3.2, RFC 4592, RFC 6672, RFC 4035 §3.1). An existing name takes one hash lookup, and any other name up to one per label. Unless the rules are strict, it follows CoreDNS 1.14.7 where that differs from the RFCs.
 */
final class ZoneLookup {
    /**
 * The limit on CNAME and DNAME records to follow. A longer chain counts as a loop.
 */
    private static final int MOST_ALIASES = 8;

    private final Zone zone;
    private final int type;
    private final boolean dnssec;
    private final boolean strict;
    private final Proofs proofs;
    private final List<ResourceRecord> answers = new ArrayList<>(4);
    private final List<ResourceRecord> authority = new ArrayList<>(4);
    private final List<ResourceRecord> additional = new ArrayList<>(4);
    private boolean isAliased;
    private int bindingsFollowed;

    ZoneLookup(Zone zone, int type, boolean dnssec, Rules rules) {
        this.zone = zone;
        this.type = type;
        this.dnssec = dnssec;
        this.strict = rules == Rules.RFC;
        this.proofs = dnssec ? zone.proofs() : Proofs.NONE;
    }

    /**
 * The result of looking up one name: a final answer, or an alias to follow.
 */
    private sealed interface Step {
        record Done(ZoneAnswer answer) implements Step {}

        record Alias(DomainName target) implements Step {}
    }

    ZoneAnswer answer(DomainName asked) {
        DomainName name = asked;
        for (int i = 0; i <= MOST_ALIASES; i++) {
            switch (step(name)) {
                case Step.Done done -> {
                    return done.answer();
                }
                case Step.Alias alias -> name = alias.target();
            }
            isAliased = true;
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
        ZoneNode cut = exact != null ? exact.cut() : encloser.cutBelow();
        if (cut != null && !cut.isDelegation()) {
            return substitute(name, cut);
        }
        // The parent zone is authoritative for a delegation's DS record (RFC 4035 §3.1.4.1).
        if (cut != null && !(type == RecordType.DS && cut == exact)) {
            return new Step.Done(referral(cut));
        }
        ZoneNode node = exact != null ? exact : encloser.wildcard();
        boolean hidden = node == zone.apex() && zone.isBare() && node.set(type) == null && !strict;
        if (node == null || hidden) {
            return new Step.Done(nameError(name, encloser));
        }
        RecordSet set = wanted(node);
        if (set != null) {
            return new Step.Done(found(name, encloser, node, set));
        }
        RecordSet alias = node.set(RecordType.CNAME);
        if (alias == null) {
            return new Step.Done(noData(name, encloser, node));
        }
        putAnswer(name, exact == null, alias);
        if (exact == null) {
            putProof(proofs.wildcard(name, encloser));
        }
        return new Step.Alias(alias.targets().getFirst());
    }

    /**
 * Returns the RRset of the query type. In strict mode, an ANY query gets a single RRset (RFC 8482 §4.1).
 */
    private @Nullable RecordSet wanted(ZoneNode node) {
        return strict && type == RecordType.ANY ? node.first() : node.set(type);
    }

    private ZoneAnswer found(DomainName name, ZoneNode encloser, ZoneNode node, RecordSet set) {
        boolean isWildcard = node != encloser;
        putAnswer(name, isWildcard, set);
        if (node != zone.apex() || type != RecordType.NS) {
            putNameServers();
        }
        if (isWildcard) {
            putProof(proofs.wildcard(name, encloser));
        }
        putAddresses(set);
        return answer(ResponseCode.NOERROR, Optional.empty());
    }

    /**
 * Adds the DNAME and a synthesized CNAME. Only the DNAME is signed (RFC 6672 §5.3.1).
 */
    private Step substitute(DomainName name, ZoneNode owner) {
        RecordSet rule = owner.set(RecordType.DNAME);
        Optional<DomainName> target =
                rule == null
                        ? Optional.empty()
                        : Substitution.apply(name, owner.name(), rule.targets().getFirst());
        if (rule == null || target.isEmpty()) {
            return new Step.Done(failure(ResponseCode.YXDOMAIN));
        }
        put(answers, rule);
        long ttl = rule.records().getFirst().ttl();
        answers.add(ResourceRecord.name(name, RecordType.CNAME, ttl, target.get()));
        if (type == RecordType.CNAME) {
            putNameServers();
            return new Step.Done(answer(ResponseCode.NOERROR, Optional.empty()));
        }
        return new Step.Alias(target.get());
    }

    private ZoneAnswer referral(ZoneNode cut) {
        RecordSet servers = cut.set(RecordType.NS);
        if (servers != null) {
            authority.addAll(servers.records());
            putAddresses(servers);
        }
        if (dnssec) {
            RecordSet keys = cut.set(RecordType.DS);
            put(authority, keys);
            // CoreDNS omits the proof that no DS exists, so validators must query for it.
            if (keys == null && strict) {
                putProof(proofs.noType(cut));
            }
        }
        return new ZoneAnswer(
                ResponseCode.NOERROR,
                isAliased,
                answers,
                authority,
                additional,
                Optional.empty(),
                false);
    }

    /**
 * Builds a NODATA answer.
 * @param encloser the same as {@code node}, unless a wildcard matched
 */
    private ZoneAnswer noData(DomainName name, ZoneNode encloser, ZoneNode node) {
        if (isAliased && type != RecordType.NS && !strict) {
            putNameServers();
        } else {
            put(authority, zone.negativeSoa());
        }
        if (!isAliased || strict) {
            putProof(
                    node == encloser
                            ? proofs.noType(node)
                            : proofs.noTypeAtWildcard(name, encloser, node));
        }
        return new ZoneAnswer(
                ResponseCode.NOERROR,
                true,
                answers,
                authority,
                additional,
                Optional.empty(),
                node.isEmpty() && !isAliased);
    }

    private ZoneAnswer nameError(DomainName name, ZoneNode encloser) {
        put(authority, zone.negativeSoa());
        if (!isAliased || strict) {
            putProof(proofs.noName(name, encloser));
        }
        return new ZoneAnswer(
                ResponseCode.NXDOMAIN,
                true,
                answers,
                authority,
                additional,
                Optional.empty(),
                !isAliased);
    }

    private ZoneAnswer answer(int code, Optional<DomainName> leadsTo) {
        return new ZoneAnswer(code, true, answers, authority, additional, leadsTo, false);
    }

    private static ZoneAnswer failure(int code) {
        return new ZoneAnswer(
                code, false, List.of(), List.of(), List.of(), Optional.empty(), false);
    }

    /**
 * Adds an RRset to the answer section. Records for the query name take its letter case; alias targets keep the case of the zone.
 */
    private void putAnswer(DomainName name, boolean isWildcard, RecordSet set) {
        boolean renamed =
                isWildcard || (!isAliased && set.records().getFirst().owner().equals(name));
        if (!renamed) {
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
        put(authority, zone.apex().set(RecordType.NS));
    }

    /**
 * Adds the in-zone addresses of NS, MX, SRV, SVCB and HTTPS targets to the additional section.
 */
    private void putAddresses(RecordSet set) {
        boolean isBinding = set.type() == RecordType.SVCB || set.type() == RecordType.HTTPS;
        if (isBinding && strict) {
            putBindings(set);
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
                        put(additional, node.set(RecordType.A));
                        put(additional, node.set(RecordType.AAAA));
                    }
                }
            }
            default -> {}
        }
    }

    /**
 * Adds the addresses and further SVCB or HTTPS records of each target to the additional section (RFC 9460 §4.1). The target {@code .} means the owner name (§2.5.2).
 */
    @SuppressWarnings("ReferenceEquality") // Each RRset of a node is a single instance.
    private void putBindings(RecordSet set) {
        for (DomainName target : set.targets()) {
            ZoneNode node = zone.node(target.isRoot() ? set.records().getFirst().owner() : target);
            if (node == null) {
                continue;
            }
            put(additional, node.set(RecordType.A));
            put(additional, node.set(RecordType.AAAA));
            RecordSet next = node.set(set.type());
            if (next != null
                    && bindingsFollowed < MOST_ALIASES
                    && !next.equals(set)
                    && !additional.contains(next.records().getFirst())) {
                put(additional, next);
                bindingsFollowed++;
                putBindings(next);
            }
        }
    }

    /**
 * Adds proof records without duplicates, because one record can be part of several proofs.
 */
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
