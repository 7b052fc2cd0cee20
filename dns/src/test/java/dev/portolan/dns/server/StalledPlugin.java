package dev.portolan.dns.server;

import dev.portolan.dns.plugin.BlockTerms;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * A test plugin that blocks until it is released, like a forwarder with a slow upstream.
 */
final class StalledPlugin implements Plugin {
    private final CountDownLatch released = new CountDownLatch(1);
    private final Semaphore waiting = new Semaphore(0);

    /**
 * Returns a responder that serves {@code slow.} with this plugin and answers {@code quick.} immediately.
 */
    Responder responder() {
        Map<DomainName, List<ZoneRouter.Served>> blocks = new HashMap<>();
        blocks.put(DomainName.parse("slow."), served(this));
        blocks.put(DomainName.parse("quick."), served(new QuickPlugin()));
        return new Responder(new ZoneRouter("dns://:0", blocks));
    }

    /** Returns the number of queries beyond the ones that were awaited. */
    int furtherQueries() {
        return waiting.availablePermits();
    }

    void release() {
        released.countDown();
    }

    /**
 * Blocks until {@code count} more queries have reached the plugin.
 */
    void awaitQueries(int count) throws InterruptedException {
        waiting.acquire(count);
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
    public Reply serve(Request request, Handler next) {
        waiting.release();
        try {
            released.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return Reply.answer(name(), List.of(), List.of());
    }

    private static List<ZoneRouter.Served> served(Plugin plugin) {
        return List.of(
                new ZoneRouter.Served(
                        new Block(List.of(plugin), List.of(), BlockTerms.DEFAULT),
                        Optional.empty()));
    }

    private static final class QuickPlugin implements Plugin {
        @Override
        public String name() {
            return "quick";
        }

        @Override
        public Reply serve(Request request, Handler next) {
            return Reply.answer(name(), List.of(), List.of());
        }
    }
}
