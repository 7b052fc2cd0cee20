package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.WouldBlockSignal;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The {@code trace} plugin: samples every Nth query, and records one span for the query and a
 * nested span for each downstream plugin. Internal lookups join the trace of the query that caused
 * them.
 */
final class TracePlugin implements Plugin {
    /**
     * The metadata label of the trace ID, for example for {@code {/trace/traceid}} in a log format.
     */
    private static final String TRACE_ID_LABEL = "trace/traceid";

    private final TraceSettings settings;
    private final AtomicLong queryCount = new AtomicLong();

    /** Null until the server has started. */
    private volatile @Nullable QueryTracer tracer;

    TracePlugin(TraceSettings settings) {
        this.settings = settings;
    }

    AutoCloseable start() {
        var started = new QueryTracer(settings);
        tracer = started;
        return started;
    }

    @Override
    public String name() {
        return "trace";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        QueryTracer current = tracer;
        if (current == null || settings.sampleEvery() == 0 || isWithinTrace()) {
            return next.handle(request);
        }
        boolean sampled = queryCount.incrementAndGet() % settings.sampleEvery() == 0;
        try {
            return sampled
                    ? trace(current.startQuerySpan(request), request, next)
                    : next.handle(request);
        } catch (WouldBlockSignal e) {
            queryCount.decrementAndGet();
            throw e;
        }
    }

    private static boolean isWithinTrace() {
        return Span.current().getSpanContext().isValid();
    }

    private static Reply trace(Span span, Request request, QueryHandler next) {
        request.metadata().put(TRACE_ID_LABEL, span.getSpanContext()::getTraceId);
        span.setAttribute("coredns.io/name", request.query().name().lowerCase());
        span.setAttribute("coredns.io/type", RecordType.name(request.query().type()));
        span.setAttribute("coredns.io/proto", request.transport().label());
        span.setAttribute(
                "coredns.io/remote", IpLiteral.format(request.client().getAddress().getAddress()));
        return runInSpan(
                span,
                () -> {
                    Reply reply = next.handle(request);
                    span.setAttribute("coredns.io/rcode", ResponseCode.name(reply.code()));
                    return reply;
                });
    }

    @Override
    public QueryHandler wrapDownstream(Plugin plugin, QueryHandler handler) {
        return request -> {
            QueryTracer current = tracer;
            return current == null || !isWithinTrace()
                    ? handler.handle(request)
                    : runInSpan(
                            current.startChildSpan(plugin.name()), () -> handler.handle(request));
        };
    }

    /**
     * Produces a response within a span. On {@link WouldBlockSignal} the query is retried on
     * another thread, so the span is left unfinished and is never exported.
     */
    private static Reply runInSpan(Span span, Supplier<Reply> supplier) {
        try (Scope _ = span.makeCurrent()) {
            Reply reply = supplier.get();
            if (!reply.error().isEmpty()) {
                span.setStatus(StatusCode.ERROR, reply.error());
            }
            span.end();
            return reply;
        } catch (WouldBlockSignal e) {
            throw e;
        } catch (RuntimeException e) {
            span.setStatus(StatusCode.ERROR, e.toString());
            span.end();
            throw e;
        }
    }
}
