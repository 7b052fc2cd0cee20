package dev.portolan.dns.plugin.dns64;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.ReplyKind;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.RequestCounter;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;

/**
 * The {@code dns64} plugin. Synthesizes AAAA records from the A records of names that have no IPv6
 * address (RFC 6147).
 */
final class Dns64Plugin implements Plugin {
    /** The TTL limit if the AAAA response has no SOA record (RFC 6147 §5.1.7). */
    private static final long DEFAULT_MAX_TTL_SECONDS = 600;

    private final Settings settings;
    private final RequestCounter translated;

    /**
     * The options of the {@code dns64} directive.
     *
     * @param translateAll whether to synthesize even if AAAA records exist
     * @param allowIpv4 whether to synthesize for queries that arrive over IPv4
     */
    record Settings(Nat64Prefix prefix, boolean translateAll, boolean allowIpv4) {}

    Dns64Plugin(Settings settings, RequestCounter translated) {
        this.settings = settings;
        this.translated = translated;
    }

    @Override
    public String name() {
        return "dns64";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Reply reply = next.handle(request);
        if (!appliesTo(request) || !needsSynthesis(request.query(), reply)) {
            return reply;
        }
        translated.increment(request);
        return synthesize(reply, request.lookup(request.query().name(), RecordType.A));
    }

    boolean appliesTo(Request request) {
        return request.query().type() == RecordType.AAAA
                && request.query().recordClass() == RecordType.CLASS_IN
                && (settings.allowIpv4()
                        || request.client().getAddress().getAddress().length == 16);
    }

    /**
     * Returns true if the AAAA response should be replaced. NXDOMAIN never is, because the name has
     * no A records either (RFC 6147 §5.1.2).
     */
    boolean needsSynthesis(Query query, Reply reply) {
        return ReplyKind.of(query, reply) != ReplyKind.NAME_ERROR
                && (settings.translateAll()
                        || reply.answers().stream()
                                .noneMatch(record -> record.type() == RecordType.AAAA));
    }

    private Reply synthesize(Reply ipv6Response, Reply ipv4Response) {
        long maxTtl = DEFAULT_MAX_TTL_SECONDS;
        for (ResourceRecord record : ipv6Response.authority()) {
            if (record.type() == RecordType.SOA) {
                maxTtl = record.ttl();
            }
        }
        List<ResourceRecord> answers = new ArrayList<>(ipv4Response.answers().size());
        for (ResourceRecord record : ipv4Response.answers()) {
            answers.add(
                    record.type() == RecordType.A
                            ? ResourceRecord.address(
                                    record.owner(),
                                    Math.min(maxTtl, record.ttl()),
                                    settings.prefix().embed(record.dataCopy()))
                            : record);
        }
        int flags =
                ipv4Response.flags() & (HeaderFlags.TRUNCATED | HeaderFlags.RECURSION_AVAILABLE);
        return Reply.empty(ipv4Response.code(), flags, name(), ipv4Response.error())
                .withSections(answers, ipv4Response.authority(), ipv4Response.additional());
    }
}
