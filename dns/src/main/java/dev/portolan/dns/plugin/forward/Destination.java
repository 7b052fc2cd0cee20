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
 * @param serverName the name expected in the TLS certificate, or empty to expect the IP address
 */
record Destination(Protocol protocol, HostPort address, Optional<String> serverName) {
    /**
 * The protocol that an upstream's URL scheme selects.
 */
    enum Protocol {
        /**
 * Plain DNS over UDP and TCP.
 */
        DNS(53),
        /** DNS over TLS, RFC 7858. */
        TLS(853),
        /** DNS over HTTPS, RFC 8484. */
        HTTPS(443);

        private final int port;

        Protocol(int port) {
            this.port = port;
        }

        boolean isSecure() {
            return this != DNS;
        }
    }

    private static final Pattern NAMED = Pattern.compile("([^%]+)%([^:\\]]+)(.*)");

    /**
 * Parses a TO argument of the directive: {@code 192.0.2.1}, {@code tls://192.0.2.1%dns.example:853}, or the path of a resolv.conf file, which may list several upstreams.
 * @throws IllegalArgumentException if the argument has none of these forms
 */
    static List<Destination> parse(String text) {
        int end = text.indexOf("://");
        String rest = end < 0 ? text : text.substring(end + 3);
        return switch (end < 0 ? "" : text.substring(0, end)) {
            case "tls" -> List.of(secure(Protocol.TLS, rest));
            case "https" -> List.of(secure(Protocol.HTTPS, rest));
            case "", "dns" -> ResolvConf.addresses(rest).stream().map(Destination::plain).toList();
            default ->
                    throw new IllegalArgumentException(
                            "unsupported scheme in upstream " + text + "; use dns://, tls:// or https://");
        };
    }

    private static Destination plain(HostPort address) {
        return new Destination(Protocol.DNS, address, Optional.empty());
    }

    private static Destination secure(Protocol protocol, String text) {
        Matcher named = NAMED.matcher(text);
        return named.matches()
                ? new Destination(
                        protocol,
                        UpstreamAddresses.parse(named.group(1) + named.group(3), protocol.port),
                        Optional.of(named.group(2)))
                : new Destination(
                        protocol, UpstreamAddresses.parse(text, protocol.port), Optional.empty());
    }

    Destination named(String name) {
        return new Destination(protocol, address, Optional.of(name));
    }

    InetSocketAddress socketAddress() {
        return new InetSocketAddress(InetAddress.ofLiteral(address.host()), address.port());
    }

    /**
 * Returns the name or address that the upstream's certificate must match.
 */
    String peer() {
        return serverName.orElse(address.host());
    }

    /**
 * Returns the form used in metric labels, such as {@code 192.0.2.1:53}.
 */
    @Override
    public String toString() {
        return address.toString();
    }
}
