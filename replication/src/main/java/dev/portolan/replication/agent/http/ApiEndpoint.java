package dev.portolan.replication.agent.http;

import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * Connection settings for one Kubernetes API server.
 * @param server {@code https://host:port}
 * @param trust a context that trusts the server's certificate authority, or empty for the JVM default
 * @param token the bearer token, if any
 * @param source the source address of connections, or empty for any
 * @param timeout the timeout of one request, including the connect
 */
public record ApiEndpoint(
        URI server,
        Optional<SSLContext> trust,
        Optional<String> token,
        Optional<InetAddress> source,
        Duration timeout) {
    /**
 * Omits the token, to keep it out of logs.
 */
    @Override
    public String toString() {
        return "ApiEndpoint[" + server + ", token not shown]";
    }
}
