package dev.portolan.dns.plugin.geoip;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.EdnsOption;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The {@code geoip} plugin. Adds the client's location and autonomous system to the request
 * metadata.
 */
final class GeoIpPlugin implements Plugin {
    private static final Logger log = LoggerFactory.getLogger(GeoIpPlugin.class);

    private final GeoIpDatabase database;
    private final boolean useClientSubnet;

    /**
     * Creates the plugin.
     *
     * @param useClientSubnet whether to prefer the EDNS Client Subnet (RFC 7871) to the query's
     *     source address
     */
    GeoIpPlugin(GeoIpDatabase database, boolean useClientSubnet) {
        this.database = database;
        this.useClientSubnet = useClientSubnet;
    }

    @Override
    public String name() {
        return "geoip";
    }

    @Override
    public void addMetadata(Request request) {
        request.metadata().addSource(new LazyClientLookup(request)::value);
    }

    /** The database record for one request, fetched when the first {@code geoip/} label is read. */
    private final class LazyClientLookup {
        private final Request request;
        private @Nullable Map<?, ?> record;

        private LazyClientLookup(Request request) {
            this.request = request;
        }

        private Optional<String> value(String label) {
            if (!GeoIpDatabase.hasLabel(label)) {
                return Optional.empty();
            }
            Map<?, ?> found = record;
            if (found == null) {
                found = find();
                record = found;
            }
            return Optional.of(GeoIpDatabase.value(found, label));
        }

        private Map<?, ?> find() {
            InetAddress source = request.client().getAddress();
            InetAddress address = useClientSubnet ? clientSubnet(request).orElse(source) : source;
            try {
                return database.find(address);
            } catch (IOException | IllegalArgumentException e) {
                log.debug("event=dns-geoip-failed address={} detail={}", address, e.toString());
                return Map.of();
            }
        }
    }

    private static Optional<InetAddress> clientSubnet(Request request) {
        return request.query()
                .option(EdnsOption.CLIENT_SUBNET)
                .map(EdnsOption::data)
                .filter(data -> data.length >= 4)
                .flatMap(GeoIpPlugin::parseSubnetAddress);
    }

    /**
     * Extracts the address from EDNS Client Subnet data, padding the omitted trailing bytes with
     * zeros.
     */
    private static Optional<InetAddress> parseSubnetAddress(byte[] data) {
        int length = data[1] == 1 ? 4 : 16;
        try {
            return Optional.of(
                    InetAddress.getByAddress(
                            Arrays.copyOf(Arrays.copyOfRange(data, 4, data.length), length)));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
