package dev.portolan.autoscaling;

import static org.awaitility.Awaitility.await;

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
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.net.ssl.SSLContext;

/**
 * A server of {@code metrics.k8s.io} for lists by the label {@code app}. The pods are named
 * APP-INDEX.
 *
 * @param clockOffset is added to the times of the samples
 */
record FakeMetricsApi(Function<String, List<WorkloadUsage.Pod>> podsOfApp, Duration clockOffset) {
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
        server.createContext("/apis/metrics.k8s.io/v1beta1", this::serveMetrics);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        return server;
    }

    private void serveMetrics(HttpExchange exchange) throws IOException {
        String body =
                exchange.getRequestURI().getPath().endsWith("/pods")
                        ? podMetrics(
                                exchange.getRequestURI().getQuery().replaceAll(".*app=|&.*", ""))
                        : "{'kind': 'APIResourceList', 'apiVersion': 'v1', 'groupVersion':"
                              + " 'metrics.k8s.io/v1beta1', 'resources': [{'name': 'pods', 'kind':"
                              + " 'PodMetrics', 'namespaced': true, 'verbs': ['list']}]}";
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
}
