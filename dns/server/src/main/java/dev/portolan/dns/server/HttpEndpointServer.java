package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ServerContext.HttpContent;
import dev.portolan.dns.plugin.ServerContext.HttpEndpoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The HTTP server for the health, readiness and metrics endpoints. Endpoints with the same address
 * share a socket.
 */
final class HttpEndpointServer implements AutoCloseable {

    private static final int MAX_EXCHANGES = 64;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Map<InetSocketAddress, PageListener> servers = new HashMap<>();
    private final Map<String, InetSocketAddress> boundAddresses = new HashMap<>();
    private volatile Map<String, Supplier<HttpContent>> contents = Map.of();
    private final HttpExchangeExecutor executor = new HttpExchangeExecutor(MAX_EXCHANGES, DEADLINE);

    private HttpEndpointServer() {}

    /**
     * Starts to serve the endpoints.
     *
     * @throws IOException if an address cannot be bound
     */
    static HttpEndpointServer open(List<HttpEndpoint> endpoints) throws IOException {
        var endpointServer = new HttpEndpointServer();
        endpointServer.updateContent(endpoints);
        try {
            for (HttpEndpoint endpoint : endpoints) {
                endpointServer.add(endpoint);
            }
        } catch (IOException e) {
            endpointServer.close();
            throw e;
        }
        return endpointServer;
    }

    /** Switches to the content of these endpoints, which must have the same addresses as before. */
    void updateContent(List<HttpEndpoint> endpoints) {
        contents =
                endpoints.stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        HttpEndpointServer::key, HttpEndpoint::content));
    }

    private static String key(HttpEndpoint endpoint) {
        return endpoint.plugin() + " " + endpoint.address();
    }

    /** Returns the bound addresses by plugin name, with port 0 resolved. */
    Map<String, InetSocketAddress> boundAddresses() {
        return Map.copyOf(boundAddresses);
    }

    @Override
    public void close() {
        servers.values().forEach(PageListener::close);
        executor.close();
    }

    private void add(HttpEndpoint endpoint) throws IOException {
        PageListener server =
                endpoint.address().getPort() == 0 ? null : servers.get(endpoint.address());
        if (server == null) {
            server = open(endpoint);
            servers.put(server.address(), server);
        }
        server.serve(
                endpoint.path(),
                () -> contents.getOrDefault(key(endpoint), endpoint.content()).get());
        boundAddresses.put(endpoint.plugin(), server.address());
    }

    private PageListener open(HttpEndpoint endpoint) throws IOException {
        try {
            return new PageListener(endpoint.address(), executor);
        } catch (IOException e) {
            throw new IOException(
                    "plugin/%s: cannot listen on %s: %s"
                            .formatted(endpoint.plugin(), endpoint.address(), e),
                    e);
        }
    }
}
