package dev.portolan.dns.plugin;

import dev.portolan.dns.tls.ReloadingTlsConfig;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.util.Optional;

/**
 * The options of one listen address, shared by all its server blocks. If two blocks set the same
 * option, the later one wins.
 *
 * @param udpSockets the number of UDP sockets that share the port
 * @param readTimeout the time allowed for the first query on a connection
 * @param writeTimeout the time allowed for a client to read its responses
 * @param idleTimeout the time allowed between queries on a TCP connection
 * @param maxTcpQueries the maximum number of queries per connection; -1 for no limit
 * @param tls the TLS settings for {@code tls://}, {@code https://} and {@code grpc://}; if empty,
 *     they use plaintext, as in CoreDNS
 * @param https the limits for {@code https://}
 * @param grpc the limits for {@code grpc://}
 */
@RecordBuilder
public record ListenerOptions(
        int udpSockets,
        Duration readTimeout,
        Duration writeTimeout,
        Duration idleTimeout,
        int maxTcpQueries,
        Optional<ReloadingTlsConfig> tls,
        HttpLimits https,
        HttpLimits grpc)
        implements ListenerOptionsBuilder.With {
    /** The CoreDNS defaults. */
    public static final ListenerOptions DEFAULT =
            new ListenerOptions(
                    1,
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(10),
                    -1,
                    Optional.empty(),
                    new HttpLimits(200, 250),
                    new HttpLimits(200, 256));

    public ListenerOptions withTls(ReloadingTlsConfig serverTls) {
        return withTls(Optional.of(serverTls));
    }
}
