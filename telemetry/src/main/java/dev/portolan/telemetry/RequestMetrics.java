package dev.portolan.telemetry;

import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.AuditedRequest;
import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.security.AuthenticationResult;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.http.HttpServerRequest;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts and times the requests of one API. It decorates the audit log, which sees the end of every
 * request, including those that authentication or flow control reject. Clients control neither
 * label value. Thread-safe.
 */
final class RequestMetrics implements AuditLog {
    private static final Set<String> TIMED_VERBS =
            Set.of("get", "list", "create", "update", "patch", "delete", "deletecollection");

    private record Outcome(String verb, int code) {}

    private final MeterRegistry registry;
    private final String api;
    private final AuditLog audit;
    private final Map<Outcome, Counter> counters = new ConcurrentHashMap<>();
    private final Map<String, Timer> timers = new ConcurrentHashMap<>();

    /** Wraps an audit log. {@code api} is the label value, {@code kubernetes} or {@code grpc}. */
    RequestMetrics(MeterRegistry registry, String api, AuditLog audit) {
        this.registry = registry;
        this.api = api;
        this.audit = audit;
    }

    @Override
    public RequestAudit begin(HttpServerRequest request, AuthenticationResult authentication) {
        AuditedRequest audited = AuditedRequest.of(request);
        String verb =
                audited.resourceVerb()
                        .filter(name -> name.equals("watch") || TIMED_VERBS.contains(name))
                        .orElse(api.equals("grpc") ? "call" : "other");
        return new MeasuredRequest(verb, audit.begin(audited, authentication));
    }

    /** Passes on the record of a write inside a gRPC call, which is not a request of its own. */
    @Override
    public RequestAudit begin(AuditedRequest request, AuthenticationResult authentication) {
        return audit.begin(request, authentication);
    }

    private Counter counter(Outcome outcome) {
        return Counter.builder("portolan.api.requests")
                .description("Completed API requests by HTTP status, or its gRPC equivalent.")
                .tags("api", api, "verb", outcome.verb(), "code", Integer.toString(outcome.code()))
                .register(registry);
    }

    private Timer timer(String verb) {
        return LatencyTimers.builder(
                        "portolan.api.request",
                        "Time until the response to a Kubernetes resource request starts.")
                .tag("verb", verb)
                .register(registry);
    }

    private final class MeasuredRequest implements RequestAudit {
        private final String verb;
        private final RequestAudit record;
        private final long startNanos = System.nanoTime();
        private final AtomicBoolean completed = new AtomicBoolean();

        MeasuredRequest(String verb, RequestAudit record) {
            this.verb = verb;
            this.record = record;
        }

        @Override
        public void recordRequestBody(ApiRequest request) {
            record.recordRequestBody(request);
        }

        @Override
        public void addAnnotation(String key, String value) {
            record.addAnnotation(key, value);
        }

        @Override
        public void responseStarted() {
            record.responseStarted();
        }

        @Override
        public void completed(ApiResponse.Buffered response) {
            record.completed(response);
            measure(response.code());
        }

        @Override
        public void completed(int code) {
            record.completed(code);
            measure(code);
        }

        private void measure(int code) {
            if (completed.compareAndSet(false, true)) {
                counters.computeIfAbsent(new Outcome(verb, code), RequestMetrics.this::counter)
                        .increment();
                if (TIMED_VERBS.contains(verb)) {
                    timers.computeIfAbsent(verb, RequestMetrics.this::timer)
                            .record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
                }
            }
        }
    }
}
