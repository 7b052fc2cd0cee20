package dev.portolan.dns.plugin.file;

import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneAnswer;

import org.xbill.DNS.Opcode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns zone lookups into responses, and handles fallthrough, out-of-zone CNAME targets and
 * transfers. Shared by the zone-based plugins.
 *
 * @param source the plugin name, for metrics and logs
 * @param fallthrough the zones in which names without records go to the next plugin
 * @param rules whether to follow CoreDNS or the RFCs where they differ
 */
public record ZoneResponder(String source, List<DomainName> fallthrough, AnswerRules rules) {

    public ZoneResponder {
        fallthrough = List.copyOf(fallthrough);
    }

    /**
     * Answers a request from a zone.
     *
     * @param zone the zone that contains the query name, or empty if it failed to load or has
     *     expired
     */
    public Reply respond(Request request, Optional<Zone> zone, QueryHandler next) {
        Query query = request.query();
        if (query.opcode() != Opcode.QUERY) {
            return Reply.failure(
                    ResponseCode.REFUSED, source, "the zone does not accept NOTIFY messages");
        }
        if (query.isTransfer()) {
            return transfer(request, zone);
        }
        if (zone.isEmpty()) {
            return notLoaded();
        }
        ZoneAnswer answer = zone.get().lookup(query.name(), query.type(), query.dnssecOk(), rules);
        if (answer.isUnknownName() && query.name().isWithinAny(fallthrough)) {
            return next.handle(request);
        }
        Reply reply =
                Reply.empty(
                                answer.code(),
                                answer.authoritative() ? HeaderFlags.AUTHORITATIVE : 0,
                                source,
                                "")
                        .withSections(answer.answers(), answer.authority(), answer.additional());
        return answer.externalTarget().isPresent()
                ? appendCnameTarget(
                        reply, request.lookup(answer.externalTarget().get(), query.type()))
                : reply;
    }

    /**
     * Appends the answers for a CNAME's target to a response, and propagates the target's NXDOMAIN
     * or SERVFAIL.
     */
    public static Reply appendCnameTarget(Reply alias, Reply target) {
        List<ResourceRecord> answers = new ArrayList<>(alias.answers());
        answers.addAll(target.answers());
        Reply combined =
                alias.withSections(answers, alias.authority(), alias.additional())
                        .withFlag(HeaderFlags.TRUNCATED, target.truncated());
        if (target.code() == ResponseCode.SERVFAIL || target.code() == ResponseCode.NXDOMAIN) {
            combined = combined.withCode(target.code());
        }
        return target.isClientSpecific() ? combined.forThisClientOnly() : combined;
    }

    private Reply notLoaded() {
        return Reply.failure(
                ResponseCode.SERVFAIL, ExtendedError.NOT_READY, source, "the zone is not loaded");
    }

    private Reply transfer(Request request, Optional<Zone> zone) {
        var transfers = new ZoneTransferResponder(source);
        DomainName origin = zone.map(Zone::origin).orElse(request.query().name());
        if (!transfers.isAllowed(request, origin)) {
            return transfers.refused();
        }
        return zone.isEmpty() ? notLoaded() : transfers.respond(request, zone.get());
    }
}
