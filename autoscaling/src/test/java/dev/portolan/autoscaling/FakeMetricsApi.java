package dev.portolan.autoscaling;

import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import dev.portolan.model.net.TlsIdentity;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.net.ssl.SSLContext;

/**
 * A server of {@code metrics.k8s.io} for lists by the label {@code app}. The pods are named
 * APP-INDEX. It also serves custom and external metrics, which have the name of the app.
 *
 * @param clockOffset is added to the times of the samples
 */
record FakeMetricsApi(Function<String, List<WorkloadUsage.Pod>> podsOfApp, Duration clockOffset) {
    static final List<String> GROUPS =
            List.of("metrics.k8s.io", "custom.metrics.k8s.io", "external.metrics.k8s.io");

    /** Borrows the API server's certificate. */
    HttpsServer start(Path certificates) throws Exception {
        await().until(() ->
                Files.exists(certificates.resolve("apiserver.key"))
                        && Files.readString(certificates.resolve("apiserver.key")).contains("END"));
        TlsIdentity identity =
                TlsIdentity.parse(
                        "the API server",
                        Files.readString(certificates.resolve("apiserver.crt")),
                        Files.readString(certificates.resolve("apiserver.key")));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(identity.keyManagers().getKeyManagers(), null, null);
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/apis/", this::serveMetrics);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        return server;
    }

    private void serveMetrics(HttpExchange exchange) throws IOException {
        List<String> path = Splitter.on('/').splitToList(exchange.getRequestURI().getPath());
        String body =
                switch (path.getLast()) {
                    case "v1beta1" ->
                            "{'kind': 'APIResourceList', 'apiVersion': 'v1', 'groupVersion': '"
                                    + path.get(2)
                                    + "/v1beta1', 'resources': [{'name': 'pods', 'kind':"
                                    + " 'PodMetrics', 'namespaced': true, 'verbs': ['list']}]}";
                    case "pods" ->
                            podMetrics(
                                    exchange.getRequestURI()
                                            .getQuery()
                                            .replaceAll(".*app=|&.*", ""));
                    default -> jobs(path.get(2), path.getLast(), path.contains("pods"));
                };
        byte[] bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, bytes.length);
        try (var out = exchange.getResponseBody()) {
            out.write(bytes);
        }
    }

    private String podMetrics(String app) {
        List<WorkloadUsage.Pod> pods = podsOfApp.apply(app);
        String items =
                IntStream.range(0, pods.size())
                        .boxed()
                        .flatMap(i ->
                                pods.get(i).sample().stream()
                                        .map(sample ->
                                                "{'metadata': {'name': '%s-%d', 'namespace': 'default'}, 'timestamp': '%s', 'window': '15s', 'containers': [%s]}"
                                                        .formatted(
                                                                app,
                                                                i,
                                                                sample.time().plus(clockOffset),
                                                                sample
                                                                        .containers()
                                                                        .entrySet()
                                                                        .stream()
                                                                        .map(container ->
                                                                                "{'name': '%s', 'usage': {'cpu': '%dn', 'memory': '%d'}}"
                                                                                        .formatted(
                                                                                                container
                                                                                                        .getKey(),
                                                                                                container
                                                                                                        .getValue()
                                                                                                        .cpuNanocores(),
                                                                                                container
                                                                                                        .getValue()
                                                                                                        .memoryBytes()))
                                                                        .collect(
                                                                                Collectors.joining(
                                                                                        ", ")))))
                        .collect(Collectors.joining(", "));
        return "{'kind': 'PodMetricsList', 'apiVersion': 'metrics.k8s.io/v1beta1', 'items': [%s]}"
                .formatted(items);
    }

    private String jobs(String group, String app, boolean byPod) {
        List<WorkloadUsage.Pod> pods = podsOfApp.apply(app);
        Map<String, Long> values = new HashMap<>();
        for (int i = 0; i < pods.size(); i++) {
            String name = byPod ? app + "-" + i : app;
            AutoscalerFixture.jobs(pods.get(i))
                    .ifPresent(jobs -> values.merge(name, jobs, Long::sum));
        }
        return "{'kind': '%sMetricValueList', 'apiVersion': '%s/v1beta1', 'items': %s}"
                .formatted(
                        group.startsWith("external") ? "External" : "",
                        group,
                        Maps.transformEntries(
                                        values,
                                        (name, jobs) ->
                                                "{'describedObject': {'name': '"
                                                        + name
                                                        + "'}, 'value': '"
                                                        + jobs
                                                        + "'}")
                                .values());
    }
}
