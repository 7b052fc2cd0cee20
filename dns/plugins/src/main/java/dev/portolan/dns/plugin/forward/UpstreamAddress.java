package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.dns.upstream.ResolvConf;
import dev.portolan.model.net.HostPort;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The protocol and address of an upstream of the {@code forward} plugin.
 *
 * @param serverName the name expected in the TLS certificate, or empty to expect the IP address
 */
record UpstreamAddress(Protocol protocol, HostPort address, Optional<String> serverName) {
    /** The protocol that an upstream's URL scheme selects. */
    enum Protocol {
        /** Plain DNS over UDP and TCP. */
        DNS(53),
        /** DNS over TLS, RFC 7858. */
        TLS(853),
        /** DNS over HTTPS, RFC 8484. */
        HTTPS(443);

        private final int defaultPort;

        Protocol(int defaultPort) {
            this.defaultPort = defaultPort;
        }

        boolean isSecure() {
            return this != DNS;
        }
    }

    private static final Pattern WITH_SERVER_NAME = Pattern.compile("([^%]+)%([^:\\]]+)(.*)");

    /**
     * Parses a TO argument of the directive: {@code 192.0.2.1}, {@code
     * tls://192.0.2.1%dns.example:853}, or the path of a resolv.conf file, which may list several
     * upstreams.
     *
     * @throws IllegalArgumentException if the argument has none of these forms
     */
    static List<UpstreamAddress> parse(String text) {
        int schemeEnd = text.indexOf("://");
        String rest = schemeEnd < 0 ? text : text.substring(schemeEnd + 3);
        return switch (schemeEnd < 0 ? "" : text.substring(0, schemeEnd)) {
            case "tls" -> List.of(parseSecure(Protocol.TLS, rest));
            case "https" -> List.of(parseSecure(Protocol.HTTPS, rest));
            case "", "dns" ->
                    ResolvConf.addresses(rest).stream().map(UpstreamAddress::plain).toList();
            default ->
                    throw new IllegalArgumentException(
                            "unsupported scheme in upstream "
                                    + text
                                    + "; use dns://, tls:// or https://");
        };
    }

    private static UpstreamAddress plain(HostPort address) {
        return new UpstreamAddress(Protocol.DNS, address, Optional.empty());
    }

    private static UpstreamAddress parseSecure(Protocol protocol, String text) {
        Matcher matcher = WITH_SERVER_NAME.matcher(text);
        return matcher.matches()
                ? new UpstreamAddress(
                        protocol,
                        UpstreamAddresses.parse(
                                matcher.group(1) + matcher.group(3), protocol.defaultPort),
                        Optional.of(matcher.group(2)))
                : new UpstreamAddress(
                        protocol,
                        UpstreamAddresses.parse(text, protocol.defaultPort),
                        Optional.empty());
    }

    UpstreamAddress withServerName(String name) {
        return new UpstreamAddress(protocol, address, Optional.of(name));
    }

    InetSocketAddress socketAddress() {
        return new InetSocketAddress(InetAddress.ofLiteral(address.host()), address.port());
    }

    /** Returns the name or address that the upstream's certificate must match. */
    String tlsPeerName() {
        return serverName.orElse(address.host());
    }

    /** Returns the form used in metric labels, such as {@code 192.0.2.1:53}. */
    @Override
    public String toString() {
        return address.toString();
    }
}
