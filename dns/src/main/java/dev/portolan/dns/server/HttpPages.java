package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ServerParts.Page;
import dev.portolan.dns.plugin.ServerParts.PageContent;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The HTTP server for the health, readiness and metrics endpoints. Endpoints with the same address share a socket.
 */
final class HttpPages implements AutoCloseable {

    private static final int MAX_EXCHANGES = 64;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Map<InetSocketAddress, PageListener> servers = new HashMap<>();
    private final Map<String, InetSocketAddress> bound = new HashMap<>();
    private volatile Map<String, Supplier<PageContent>> contents = Map.of();
    private final PageExecutor threads = new PageExecutor(MAX_EXCHANGES, DEADLINE);

    private HttpPages() {}

    /**
 * Starts to serve the endpoints.
 * @throws IOException if an address cannot be bound
 */
    static HttpPages open(List<Page> pages) throws IOException {
        var all = new HttpPages();
        all.show(pages);
        try {
            for (Page page : pages) {
                all.add(page);
            }
        } catch (IOException e) {
            all.close();
            throw e;
        }
        return all;
    }

    /**
 * Switches to the content of these endpoints, which must have the same addresses as before.
 */
    void show(List<Page> pages) {
        contents =
                pages.stream().collect(Collectors.toUnmodifiableMap(HttpPages::key, Page::content));
    }

    private static String key(Page page) {
        return page.plugin() + " " + page.address();
    }

    /**
 * Returns the bound addresses by plugin name, with port 0 resolved.
 */
    Map<String, InetSocketAddress> bound() {
        return Map.copyOf(bound);
    }

    @Override
    public void close() {
        servers.values().forEach(PageListener::close);
        threads.close();
    }

    private void add(Page page) throws IOException {
        PageListener server = page.address().getPort() == 0 ? null : servers.get(page.address());
        if (server == null) {
            server = open(page);
            servers.put(server.address(), server);
        }
        server.serve(page.path(), () -> contents.getOrDefault(key(page), page.content()).get());
        bound.put(page.plugin(), server.address());
    }

    private PageListener open(Page page) throws IOException {
        try {
            return new PageListener(page.address(), threads);
        } catch (IOException e) {
            throw new IOException(
                    "plugin/" + page.plugin() + ": cannot listen on " + page.address() + ": " + e,
                    e);
        }
    }
}
