package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/** A test plugin that blocks until it is released, like a forwarder with a slow upstream. */
final class StalledPlugin implements Plugin {
    /** The small queries of one address that may wait. */
    static final int MAX_WAITING = 204;

    private static final long HEAP_BYTES = 32 << 20;

    final PluginServices services = newServices();

    private final CountDownLatch released = new CountDownLatch(1);
    private final Semaphore arrived = new Semaphore(0);

    /**
     * Returns a responder that serves {@code slow.} with this plugin and answers {@code quick.}
     * immediately.
     */
    QueryResponder responder() {
        Map<DomainName, List<ZoneRouter.Candidate>> blocks = new HashMap<>();
        blocks.put(DomainName.parse("slow."), candidates(this));
        blocks.put(DomainName.parse("quick."), candidates(new QuickPlugin()));
        return new QueryResponder(new ZoneRouter("dns://:0", blocks), services);
    }

    static PluginServices newServices() {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        return new PluginServices(
                registry,
                () -> Instant.EPOCH,
                new SplittableRandom(1),
                ClientMemory.forQueries(HEAP_BYTES, registry),
                ClientMemory.forConnections(HEAP_BYTES, registry));
    }

    /**
     * Returns the number of queries that have reached the plugin, minus those consumed by {@code
     * awaitQueries}.
     */
    int unawaitedQueries() {
        return arrived.availablePermits();
    }

    void release() {
        released.countDown();
    }

    /** Blocks until {@code count} more queries have reached the plugin. */
    void awaitQueries(int count) throws InterruptedException {
        arrived.acquire(count);
    }

    @Override
    public String name() {
        return "stalled";
    }

    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        arrived.release();
        try {
            released.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return Reply.answer(name(), List.of(), List.of());
    }

    private static List<ZoneRouter.Candidate> candidates(Plugin plugin) {
        return List.of(
                new ZoneRouter.Candidate(
                        new PluginChain(List.of(plugin), List.of(), ServerBlockOptions.DEFAULT),
                        Optional.empty()));
    }

    private static final class QuickPlugin implements Plugin {
        @Override
        public String name() {
            return "quick";
        }

        @Override
        public Reply serve(Request request, QueryHandler next) {
            return Reply.answer(name(), List.of(), List.of());
        }
    }
}
