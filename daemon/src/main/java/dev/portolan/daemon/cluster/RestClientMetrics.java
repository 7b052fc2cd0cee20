package dev.portolan.daemon.cluster;

import dev.portolan.dns.plugin.RequestTimer;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.micrometer.core.instrument.MeterRegistry;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A fabric8 interceptor that counts and times requests to a Kubernetes API server, under CoreDNS's
 * metric names. A watch is timed until its response starts.
 */
final class RestClientMetrics implements Interceptor {
    /** The name under which this interceptor is registered. */
    static final String NAME = "metrics";

    /** The value of the {@code code} label for a request that got no response. */
    private static final String ERROR_CODE = "<error>";

    private final MeterRegistry registry;
    private final Map<UUID, Long> startNanosByRequest = new ConcurrentHashMap<>();

    RestClientMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /**
     * Records the start time. This is the first hook that sees the final request, just before it is
     * sent.
     */
    @Override
    public AsyncBody.Consumer<List<ByteBuffer>> consumer(
            AsyncBody.Consumer<List<ByteBuffer>> consumer, HttpRequest request) {
        startNanosByRequest.put(request.id(), System.nanoTime());
        return consumer;
    }

    @Override
    public void after(
            HttpRequest request,
            HttpResponse<?> response,
            AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        recordRequest(request, Integer.toString(response.code()));
    }

    @Override
    public void afterConnectionFailure(HttpRequest request, Throwable failure) {
        recordRequest(request, ERROR_CODE);
    }

    private void recordRequest(HttpRequest request, String code) {
        String host = request.uri().getAuthority();
        registry.counter(
                        "coredns_kubernetes_rest_client_requests",
                        "code",
                        code,
                        "method",
                        request.method(),
                        "host",
                        host)
                .increment();
        Long startNanos = startNanosByRequest.remove(request.id());
        if (startNanos != null) {
            RequestTimer.builder("coredns_kubernetes_rest_client_request_duration")
                    .tags("verb", request.method(), "host", host)
                    .register(registry)
                    .record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        }
    }
}
