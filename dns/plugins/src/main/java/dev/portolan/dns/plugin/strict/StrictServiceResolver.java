package dev.portolan.dns.plugin.strict;

import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Corrects CoreDNS-compatible service discovery responses to follow the RFCs. A name exists for all
 * types or for none (RFC 2308 §2), empty non-terminals exist (RFC 8020 §2), and port names require
 * underscores (RFC 2782) and have only SRV records.
 *
 * @param clusterSet whether endpoint names include a cluster label, as in {@code
 *     HOSTNAME.CLUSTER.SERVICE}
 * @param delegate the resolver whose responses are corrected, which answers exactly as CoreDNS does
 * @param hasDescendants tests whether names exist below the four lower-case labels {@code
 *     FIRST.SERVICE.NAMESPACE.svc}: the ports of a protocol, or the endpoints of a cluster
 */
public record StrictServiceResolver(
        DomainName zone,
        boolean clusterSet,
        Function<Query, Reply> delegate,
        Predicate<List<String>> hasDescendants) {

    public Reply answer(Query query) {
        Reply reply = delegate.apply(query);
        boolean isDefinitive =
                reply.code() == ResponseCode.NOERROR || reply.code() == ResponseCode.NXDOMAIN;
        if (!isDefinitive) {
            return reply;
        }
        if (zone.isReverse()) {
            // Searching for addresses below a partial reverse name is too slow, so assume that some
            // exist.
            return reply.code() == ResponseCode.NXDOMAIN
                            && ReverseZones.addressOf(query.name()).isEmpty()
                    ? reply.withCode(ResponseCode.NOERROR)
                    : reply;
        }
        List<String> labels = query.name().labelsBelow(zone);
        boolean hasPortShape = labels.size() == 5 && labels.getLast().equals("svc");
        if (hasPortShape
                && (startsWithUnderscore(labels, 0)
                        || startsWithUnderscore(labels, 1)
                        || !clusterSet)) {
            return answerPort(query, labels, reply);
        }
        return !reply.answers().isEmpty() ? reply : negativeReply(query, exists(query, labels));
    }

    private Reply answerPort(Query query, List<String> labels, Reply reply) {
        boolean isPort = startsWithUnderscore(labels, 0) && startsWithUnderscore(labels, 1);
        return isPort && query.type() == RecordType.SRV
                ? reply
                : negativeReply(query, isPort && existsForType(query, RecordType.SRV));
    }

    private static boolean startsWithUnderscore(List<String> labels, int index) {
        return labels.get(index).startsWith("_");
    }

    private boolean exists(Query query, List<String> labels) {
        return switch (labels.size()) {
            case 0 -> true;
            case 1 ->
                    labels.getFirst().equals("dns-version")
                            || labels.getFirst().equals("dns")
                            || existsForType(query, RecordType.A);
            case 4 -> existsForType(query, RecordType.A) || hasDescendants.test(labels);
            default -> existsForType(query, RecordType.A);
        };
    }

    /** Returns true if a query of this type yields NOERROR, with or without records. */
    private boolean existsForType(Query query, int type) {
        return delegate.apply(query.withQuestion(query.name(), type)).code()
                == ResponseCode.NOERROR;
    }

    /**
     * Builds a NODATA or NXDOMAIN response from a query that always yields NODATA in CoreDNS: SOA
     * below the apex, or HINFO at the apex.
     */
    private Reply negativeReply(Query query, boolean exists) {
        Reply noData =
                query.name().equals(zone)
                        ? delegate.apply(query.withQuestion(query.name(), RecordType.HINFO))
                        : delegate.apply(query.withQuestion(query.name(), RecordType.SOA));
        return noData.withCode(exists ? ResponseCode.NOERROR : ResponseCode.NXDOMAIN);
    }
}
