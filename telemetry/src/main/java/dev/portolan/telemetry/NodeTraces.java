package dev.portolan.telemetry;

import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.listener.RequestTracer;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.InterceptedStore;
import dev.portolan.dns.plugin.trace.ZipkinFormat;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.propagation.apply.MemberWriteObserver;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.vertx.core.MultiMap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.helpers.NOPLogger;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The OpenTelemetry tracing of a control node. A write produces the spans {@code request} and
 * {@code commit} on the node that receives it. The leader adds {@code place}, and an {@code apply}
 * or {@code delete} for each member; see {@link TraceHandoff}.
 *
 * <p>Spans are exported in the background, and dropped if the collector is unreachable. With {@code
 * telemetry.history}, each step is also a line in the log. Thread-safe.
 */
final class NodeTraces implements RequestTracer, MemberWriteObserver, AutoCloseable {
    private static final String SERVICE = "portolan";
    private static final String TRACE_ANNOTATION = "portolan.dev/trace-id";
    private static final String ZIPKIN_PATH = "/api/v2/spans";
    private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);

    /** Bounds the memory of queued spans, whose paths and messages come from clients. */
    private static final int MAX_ATTRIBUTE_LENGTH = 1024;

    private final String nodeName;
    private final TraceHandoff handoff;
    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final Logger history;

    NodeTraces(PortolanConfig.Telemetry settings, String nodeName, TraceHandoff handoff) {
        this.nodeName = nodeName;
        this.handoff = handoff;
        this.history =
                settings.history()
                        ? LoggerFactory.getLogger("dev.portolan.History")
                        : NOPLogger.NOP_LOGGER;
        var builder =
                SdkTracerProvider.builder()
                        .setResource(
                                Resource.create(
                                        Attributes.builder()
                                                .put("service.name", SERVICE)
                                                .put("service.instance.id", nodeName)
                                                .build()))
                        .setSpanLimits(
                                SpanLimits.builder()
                                        .setMaxAttributeValueLength(MAX_ATTRIBUTE_LENGTH)
                                        .build());
        // Without a processor, the SDK generates no IDs.
        builder.addSpanProcessor(
                settings.traces()
                        .map(NodeTraces::exportingTo)
                        .orElseGet(() -> SimpleSpanProcessor.create(SpanExporter.composite())));
        this.provider = builder.build();
        this.tracer = provider.get("dev.portolan");
    }

    /** Starts exporting to a Zipkin or OTLP/HTTP endpoint, which its path tells apart. */
    private static SpanProcessor exportingTo(URI collector) {
        SpanExporter exporter =
                collector.getPath().endsWith(ZIPKIN_PATH)
                        ? new ZipkinFormat(SERVICE).exporterTo(collector)
                        : OtlpHttpSpanExporter.builder()
                                .setEndpoint(collector.toString())
                                .setTimeout(EXPORT_TIMEOUT)
                                .build();
        return BatchSpanProcessor.builder(exporter).setScheduleDelay(EXPORT_INTERVAL).build();
    }

    /** Traces an authenticated write, and a read that has a {@code traceparent} header. */
    @Override
    public ApiResponse traceRequest(
            ApiRequest request, MultiMap headers, Supplier<ApiResponse> handler) {
        if (request.caller().equals(UserIdentity.ANONYMOUS)
                || (request.method().equals("GET") && !headers.contains(TraceParent.HEADER))) {
            return handler.get();
        }
        SpanBuilder builder =
                requestSpan(headers)
                        .setAttribute("http.request.method", request.method())
                        .setAttribute("url.path", request.path())
                        .setAttribute("user.name", request.caller().user());
        return inSpan(
                builder,
                span -> {
                    AuditAnnotations.add(TRACE_ANNOTATION, span.getSpanContext().getTraceId());
                    ApiResponse response = handler.get();
                    int code =
                            response instanceof ApiResponse.Buffered buffered
                                    ? buffered.code()
                                    : 200;
                    span.setAttribute("http.response.status_code", code);
                    if (code >= 500) {
                        span.setStatus(StatusCode.ERROR, "status " + code);
                    }
                    return response;
                });
    }

    @Override
    public <T> T traceCall(String method, MultiMap headers, Supplier<T> handler) {
        return inSpan(
                requestSpan(headers).setAttribute("rpc.method", method),
                span -> {
                    AuditAnnotations.add(TRACE_ANNOTATION, span.getSpanContext().getTraceId());
                    return handler.get();
                });
    }

    private SpanBuilder requestSpan(MultiMap headers) {
        return tracer.spanBuilder("request")
                .setSpanKind(SpanKind.SERVER)
                .setParent(TraceParent.parse(headers.get(TraceParent.HEADER)));
    }

    /** Wraps the clients' store to record a span for each single write of a traced request. */
    ResourceStore traced(ResourceStore store) {
        return new InterceptedStore(
                store,
                transaction ->
                        transaction.size() == 1 && Span.current().getSpanContext().isValid()
                                ? commit(transaction.getFirst())
                                : store.write(transaction));
    }

    private WriteOutcome commit(Write write) {
        return inSpan(
                objectSpan("commit", write.key()),
                span -> {
                    // In a gRPC call, each write has an audit event of its own.
                    AuditAnnotations.add(TRACE_ANNOTATION, span.getSpanContext().getTraceId());
                    WriteOutcome outcome = handoff.write(write);
                    span.setAttribute("portolan.outcome", outcome.getClass().getSimpleName());
                    if (outcome instanceof WriteOutcome.Written written) {
                        span.setAttribute("portolan.revision", written.revision().value());
                        log(
                                "commit",
                                write.key(),
                                "operation="
                                        + write.getClass().getSimpleName()
                                        + " revision="
                                        + written.revision());
                    }
                    return outcome;
                });
    }

    /**
     * Wraps a committer to record a span for each decision. One that no write caused starts a
     * trace.
     */
    PlanCommitter traced(PlanCommitter committer) {
        return commit -> {
            Placement placement = Placement.read(commit.placement());
            SpanBuilder builder =
                    objectSpan("place", commit.workload())
                            .setParent(handoff.parentOf(commit.workload()).orElse(Context.root()))
                            .setAllAttributes(PlacementSpans.attributes(placement));
            return inSpan(
                    builder,
                    span -> {
                        placement
                                .status()
                                .verdicts()
                                .forEach(verdict -> PlacementSpans.addVerdictEvent(span, verdict));
                        // Before the commit, because the apply loops can act before it returns.
                        handoff.continueFrom(commit.workload(), span);
                        PlanCommitter.Outcome outcome = committer.commit(commit);
                        if (outcome instanceof PlanCommitter.Committed committed) {
                            span.setAttribute("portolan.revision", committed.revision().value());
                            log(
                                    "place",
                                    commit.workload(),
                                    "clusters="
                                            + quoted(
                                                    String.join(
                                                            " ", PlacementSpans.shares(placement)))
                                            + " reason="
                                            + quoted(placement.status().reason()));
                        } else {
                            span.setStatus(StatusCode.ERROR, outcome.toString());
                        }
                        return outcome;
                    });
        };
    }

    /** Traces a write to a member if it follows a traced change or decision. */
    @Override
    public <T> T observe(String verb, ClusterName member, ResourceKey key, Supplier<T> write) {
        Supplier<T> logged =
                () -> {
                    T result = write.get();
                    log(verb, key, "member=" + member);
                    return result;
                };
        Optional<Context> parent = handoff.parentOf(key);
        if (parent.isEmpty()) {
            return logged.get();
        }
        SpanBuilder builder =
                objectSpan(verb, key)
                        .setSpanKind(SpanKind.CLIENT)
                        .setParent(parent.get())
                        .setAttribute("portolan.member", member.value());
        return inSpan(builder, _ -> logged.get());
    }

    /** Wraps a sink to log each event, in the trace of its object's latest change. */
    EventSink logged(EventSink events) {
        return !history.isInfoEnabled()
                ? events
                : (object, severity, reason, message) -> {
                    ResourceKey key = object.key();
                    try (var _ =
                            inLogContext(
                                    Span.fromContext(
                                            handoff.parentOf(key).orElse(Context.root())))) {
                        log(
                                "event",
                                key,
                                "type="
                                        + severity
                                        + " reason="
                                        + reason
                                        + " message="
                                        + quoted(message));
                    }
                    events.record(object, severity, reason, message);
                };
    }

    private void log(String action, ResourceKey key, String details) {
        history.info("event={} object={} {}", action, quoted(key.toString()), details);
    }

    private static String quoted(String text) {
        return TextNode.valueOf(MessageText.abbreviate(text)).toString();
    }

    /** Gives this thread's log lines the IDs of a span, under their ECS names. */
    private static Scope inLogContext(Span span) {
        Map<String, String> outer = MDC.getCopyOfContextMap();
        if (span.getSpanContext().isValid()) {
            MDC.put("trace.id", span.getSpanContext().getTraceId());
            MDC.put("span.id", span.getSpanContext().getSpanId());
        }
        return () -> MDC.setContextMap(outer == null ? Map.of() : outer);
    }

    private SpanBuilder objectSpan(String name, ResourceKey key) {
        return tracer.spanBuilder(name).setAttribute("portolan.object", key.toString());
    }

    private <T> T inSpan(SpanBuilder builder, Function<Span, T> work) {
        Span span = builder.setAttribute("portolan.node", nodeName).startSpan();
        try (var _ = inLogContext(span);
                var _ = span.makeCurrent()) {
            return work.apply(span);
        } catch (RuntimeException e) {
            span.setStatus(
                    StatusCode.ERROR, MessageText.abbreviate(String.valueOf(e.getMessage())));
            throw e;
        } finally {
            span.end();
        }
    }

    /** Flushes the pending spans, waiting for a bounded time. */
    @Override
    public void close() {
        provider.close();
    }
}
