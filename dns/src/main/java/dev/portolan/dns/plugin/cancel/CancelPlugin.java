package dev.portolan.dns.plugin.cancel;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The {@code cancel} plugin. If the rest of the chain exceeds the timeout, interrupts it and answers SERVFAIL.
 */
final class CancelPlugin implements Plugin {
    private final Duration limit;

    CancelPlugin(Duration limit) {
        this.limit = limit;
    }

    @Override
    public String name() {
        return "cancel";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        // A platform thread is a listener thread. It runs only chains that never block, which need
        // no timeout.
        return Thread.currentThread().isVirtual() ? inTime(request, next) : next.handle(request);
    }

    Reply inTime(Request request, Handler next) {
        var answer = new FutureTask<>(() -> next.handle(request));
        Thread.startVirtualThread(answer);
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return giveUp("not answered within " + limit.toMillis() + " ms", answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return giveUp("interrupted", answer);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private Reply giveUp(String reason, FutureTask<Reply> answer) {
        answer.cancel(true);
        return Reply.failure(ResponseCode.SERVFAIL, name(), reason);
    }
}
