package dev.portolan.dns.plugin.trace;

import java.net.URI;
import java.time.Duration;

/**
 * The parsed options of a {@code trace} directive.
 *
 * @param sampleEvery N to trace every Nth query, or 0 to trace none
 * @param sharesClientSpan whether to join a traced client's span instead of creating a child span
 */
record TraceSettings(
        Collector collector,
        URI url,
        long sampleEvery,
        String serviceName,
        boolean sharesClientSpan,
        ExportOptions export) {
    /** The supported tracing backends. */
    enum Collector {
        /** Zipkin, at {@code /api/v2/spans}. */
        ZIPKIN,
        /** The Datadog agent, at {@code /v0.3/traces}. */
        DATADOG,
        /** The OpenTelemetry protocol over HTTP, at {@code /v1/traces}. */
        OTLP
    }

    /**
     * The options of the span exporter.
     *
     * @param maxQueueSize the limit on queued spans; further spans are dropped
     * @param maxBatchSize the limit on spans per request
     * @param batchInterval the delay after which an incomplete batch is sent
     * @param analyticsRate the fraction of traces that Datadog analyzes, from 0 to 1
     */
    record ExportOptions(
            int maxQueueSize, int maxBatchSize, Duration batchInterval, double analyticsRate) {
        /** The defaults of CoreDNS. */
        static final ExportOptions DEFAULT = new ExportOptions(1000, 100, Duration.ofSeconds(1), 0);
    }
}
