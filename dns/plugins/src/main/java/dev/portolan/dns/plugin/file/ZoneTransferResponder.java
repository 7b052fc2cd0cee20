package dev.portolan.dns.plugin.file;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Zone;

import java.util.List;
import java.util.Optional;

/**
 * Answers AXFR and IXFR queries that the {@code transfer} plugin has authorized. Shared by the
 * zone-based plugins.
 *
 * @param source the plugin name, for metrics and logs
 */
public record ZoneTransferResponder(String source) {
    /** The size of the header, the question without its name, and the OPT record. */
    private static final int MESSAGE_OVERHEAD_BYTES = 12 + 4 + 11;

    private static final int RECORD_OVERHEAD_BYTES = 10;

    /** Enough space for a TSIG record, unless the key name is very long. */
    private static final int TSIG_RESERVE_BYTES = 256;

    /**
     * Returns true if the transfer is authorized, names the zone apex, and is not an AXFR over UDP
     * (RFC 5936 §4.2).
     *
     * @param origin the apex of the zone that contains the query name
     */
    public boolean isAllowed(Request request, DomainName origin) {
        return request.metadata().get(QueryMetadata.TRANSFER_ALLOWED).isPresent()
                && request.query().name().equals(origin)
                && (request.transport() != DnsTransport.UDP
                        || request.query().type() == RecordType.IXFR);
    }

    /** Returns the response for a request that {@link #isAllowed} rejects. */
    public Reply refused() {
        return Reply.failure(ResponseCode.REFUSED, ExtendedError.PROHIBITED, source, "");
    }

    /** Returns the transfer for a request that {@link #isAllowed} accepts. */
    public Reply respond(Request request, Zone zone) {
        // Marking the transfer as client-specific keeps other plugins from caching it or shuffling
        // its records.
        return Reply.answer(source, records(request, zone), List.of()).forThisClientOnly();
    }

    /**
     * Returns the changes since the client's serial if they are available, otherwise the full zone.
     * Returns only the SOA record if the client is up to date or must retry over TCP (RFC 1995 §2).
     */
    private static List<ResourceRecord> records(Request request, Zone zone) {
        Query query = request.query();
        boolean isUdp = request.transport() == DnsTransport.UDP;
        if (query.type() == RecordType.IXFR && query.serial().isPresent()) {
            long clientSerial = query.serial().getAsLong();
            if (!zone.timers().isNewerThan(clientSerial)) {
                return List.of(zone.soa());
            }
            Optional<List<ResourceRecord>> changes = zone.changesSince(clientSerial);
            if (changes.isPresent() && (!isUdp || fitsInUdp(query, changes.get()))) {
                return changes.get();
            }
        }
        return isUdp ? List.of(zone.soa()) : zone.axfrRecords();
    }

    private static boolean fitsInUdp(Query query, List<ResourceRecord> records) {
        int sizeBytes =
                MESSAGE_OVERHEAD_BYTES
                        + query.name().length()
                        + (query.signed().isPresent() ? TSIG_RESERVE_BYTES : 0);
        for (ResourceRecord record : records) {
            sizeBytes += record.owner().length() + RECORD_OVERHEAD_BYTES + record.dataLength();
            if (sizeBytes > query.udpLimit()) {
                return false;
            }
        }
        return true;
    }
}
