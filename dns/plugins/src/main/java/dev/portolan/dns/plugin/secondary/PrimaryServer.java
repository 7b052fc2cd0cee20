package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Zone;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Type;
import org.xbill.DNS.ZoneTransferException;
import org.xbill.DNS.ZoneTransferIn;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * A primary name server from which zones are transferred. Calls block until the server responds.
 */
interface PrimaryServer {
    InetSocketAddress address();

    /**
     * Returns the primary's current SOA serial.
     *
     * @throws IOException if the primary does not return an SOA record in time
     */
    long querySerial(DomainName zone) throws IOException;

    /**
     * Fetches the current zone: by IXFR (RFC 1995) if a previous version is given and the primary
     * has the changes, and otherwise by AXFR (RFC 5936).
     *
     * @throws IOException if the transfer fails or is refused
     */
    Zone transfer(DomainName zone, Optional<Zone> previous) throws IOException;

    /**
     * A primary that is reached over the network.
     *
     * @param key the TSIG key for signing requests, if any
     */
    record Remote(InetSocketAddress address, Optional<TSIG> key) implements PrimaryServer {
        private static final Logger log = LoggerFactory.getLogger(Remote.class);
        private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
        private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(15);
        private static final long MAX_TRANSFER_BYTES = Runtime.getRuntime().maxMemory() / 4;

        @Override
        public long querySerial(DomainName zone) throws IOException {
            var resolver = new SimpleResolver(address);
            resolver.setTimeout(QUERY_TIMEOUT);
            key.ifPresent(resolver::setTSIGKey);
            Message reply =
                    resolver.send(
                            Message.newQuery(Record.newRecord(zone.toName(), Type.SOA, DClass.IN)));
            for (Record record : reply.getSection(Section.ANSWER)) {
                if (record instanceof SOARecord soa) {
                    return soa.getSerial();
                }
            }
            throw new IOException("no SOA record for " + zone + " from " + address);
        }

        @Override
        public Zone transfer(DomainName zone, Optional<Zone> previous) throws IOException {
            if (previous.isPresent()) {
                try {
                    return transferIncrementally(zone, previous.get());
                } catch (IOException e) {
                    log.info(
                            "event=dns-zone-changes-unusable zone={} primary={} detail={}",
                            zone,
                            address,
                            e.toString());
                }
            }
            Name name = zone.toName();
            return run(ZoneTransferIn.newAXFR(name, address, key.orElse(null))).toZone(zone);
        }

        /** Requests an IXFR. A primary that lacks the history sends the full zone instead. */
        private Zone transferIncrementally(DomainName zone, Zone previous) throws IOException {
            long serial = previous.timers().serial();
            return run(ZoneTransferIn.newIXFR(
                            zone.toName(), serial, false, address, key.orElse(null)))
                    .applyTo(previous);
        }

        private IncomingTransfer run(ZoneTransferIn transfer) throws IOException {
            transfer.setTimeout(TRANSFER_TIMEOUT);
            var incoming = new IncomingTransfer(MAX_TRANSFER_BYTES);
            try {
                transfer.run(incoming);
                return incoming;
            } catch (ZoneTransferException e) {
                throw new IOException(
                        "cannot transfer %s from %s: %s"
                                .formatted(transfer.getName(), address, e.getMessage()),
                        e);
            }
        }
    }
}
