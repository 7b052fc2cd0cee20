package dev.portolan.dns.plugin.strict;

import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;

/**
 * Corrects CoreDNS-compatible service discovery responses to follow the RFCs. A name exists for all types or for none (RFC 2308 §2), empty non-terminals exist (RFC 8020 §2), and port names require underscores (RFC 2782) and have only SRV records.
 * @param clusterSet whether endpoint names include a cluster label, as in {@code HOSTNAME.CLUSTER.SERVICE}
 * @param names the resolver whose responses are corrected
 */
public record StrictNames(DomainName zone, boolean clusterSet, Names names) {
    private static final DomainName REVERSE = DomainName.parse("arpa.");

    /**
 * A resolver for one zone that answers exactly as CoreDNS does.
 */
    public interface Names {
        Reply answer(Query query);

        /**
 * Returns true if names exist below {@code FIRST.SERVICE.NAMESPACE.svc}: the ports of a protocol, or the endpoints of a cluster.
 * @param labels the four labels, in lower case
 */
        boolean isAboveOthers(List<String> labels);
    }

    public Reply answer(Query query) {
        Reply reply = names.answer(query);
        boolean isKnown =
                reply.code() == ResponseCode.NOERROR || reply.code() == ResponseCode.NXDOMAIN;
        if (!isKnown) {
            return reply;
        }
        if (zone.isWithin(REVERSE)) {
            // Searching for addresses below a partial reverse name is too slow, so assume that some
            // exist.
            return reply.code() == ResponseCode.NXDOMAIN
                            && ReverseZones.addressOf(query.name()).isEmpty()
                    ? reply.withCode(ResponseCode.NOERROR)
                    : reply;
        }
        List<String> labels = query.name().labelsBelow(zone);
        boolean isService = labels.size() == 5 && labels.getLast().equals("svc");
        if (isService && (isMarked(labels, 0) || isMarked(labels, 1) || !clusterSet)) {
            return port(query, labels, reply);
        }
        return !reply.answers().isEmpty() ? reply : nothing(query, exists(query, labels));
    }

    private Reply port(Query query, List<String> labels, Reply reply) {
        boolean isPort = isMarked(labels, 0) && isMarked(labels, 1);
        return isPort && query.type() == RecordType.SRV
                ? reply
                : nothing(query, isPort && has(query, RecordType.SRV));
    }

    private static boolean isMarked(List<String> labels, int index) {
        return labels.get(index).startsWith("_");
    }

    private boolean exists(Query query, List<String> labels) {
        return switch (labels.size()) {
            case 0 -> true;
            case 1 ->
                    labels.getFirst().equals("dns-version")
                            || labels.getFirst().equals("dns")
                            || has(query, RecordType.A);
            case 4 -> has(query, RecordType.A) || names.isAboveOthers(labels);
            default -> has(query, RecordType.A);
        };
    }

    /**
 * Returns true if a query of this type yields NOERROR, with or without records.
 */
    private boolean has(Query query, int type) {
        return names.answer(query.about(query.name(), type)).code() == ResponseCode.NOERROR;
    }

    /**
 * Builds a NODATA or NXDOMAIN response from a query that always yields NODATA in CoreDNS: SOA below the apex, or HINFO at the apex.
 */
    private Reply nothing(Query query, boolean exists) {
        Reply nothing =
                query.name().equals(zone)
                        ? names.answer(query.about(query.name(), RecordType.HINFO))
                        : names.answer(query.about(query.name(), RecordType.SOA));
        return nothing.withCode(exists ? ResponseCode.NOERROR : ResponseCode.NXDOMAIN);
    }
}
