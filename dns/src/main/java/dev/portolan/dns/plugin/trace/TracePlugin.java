package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code trace} plugin: samples every Nth query, and records one span for the query and a nested span for each downstream plugin. Internal lookups join the trace of the query that caused them.
 */
final class TracePlugin implements Plugin {
    /**
 * The metadata label of the trace ID, for example for {@code {/trace/traceid}} in a log format.
 */
    private static final String TRACE_ID = "trace/traceid";

    private final TraceSettings settings;
    private final AtomicLong asked = new AtomicLong();

    /**
 * Null until the server has started.
 */
    private volatile @Nullable Tracing tracing;

    TracePlugin(TraceSettings settings) {
        this.settings = settings;
    }

    AutoCloseable start() {
        var started = new Tracing(settings);
        tracing = started;
        return started;
    }

    @Override
    public String name() {
        return "trace";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Tracing current = tracing;
        if (current == null || settings.every() == 0 || isWithinTrace()) {
            return next.handle(request);
        }
        boolean chosen = asked.incrementAndGet() % settings.every() == 0;
        try {
            return chosen ? trace(current.begin(request), request, next) : next.handle(request);
        } catch (MustWait e) {
            asked.decrementAndGet();
            throw e;
        }
    }

    private static boolean isWithinTrace() {
        return Span.current().getSpanContext().isValid();
    }

    private static Reply trace(Span span, Request request, Handler next) {
        request.metadata().put(TRACE_ID, span.getSpanContext()::getTraceId);
        span.setAttribute("coredns.io/name", request.query().name().lowerCase());
        span.setAttribute("coredns.io/type", RecordType.name(request.query().type()));
        span.setAttribute("coredns.io/proto", request.transport().label());
        span.setAttribute(
                "coredns.io/remote", IpLiteral.text(request.client().getAddress().getAddress()));
        return within(
                span,
                () -> {
                    Reply reply = next.handle(request);
                    span.setAttribute("coredns.io/rcode", ResponseCode.name(reply.code()));
                    return reply;
                });
    }

    @Override
    public Handler watch(Plugin link, Handler handler) {
        return request -> {
            Tracing current = tracing;
            return current == null || !isWithinTrace()
                    ? handler.handle(request)
                    : within(current.beginWithin(link.name()), () -> handler.handle(request));
        };
    }

    @FunctionalInterface
    private interface Answering {
        Reply answer();
    }

    /**
 * Produces a response within a span. On {@link MustWait} the query is retried on another thread, so the span is left unfinished and is never exported.
 */
    private static Reply within(Span span, Answering answering) {
        try (Scope _ = span.makeCurrent()) {
            Reply reply = answering.answer();
            if (!reply.error().isEmpty()) {
                span.setStatus(StatusCode.ERROR, reply.error());
            }
            span.end();
            return reply;
        } catch (MustWait e) {
            throw e;
        } catch (RuntimeException e) {
            span.setStatus(StatusCode.ERROR, e.toString());
            span.end();
            throw e;
        }
    }
}
