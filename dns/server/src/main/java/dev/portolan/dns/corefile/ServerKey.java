package dev.portolan.dns.corefile;

import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed server block key: {@code [SCHEME://]ZONE[:PORT]}. A key in CIDR notation expands to
 * several reverse zones if its prefix does not end on a label boundary.
 *
 * @param zone the zone, in lower case
 * @param port the explicit port, or the transport's default
 */
public record ServerKey(String transport, DomainName zone, int port) {
    private static final Map<String, Integer> DEFAULT_PORTS =
            Map.of("tls", 853, "quic", 853, "grpc", 443, "https", 443, "https3", 443);
    private static final Pattern SCHEME =
            Pattern.compile("(dns|tls|quic|grpc|https|https3)://(.*)");
    private static final Pattern PORT = Pattern.compile("[+-]?[0-9]{1,9}");
    private static final int MAX_NAME_LENGTH = 255;

    /**
     * Parses a key into one entry per zone.
     *
     * @param dnsPort the default port for plain DNS
     * @throws IllegalArgumentException if the key is invalid
     */
    public static List<ServerKey> parse(String key, int dnsPort) {
        Matcher scheme = SCHEME.matcher(key);
        boolean hasScheme = scheme.matches();
        String transport = hasScheme ? scheme.group(1) : "dns";
        String rest = hasScheme ? scheme.group(2) : key;
        int colon = rest.lastIndexOf(':');
        if (colon >= 0 && colon == rest.length() - 1) {
            throw new IllegalArgumentException("expecting data after last colon: \"" + rest + "\"");
        }
        boolean hasPort = colon >= 0 && PORT.matcher(rest.substring(colon + 1)).matches();
        String host = hasPort ? rest.substring(0, colon) : rest;
        int port =
                hasPort
                        ? Integer.parseInt(rest.substring(colon + 1))
                        : DEFAULT_PORTS.getOrDefault(transport, dnsPort);
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("invalid port: " + port);
        }
        return zones(host).stream().map(zone -> new ServerKey(transport, zone, port)).toList();
    }

    /**
     * Returns the zones of a domain name or network, ignoring any scheme and port.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static List<DomainName> zonesOf(String text) {
        return parse(text, 53).stream().map(ServerKey::zone).toList();
    }

    private static List<DomainName> zones(String host) {
        if (host.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "specified zone is too long: " + host.length() + " > " + MAX_NAME_LENGTH);
        }
        Optional<List<DomainName>> reverse = ReverseZones.of(host);
        if (reverse.isPresent()) {
            return reverse.get();
        }
        try {
            return List.of(DomainName.parse(host.toLowerCase(java.util.Locale.ROOT)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("zone is not a valid domain name: " + host, e);
        }
    }

    /** Formats the key like CoreDNS: {@code dns://example.org.:53}. */
    @Override
    public String toString() {
        return transport + "://" + zone + ":" + port;
    }
}
