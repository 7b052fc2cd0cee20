package dev.portolan.dns.plugin.cancel;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The {@code cancel} plugin. If the rest of the chain exceeds the timeout, interrupts it and
 * answers SERVFAIL.
 */
final class CancelPlugin implements Plugin {
    private final Duration timeout;

    CancelPlugin(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public String name() {
        return "cancel";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        // A platform thread is a listener thread. It runs only chains that never block, which need
        // no timeout.
        return Thread.currentThread().isVirtual()
                ? serveWithTimeout(request, next)
                : next.handle(request);
    }

    Reply serveWithTimeout(Request request, QueryHandler next) {
        var task = new FutureTask<>(() -> next.handle(request));
        Thread.startVirtualThread(task);
        try {
            return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return cancel("not answered within " + timeout.toMillis() + " ms", task);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return cancel("interrupted", task);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private Reply cancel(String reason, FutureTask<Reply> task) {
        task.cancel(true);
        return Reply.failure(ResponseCode.SERVFAIL, name(), reason);
    }
}
