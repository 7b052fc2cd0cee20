package dev.portolan.benchmarks.api;

import com.google.common.math.Quantiles;

import dev.portolan.benchmarks.LoadGenerator;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.parsetools.RecordParser;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A benchmark of the delay from the start of a write to its event at each of many watchers. The
 * watchers share HTTP/2 connections, as informers do. Objects are created at a steady rate.
 */
final class ApiWatchLatency {
    static final int WATCHERS = 1_000;
    static final int WRITES_PER_SECOND = 30;

    /** kube-apiserver allows no more streams on a connection. */
    private static final int WATCHERS_PER_CONNECTION = 100;

    private static final int TIMEOUT_SECONDS = 30;
    private static final String NAME_PREFIX = "\"name\":\"w";

    /** The delay of the events that arrived, and the number of those that did not. */
    record Result(double p99Millis, long lostEvents) {}

    private final long[] writtenAtNanos;

    /**
     * The arrival times by watcher and write; 0 until the event arrives. Written by the event loop.
     */
    private final long[][] arrivedAtNanos;

    private final CountDownLatch outstanding;

    private ApiWatchLatency(int writes) {
        writtenAtNanos = new long[writes];
        arrivedAtNanos = new long[WATCHERS][writes];
        outstanding = new CountDownLatch(WATCHERS * writes);
    }

    /** Measures in a new namespace. The delays of the first third of the writes are warm-up. */
    static Result measure(MeasuredServer server, String namespace, int seconds)
            throws IOException, InterruptedException, TimeoutException {
        server.createNamespace(namespace);
        String collection = SampleKind.CONFIG_MAP.collection(namespace);
        var benchmark = new ApiWatchLatency(seconds * WRITES_PER_SECOND);
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        // Vert.x closes a client that is no longer referenced.
        List<HttpClient> clients = new ArrayList<>();
        try {
            for (int watcher = 0; watcher < WATCHERS; watcher++) {
                if (watcher % WATCHERS_PER_CONNECTION == 0) {
                    clients.add(newClient(vertx));
                }
                int status =
                        benchmark
                                .watch(clients.getLast(), server, collection, watcher)
                                .await(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .statusCode();
                if (status != 200) {
                    throw new IOException("watch " + watcher + " failed with status " + status);
                }
            }
            benchmark.write(server, collection);
            var _ = benchmark.outstanding.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } finally {
            clients.forEach(client -> client.close().await());
            vertx.close().await();
        }
        return benchmark.result();
    }

    private static HttpClient newClient(Vertx vertx) {
        return vertx.createHttpClient(
                new HttpClientOptions()
                        .setSsl(true)
                        .setTrustAll(true)
                        .setVerifyHost(false)
                        .setUseAlpn(true)
                        .setProtocolVersion(HttpVersion.HTTP_2));
    }

    private Future<HttpClientResponse> watch(
            HttpClient client, MeasuredServer server, String collection, int watcher) {
        var options =
                new RequestOptions()
                        .setAbsoluteURI(server.url() + collection + "?watch=true&resourceVersion=0")
                        .putHeader("Authorization", "Bearer " + server.token());
        RecordParser lines =
                RecordParser.newDelimited("\n", line -> arrived(watcher, line.toString()));
        // A watch that breaks shows as lost events.
        return client.request(options)
                .compose(request ->
                        request.send()
                                .map(response ->
                                        response.exceptionHandler(_ -> {}).handler(lines)));
    }

    private void arrived(int watcher, String event) {
        int name = event.indexOf(NAME_PREFIX);
        if (name >= 0) {
            int start = name + NAME_PREFIX.length();
            arrivedAtNanos[watcher][Integer.parseInt(event, start, event.indexOf('"', start), 10)] =
                    System.nanoTime();
            outstanding.countDown();
        }
    }

    /**
     * Writes on a fixed schedule. A delay counts from the scheduled time, so a slow write adds to
     * it.
     */
    private void write(MeasuredServer server, String collection) {
        long startNanos = System.nanoTime();
        for (int i = 0; i < writtenAtNanos.length; i++) {
            writtenAtNanos[i] = startNanos + TimeUnit.SECONDS.toNanos(i) / WRITES_PER_SECOND;
            LoadGenerator.sleepUntil(writtenAtNanos[i]);
            server.create(collection, SampleKind.CONFIG_MAP.manifest("w" + i));
        }
    }

    private Result result() {
        List<Double> millis = new ArrayList<>();
        for (long[] arrivals : arrivedAtNanos) {
            for (int i = arrivals.length / 3; i < arrivals.length; i++) {
                if (arrivals[i] != 0) {
                    millis.add((arrivals[i] - writtenAtNanos[i]) / 1e6);
                }
            }
        }
        long lost =
                Arrays.stream(arrivedAtNanos)
                        .flatMapToLong(Arrays::stream)
                        .filter(nanos -> nanos == 0)
                        .count();
        return new Result(Quantiles.percentiles().index(99).compute(millis), lost);
    }
}
