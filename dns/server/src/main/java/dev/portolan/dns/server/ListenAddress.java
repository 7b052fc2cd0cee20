package dev.portolan.dns.server;

import dev.portolan.model.net.HostPort;

import java.util.Locale;
import java.util.Optional;

/**
 * The scheme, host and port of a listener. Server blocks with the same address share the listener.
 *
 * @param host an IP address, or empty for all interfaces
 * @param port the port; 0 picks a free one
 */
public record ListenAddress(Scheme scheme, String host, int port) {
    /** The protocol of a listener. */
    public enum Scheme {
        /** Plain DNS over UDP and TCP. */
        DNS,
        /** DNS over TLS (RFC 7858). */
        TLS,
        /** DNS over HTTPS (RFC 8484). */
        HTTPS,
        /** CoreDNS's DNS over gRPC. */
        GRPC;

        /** Returns the scheme for the transport of a server key, or empty if it is unsupported. */
        static Optional<Scheme> find(String transport) {
            for (Scheme scheme : values()) {
                if (scheme.label().equals(transport)) {
                    return Optional.of(scheme);
                }
            }
            return Optional.empty();
        }

        private String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the URL prefix, such as {@code tls://}. */
        String prefix() {
            return label() + "://";
        }
    }

    /**
     * Returns the listener label in CoreDNS's format: {@code dns://:53}, {@code tls://[::1]:853}.
     */
    @Override
    public String toString() {
        return scheme.prefix() + HostPort.urlHost(host) + ":" + port;
    }
}
