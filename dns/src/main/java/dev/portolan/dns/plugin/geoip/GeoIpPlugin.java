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
 * The {@code geoip} plugin. Adds the client's location and autonomous system to the request metadata.
 */
final class GeoIpPlugin implements Plugin {
    private static final Logger log = LoggerFactory.getLogger(GeoIpPlugin.class);

    private final NetworkDatabase database;
    private final boolean usesSubnet;

    /**
 * Creates the plugin.
 * @param usesSubnet whether to prefer the EDNS Client Subnet (RFC 7871) to the query's source address
 */
    GeoIpPlugin(NetworkDatabase database, boolean usesSubnet) {
        this.database = database;
        this.usesSubnet = usesSubnet;
    }

    @Override
    public String name() {
        return "geoip";
    }

    @Override
    public void describe(Request request) {
        request.metadata().ask(new Client(request)::value);
    }

    /**
 * The database record for one request, fetched when the first {@code geoip/} label is read.
 */
    private final class Client {
        private final Request request;
        private @Nullable Map<?, ?> record;

        private Client(Request request) {
            this.request = request;
        }

        private Optional<String> value(String label) {
            if (!NetworkDatabase.hasLabel(label)) {
                return Optional.empty();
            }
            Map<?, ?> found = record;
            if (found == null) {
                found = find();
                record = found;
            }
            return Optional.of(NetworkDatabase.value(found, label));
        }

        private Map<?, ?> find() {
            InetAddress source = request.client().getAddress();
            InetAddress address = usesSubnet ? subnet(request).orElse(source) : source;
            try {
                return database.find(address);
            } catch (IOException | IllegalArgumentException e) {
                log.debug("event=dns.geoip.failed address={} detail={}", address, e.toString());
                return Map.of();
            }
        }
    }

    private static Optional<InetAddress> subnet(Request request) {
        return request.query()
                .edns()
                .flatMap(edns -> edns.option(EdnsOption.CLIENT_SUBNET))
                .map(EdnsOption::data)
                .filter(data -> data.length >= 4)
                .flatMap(GeoIpPlugin::address);
    }

    /**
 * Extracts the address from EDNS Client Subnet data, padding the omitted trailing bytes with zeros.
 */
    private static Optional<InetAddress> address(byte[] data) {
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
