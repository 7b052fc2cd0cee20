package dev.portolan.dns.plugin.trace;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Exports spans as JSON over HTTP, for the collectors that OpenTelemetry has no exporter for:
 * Datadog and, since version 1.65, Zipkin. A failed batch is dropped, and only the first of
 * consecutive failures is logged.
 */
final class JsonSpanExporter implements SpanExporter {
    private static final Logger log = LoggerFactory.getLogger(JsonSpanExporter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final URI url;
    private final String method;
    private final SpanFormat format;
    private final HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();
    private final AtomicBoolean lastExportSucceeded = new AtomicBoolean(true);

    JsonSpanExporter(URI url, String method, SpanFormat format) {
        this.url = url;
        this.method = method;
        this.format = format;
    }

    /** Sends a batch synchronously. This blocks only the span processor's own thread. */
    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        HttpRequest request =
                HttpRequest.newBuilder(url)
                        .timeout(TIMEOUT)
                        .header("content-type", "application/json")
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofByteArray(format.encode(spans)))
                        .build();
        try {
            int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            return recordResult(status / 100 == 2, "status " + status);
        } catch (IOException e) {
            return recordResult(false, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableResultCode.ofFailure();
        }
    }

    private CompletableResultCode recordResult(boolean succeeded, String detail) {
        if (lastExportSucceeded.getAndSet(succeeded) && !succeeded) {
            log.warn("event=trace-unsent to={} detail=\"{}\"", url, detail);
        }
        return succeeded ? CompletableResultCode.ofSuccess() : CompletableResultCode.ofFailure();
    }

    @Override
    public CompletableResultCode flush() {
        return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
        client.shutdownNow();
        return CompletableResultCode.ofSuccess();
    }
}
