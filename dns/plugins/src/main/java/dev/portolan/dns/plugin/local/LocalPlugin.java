package dev.portolan.dns.plugin.local;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.SOARecord;

import java.util.List;
import java.util.Optional;

/**
 * The {@code local} plugin: serves the {@code localhost} zone and the reverse zones of 0/8, 127/8
 * and 255/8 (RFC 6303, RFC 6761). Optionally also answers names whose first label is {@code
 * localhost}, which search lists produce.
 */
final class LocalPlugin implements Plugin {
    private static final long TTL_SECONDS = 604_800;
    private static final byte[] LOOPBACK_IPV4 = {127, 0, 0, 1};
    private static final byte[] LOOPBACK_IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    private static final DomainName LOCALHOST = DomainName.parse("localhost.");
    private static final DomainName LOCALHOST_REVERSE = DomainName.parse("1.0.0.127.in-addr.arpa.");
    private static final List<DomainName> ZONES =
            List.of(
                    LOCALHOST,
                    DomainName.parse("0.in-addr.arpa."),
                    DomainName.parse("127.in-addr.arpa."),
                    DomainName.parse("255.in-addr.arpa."));
    private static final ResourceRecord SOA =
            ResourceRecord.of(
                    new SOARecord(
                            Name.root,
                            DClass.IN,
                            TTL_SECONDS,
                            Name.fromConstantString("localhost."),
                            Name.fromConstantString("root.localhost."),
                            1,
                            0,
                            0,
                            0,
                            TTL_SECONDS));

    private final boolean answersPrefix;
    private final Counter prefixQueries;

    /**
     * Creates the plugin.
     *
     * @param answersPrefix whether names such as {@code localhost.example.org} resolve to the
     *     loopback address
     */
    LocalPlugin(boolean answersPrefix, MeterRegistry registry) {
        this.answersPrefix = answersPrefix;
        this.prefixQueries =
                Counter.builder("coredns_local_localhost_requests")
                        .description("Queries for localhost.<domain>.")
                        .register(registry);
    }

    @Override
    public String name() {
        return "local";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        int type = request.query().type();
        if (answersPrefix && name.hasFirstLabel("localhost") && !name.equals(LOCALHOST)) {
            prefixQueries.increment();
            return answer(loopbackRecord(name, type), name);
        }
        for (DomainName zone : ZONES) {
            if (name.equals(zone)) {
                return answer(apexRecord(name, type), name);
            }
            if (name.isWithin(zone)) {
                return zone.equals(LOCALHOST)
                        ? answer(loopbackRecord(name, type), name)
                        : answerReverse(name, type, name.suffixLike(zone));
            }
        }
        return next.handle(request);
    }

    private static Optional<ResourceRecord> apexRecord(DomainName name, int type) {
        return switch (type) {
            case RecordType.SOA -> Optional.of(SOA.withOwner(name));
            case RecordType.NS ->
                    Optional.of(ResourceRecord.name(name, RecordType.NS, TTL_SECONDS, LOCALHOST));
            default -> name.equals(LOCALHOST) ? loopbackRecord(name, type) : Optional.empty();
        };
    }

    private static Optional<ResourceRecord> loopbackRecord(DomainName name, int type) {
        return switch (type) {
            case RecordType.A ->
                    Optional.of(ResourceRecord.address(name, TTL_SECONDS, LOOPBACK_IPV4));
            case RecordType.AAAA ->
                    Optional.of(ResourceRecord.address(name, TTL_SECONDS, LOOPBACK_IPV6));
            default -> Optional.empty();
        };
    }

    private Reply answerReverse(DomainName name, int type, DomainName zone) {
        if (!name.equals(LOCALHOST_REVERSE)) {
            return answer(Optional.empty(), zone).withCode(ResponseCode.NXDOMAIN);
        }
        return answer(
                type == RecordType.PTR
                        ? Optional.of(ResourceRecord.name(name, type, TTL_SECONDS, LOCALHOST))
                        : Optional.empty(),
                zone);
    }

    /** Returns a response with the record, or NODATA with the zone's SOA if there is none. */
    private Reply answer(Optional<ResourceRecord> record, DomainName zone) {
        return Reply.empty(ResponseCode.NOERROR, 0, name(), "")
                .withSections(
                        record.stream().toList(),
                        record.isPresent() ? List.of() : List.of(SOA.withOwner(zone)),
                        List.of());
    }
}
