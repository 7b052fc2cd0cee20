package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/** A test plugin that blocks until it is released, like a forwarder with a slow upstream. */
final class StalledPlugin implements Plugin {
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
        return new QueryResponder(new ZoneRouter("dns://:0", blocks));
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
