package dev.portolan.dns.server;

import dev.portolan.dns.plugin.WouldBlockSignal;

import io.vertx.core.Context;

/** An I/O thread that serves many clients and therefore must not block on a query. */
final class ListenerThread extends Thread {
    ListenerThread(String name, Runnable task) {
        super(task, name);
        setDaemon(true);
    }

    /**
     * Checks that the current thread may block. Call this before a blocking operation.
     *
     * @throws WouldBlockSignal on a listener thread or a Vert.x event loop; the listener catches it
     *     and runs the query again on a virtual thread
     */
    static void checkBlockingAllowed() {
        if (Thread.currentThread() instanceof ListenerThread || Context.isOnEventLoopThread()) {
            throw new WouldBlockSignal();
        }
    }
}
