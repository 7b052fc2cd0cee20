package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import org.xbill.DNS.Type;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The {@code dnssec} plugin. Serves the DNSKEY records of its zones, and signs the responses of
 * later plugins if the query sets the DO flag.
 */
final class DnssecPlugin implements Plugin {
    /** An SRV response can have an address RRset for each of a tenant's endpoints. */
    private static final int MAX_ADDITIONAL_RRSETS = 64;

    private final List<DomainName> zones;
    private final RrsetSigner signer;
    private final AnswerRules rules;
    private final MeterRegistry registry;
    private final Map<String, SignatureCacheMetrics> metricsByServer = new ConcurrentHashMap<>();

    DnssecPlugin(
            List<DomainName> zones, RrsetSigner signer, AnswerRules rules, MeterRegistry registry) {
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
    public Reply serve(Request request, QueryHandler next) {
        Query query = request.query();
        Optional<DomainName> zone = zoneOf(query.name());
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        SignatureCacheMetrics metrics =
                metricsByServer.computeIfAbsent(request.server(), this::registerMetrics);
        if (query.type() == RecordType.DNSKEY && query.name().equals(zone.get())) {
            List<ResourceRecord> keys = signer.dnskeyRecords(query.name());
            return Reply.answer(
                    name(), query.dnssecOk() ? signRecords(keys, metrics) : keys, List.of());
        }
        Reply reply = next.handle(request);
        return query.dnssecOk() ? signResponse(request, reply, next, metrics) : reply;
    }

    /** Returns the most specific signed zone that contains the name. */
    private Optional<DomainName> zoneOf(DomainName name) {
        return name.closestZone(zones);
    }

    private Reply signResponse(
            Request request, Reply reply, QueryHandler next, SignatureCacheMetrics metrics) {
        Query query = request.query();
        List<ResourceRecord> authority = reply.authority();
        if (reply.code() != ResponseCode.NOERROR && reply.code() != ResponseCode.NXDOMAIN) {
            return reply;
        }
        if (!authority.isEmpty() && authority.getFirst().type() == RecordType.SOA) {
            // Records beside the SOA mean that the response already carries a proof of denial.
            return authority.size() == 1
                    ? signDenial(
                            request,
                            reply,
                            finalCnameTarget(query.name(), reply.answers()),
                            next,
                            metrics)
                    : reply;
        }
        return reply.withSections(
                signRecords(reply.answers(), metrics),
                isReferral(reply)
                        ? signReferral(authority, metrics)
                        : signRecords(authority, metrics),
                signRecords(firstRrsets(reply.additional()), metrics));
    }

    private static List<ResourceRecord> firstRrsets(List<ResourceRecord> additional) {
        return RrsetGrouping.group(additional).values().stream()
                .limit(MAX_ADDITIONAL_RRSETS)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the name at the end of the CNAME chain that begins at {@code start}. */
    private static DomainName finalCnameTarget(DomainName start, List<ResourceRecord> answers) {
        DomainName name = start;
        for (ResourceRecord record : answers) {
            if (record.type() == RecordType.CNAME && record.owner().equals(name)) {
                name = record.target().orElseThrow();
            }
        }
        return name;
    }

    /**
     * Adds a signed NSEC record to a negative response. NXDOMAIN becomes NOERROR, because compact
     * denial (RFC 9824) claims that the name exists without the queried type. With the {@code
     * strict} directive, the record also marks a nonexistent name with the NXNAME type.
     *
     * @param deniedName the name that lacks the queried type
     */
    private Reply signDenial(
            Request request,
            Reply reply,
            DomainName deniedName,
            QueryHandler next,
            SignatureCacheMetrics metrics) {
        int type = request.query().type();
        ResourceRecord soa = reply.authority().getFirst();
        DomainName zone = zoneOf(deniedName).orElse(soa.owner());
        boolean atZoneCut =
                type == RecordType.DS
                        && !deniedName.equals(zone)
                        && isZoneCut(request, deniedName, next);
        ResourceRecord denial;
        if (atZoneCut) {
            denial = CompactDenial.forInsecureDelegation(deniedName, soa.ttl());
        } else if (rules == AnswerRules.RFC && reply.code() == ResponseCode.NXDOMAIN) {
            denial = CompactDenial.forNxDomain(deniedName, soa.ttl());
        } else {
            denial = CompactDenial.forNoData(deniedName, type, zone, soa.ttl());
        }
        if (type == Type.NSEC) {
            // The record says that it exists, so it is the answer.
            return reply.withCode(ResponseCode.NOERROR)
                    .withSections(
                            signRecords(
                                    Stream.concat(reply.answers().stream(), Stream.of(denial))
                                            .toList(),
                                    metrics),
                            List.of(),
                            reply.additional());
        }
        return reply.withCode(ResponseCode.NOERROR)
                .withSections(
                        signRecords(reply.answers(), metrics),
                        signRecords(List.of(soa, denial), metrics),
                        reply.additional());
    }

    /** Sends an NS query to the next plugin to find out whether the name is a delegation point. */
    private static boolean isZoneCut(Request request, DomainName name, QueryHandler next) {
        return isReferral(
                next.handle(request.withQuery(request.query().withQuestion(name, RecordType.NS))));
    }

    private static boolean isReferral(Reply reply) {
        return reply.answers().isEmpty()
                && reply.authority().stream().anyMatch(record -> record.type() == RecordType.NS)
                && reply.authority().stream().noneMatch(record -> record.type() == RecordType.SOA);
    }

    /**
     * Signs a referral's DS records, or a proof that there are none. The NS records belong to the
     * child zone and stay unsigned.
     */
    private List<ResourceRecord> signReferral(
            List<ResourceRecord> authority, SignatureCacheMetrics metrics) {
        if (authority.stream().anyMatch(record -> record.type() == RecordType.RRSIG)) {
            return authority; // a presigned zone supplies its own proof
        }
        List<ResourceRecord> dsRecords =
                authority.stream().filter(record -> record.type() == RecordType.DS).toList();
        ResourceRecord first = authority.getFirst();
        List<ResourceRecord> proof =
                dsRecords.isEmpty()
                        ? List.of(CompactDenial.forInsecureDelegation(first.owner(), first.ttl()))
                        : dsRecords;
        return Stream.concat(
                        authority.stream().filter(record -> record.type() != RecordType.DS),
                        signRecords(proof, metrics).stream())
                .toList();
    }

    /**
     * Returns the records with each RRset followed by its signatures. RRsets that are already
     * signed or are outside the zones stay unchanged.
     */
    private List<ResourceRecord> signRecords(
            List<ResourceRecord> records, SignatureCacheMetrics metrics) {
        List<ResourceRecord> signed = new ArrayList<>(records.size() * 2);
        var rrsets = RrsetGrouping.group(records);
        rrsets.forEach((key, rrset) -> {
            signed.addAll(rrset);
            zoneOf(key.owner())
                    .filter(_ -> !RrsetGrouping.isSigned(rrsets, key))
                    .ifPresent(zone -> signed.addAll(signatures(rrset, zone, metrics)));
        });
        return signed;
    }

    private List<ResourceRecord> signatures(
            List<ResourceRecord> rrset, DomainName zone, SignatureCacheMetrics metrics) {
        Optional<List<ResourceRecord>> cached = signer.cachedSignatures(rrset, zone);
        (cached.isPresent() ? metrics.hits() : metrics.misses()).increment();
        return cached.orElseGet(() -> signer.sign(rrset, zone));
    }

    private SignatureCacheMetrics registerMetrics(String server) {
        Tags tags = Tags.of("server", server);
        Tags signatureTags = tags.and("type", "signature");
        Gauge previous = registry.find("coredns_dnssec_cache_entries").tags(signatureTags).gauge();
        if (previous != null) {
            registry.remove(previous);
        }
        Gauge.builder("coredns_dnssec_cache_entries", signer.cache(), SignatureCache::size)
                .tags(signatureTags)
                .register(registry);
        return new SignatureCacheMetrics(
                registry.counter("coredns_dnssec_cache_hits", tags),
                registry.counter("coredns_dnssec_cache_misses", tags));
    }
}
