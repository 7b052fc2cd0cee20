package dev.portolan.dns.plugin;

import dev.portolan.dns.plugin.tls.ServerTls;

import java.time.Duration;
import java.util.Optional;

/**
 * The options of one listen address, shared by all its server blocks. If two blocks set the same option, the later one wins.
 * @param udpSockets the number of UDP sockets that share the port
 * @param read the time allowed for the first query on a connection
 * @param write the time allowed for a client to read its responses
 * @param idle the time allowed between queries on a TCP connection
 * @param tcpQueries the maximum number of queries per connection; -1 for no limit
 * @param tls the TLS settings for {@code tls://}, {@code https://} and {@code grpc://}; if empty, they use plaintext, as in CoreDNS
 * @param https the limits for {@code https://}
 * @param grpc the limits for {@code grpc://}
 */
public record Listening(
        int udpSockets,
        Duration read,
        Duration write,
        Duration idle,
        int tcpQueries,
        Optional<ServerTls> tls,
        HttpLimits https,
        HttpLimits grpc) {
    /**
 * The CoreDNS defaults.
 */
    public static final Listening DEFAULT =
            new Listening(
                    1,
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(10),
                    -1,
                    Optional.empty(),
                    new HttpLimits(200, 250),
                    new HttpLimits(200, 256));

    public Listening withUdpSockets(int count) {
        return new Listening(count, read, write, idle, tcpQueries, tls, https, grpc);
    }

    public Listening withRead(Duration timeout) {
        return new Listening(udpSockets, timeout, write, idle, tcpQueries, tls, https, grpc);
    }

    public Listening withWrite(Duration timeout) {
        return new Listening(udpSockets, read, timeout, idle, tcpQueries, tls, https, grpc);
    }

    public Listening withIdle(Duration timeout) {
        return new Listening(udpSockets, read, write, timeout, tcpQueries, tls, https, grpc);
    }

    public Listening withTcpQueries(int count) {
        return new Listening(udpSockets, read, write, idle, count, tls, https, grpc);
    }

    public Listening withTls(ServerTls with) {
        return new Listening(
                udpSockets, read, write, idle, tcpQueries, Optional.of(with), https, grpc);
    }

    public Listening withHttps(HttpLimits limits) {
        return new Listening(udpSockets, read, write, idle, tcpQueries, tls, limits, grpc);
    }

    public Listening withGrpc(HttpLimits limits) {
        return new Listening(udpSockets, read, write, idle, tcpQueries, tls, https, limits);
    }
}
