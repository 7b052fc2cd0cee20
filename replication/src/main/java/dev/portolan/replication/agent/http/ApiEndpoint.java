package dev.portolan.replication.agent.http;

import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * Connection settings for one Kubernetes API server.
 *
 * @param server {@code https://host:port}
 * @param sslContext a context that trusts the server's certificate authority, or empty for the JVM
 *     default
 * @param token the bearer token, if any
 * @param localAddress the source address of connections, or empty for any
 * @param timeout the timeout of one request, including the connect
 */
public record ApiEndpoint(
        URI server,
        Optional<SSLContext> sslContext,
        Optional<String> token,
        Optional<InetAddress> localAddress,
        Duration timeout) {
    /** Omits the token, to keep it out of logs. */
    @Override
    public String toString() {
        return "ApiEndpoint[" + server + ", token not shown]";
    }
}
