package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The {@code dnssec} plugin. Serves the DNSKEY records of its zones, and signs the responses of later plugins if the query sets the DO flag.
 */
final class DnssecPlugin implements Plugin {
    private final List<DomainName> zones;
    private final Signer signer;
    private final Rules rules;
    private final MeterRegistry registry;
    private final Map<String, SigningCount> counts = new ConcurrentHashMap<>();

    DnssecPlugin(List<DomainName> zones, Signer signer, Rules rules, MeterRegistry registry) {
        this.zones = List.copyOf(zones);
        this.signer = signer;
        this.rules = rules;
        this.registry = registry;
    }

    @Override
    public String name() {
        return "dnssec";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Query query = request.query();
        Optional<DomainName> zone = zoneOf(query.name());
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        SigningCount count = counts.computeIfAbsent(request.server(), this::count);
        if (query.type() == RecordType.DNSKEY && query.name().equals(zone.get())) {
            List<ResourceRecord> keys = signer.published(query.name());
            return Reply.answer(name(), query.dnssecOk() ? signed(keys, count) : keys, List.of());
        }
        Reply reply = next.handle(request);
        return query.dnssecOk() ? signed(request, reply, next, count) : reply;
    }

    /**
 * Returns the most specific signed zone that contains the name.
 */
    private Optional<DomainName> zoneOf(DomainName name) {
        Optional<DomainName> longest = Optional.empty();
        for (DomainName zone : zones) {
            if (name.isWithin(zone)
                    && (longest.isEmpty() || zone.length() > longest.get().length())) {
                longest = Optional.of(zone);
            }
        }
        return longest;
    }

    private Reply signed(Request request, Reply reply, Handler next, SigningCount count) {
        Query query = request.query();
        List<ResourceRecord> authority = reply.authority();
        if (reply.code() != ResponseCode.NOERROR && reply.code() != ResponseCode.NXDOMAIN) {
            return reply;
        }
        if (!authority.isEmpty() && authority.getFirst().type() == RecordType.SOA) {
            // Records beside the SOA mean that the response already carries a proof of denial.
            return authority.size() == 1
                    ? denied(request, reply, end(query.name(), reply.answers()), next, count)
                    : reply;
        }
        return reply.withSections(
                signed(reply.answers(), count),
                isReferral(reply) ? referral(authority, count) : signed(authority, count),
                signed(reply.additional(), count));
    }

    /**
 * Returns the name at the end of the CNAME chain that begins at {@code start}.
 */
    private static DomainName end(DomainName start, List<ResourceRecord> answers) {
        DomainName name = start;
        for (ResourceRecord record : answers) {
            if (record.type() == RecordType.CNAME && record.owner().equals(name)) {
                name = record.target().orElseThrow();
            }
        }
        return name;
    }

    /**
 * Adds a signed NSEC record to a negative response. NXDOMAIN becomes NOERROR, as compact denial requires.
 * @param missing the name that lacks the queried type
 */
    private Reply denied(
            Request request, Reply reply, DomainName missing, Handler next, SigningCount count) {
        int type = request.query().type();
        ResourceRecord soa = reply.authority().getFirst();
        DomainName zone = zoneOf(missing).orElse(soa.owner());
        boolean cut =
                type == RecordType.DS && !missing.equals(zone) && isCut(request, missing, next);
        ResourceRecord denial;
        if (cut) {
            denial = Denial.ofInsecureDelegation(missing, soa.ttl());
        } else if (rules == Rules.RFC && reply.code() == ResponseCode.NXDOMAIN) {
            denial = Denial.ofName(missing, soa.ttl());
        } else {
            denial = Denial.of(missing, type, zone, soa.ttl());
        }
        return reply.withCode(ResponseCode.NOERROR)
                .withSections(
                        signed(reply.answers(), count),
                        signed(List.of(soa, denial), count),
                        reply.additional());
    }

    /**
 * Sends an NS query to the next plugin to find out whether the name is a delegation point.
 */
    private static boolean isCut(Request request, DomainName name, Handler next) {
        return isReferral(
                next.handle(request.withQuery(request.query().about(name, RecordType.NS))));
    }

    private static boolean isReferral(Reply reply) {
        return reply.answers().isEmpty()
                && reply.authority().stream().anyMatch(record -> record.type() == RecordType.NS)
                && reply.authority().stream().noneMatch(record -> record.type() == RecordType.SOA);
    }

    /**
 * Signs a referral's DS records, or a proof that there are none. The NS records belong to the child zone and stay unsigned.
 */
    private List<ResourceRecord> referral(List<ResourceRecord> authority, SigningCount count) {
        List<ResourceRecord> keys =
                authority.stream().filter(record -> record.type() == RecordType.DS).toList();
        ResourceRecord first = authority.getFirst();
        List<ResourceRecord> proof =
                keys.isEmpty()
                        ? List.of(Denial.ofInsecureDelegation(first.owner(), first.ttl()))
                        : keys;
        return Stream.concat(
                        authority.stream().filter(record -> record.type() != RecordType.DS),
                        signed(proof, count).stream())
                .toList();
    }

    /**
 * Returns the records with each RRset followed by its signatures. RRsets that are already signed or are outside the zones stay unchanged.
 */
    private List<ResourceRecord> signed(List<ResourceRecord> records, SigningCount count) {
        List<ResourceRecord> signed = new ArrayList<>(records.size() * 2);
        for (List<ResourceRecord> set : RecordSets.of(records)) {
            signed.addAll(set);
            Optional<DomainName> zone = zoneOf(set.getFirst().owner());
            if (zone.isPresent() && !RecordSets.isSigned(records, set.getFirst())) {
                signed.addAll(signatures(set, zone.get(), count));
            }
        }
        return signed;
    }

    private List<ResourceRecord> signatures(
            List<ResourceRecord> set, DomainName zone, SigningCount count) {
        Optional<List<ResourceRecord>> known = signer.known(set, zone);
        (known.isPresent() ? count.hits() : count.misses()).increment();
        return known.orElseGet(() -> signer.sign(set, zone));
    }

    private SigningCount count(String server) {
        Tags tags = Tags.of("server", server);
        Tags signatures = tags.and("type", "signature");
        Gauge before = registry.find("coredns_dnssec_cache_entries").tags(signatures).gauge();
        if (before != null) {
            registry.remove(before);
        }
        Gauge.builder("coredns_dnssec_cache_entries", signer.cache(), SignatureCache::size)
                .tags(signatures)
                .register(registry);
        return new SigningCount(
                registry.counter("coredns_dnssec_cache_hits", tags),
                registry.counter("coredns_dnssec_cache_misses", tags));
    }
}
