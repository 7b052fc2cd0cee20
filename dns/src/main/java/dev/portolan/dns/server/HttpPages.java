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

/** The pages of health, ready and metrics over HTTP; pages of one address share a listener. */
final class HttpPages implements AutoCloseable {

    private static final int MAX_EXCHANGES = 64;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Map<InetSocketAddress, PageListener> servers = new HashMap<>();
    private final Map<String, InetSocketAddress> bound = new HashMap<>();
    private volatile Map<String, Supplier<PageContent>> contents = Map.of();
    private final PageExecutor threads = new PageExecutor(MAX_EXCHANGES, DEADLINE);

    private HttpPages() {}

    /**
     * @throws IOException naming the address that cannot be bound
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

    /** Answers with what these pages say from now on; they are at the same addresses. */
    void show(List<Page> pages) {
        contents =
                pages.stream().collect(Collectors.toUnmodifiableMap(HttpPages::key, Page::content));
    }

    private static String key(Page page) {
        return page.plugin() + " " + page.address();
    }

    /** Where the page of a plugin is, after ports of 0 have been chosen. */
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
