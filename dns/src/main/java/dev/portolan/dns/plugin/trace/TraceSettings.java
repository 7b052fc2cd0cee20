package dev.portolan.dns.plugin.trace;

import java.net.URI;
import java.time.Duration;

/**
 * The parsed options of a {@code trace} directive.
 * @param every N to trace every Nth query, or 0 to trace none
 * @param shared whether to join a traced client's span instead of creating a child span
 */
record TraceSettings(
        Collector collector, URI url, long every, String service, boolean shared, Sending sending) {
    /**
 * The supported tracing backends.
 */
    enum Collector {
        /**
 * Zipkin, at {@code /api/v2/spans}.
 */
        ZIPKIN,
        /**
 * The Datadog agent, at {@code /v0.3/traces}.
 */
        DATADOG,
        /**
 * The OpenTelemetry protocol over HTTP, at {@code /v1/traces}.
 */
        OTLP
    }

    /**
 * The options of the span exporter.
 * @param waiting the limit on queued spans; further spans are dropped
 * @param batch the limit on spans per request
 * @param interval the delay after which an incomplete batch is sent
 * @param analyzed the fraction of traces that Datadog analyzes, from 0 to 1
 */
    record Sending(int waiting, int batch, Duration interval, double analyzed) {
        /**
 * The defaults of CoreDNS.
 */
        static final Sending DEFAULT = new Sending(1000, 100, Duration.ofSeconds(1), 0);
    }
}
