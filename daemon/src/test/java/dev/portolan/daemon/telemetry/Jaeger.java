package dev.portolan.daemon.telemetry;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A Jaeger process that receives spans on its Zipkin port, and keeps them in memory. */
final class Jaeger implements AutoCloseable {
    /** A span as Jaeger's query API returns it. {@code parent} is empty for a root. */
    record Span(String name, String id, String parent, Map<String, String> tags) {}

    private final List<Integer> ports = LoopbackPorts.allocate(3);
    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;

    /** Starts Jaeger, whose log goes to the directory. */
    Jaeger(Path directory) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                ExternalPrograms.require("jaeger-all-in-one").toString(),
                                "--collector.zipkin.host-port=127.0.0.1:" + ports.get(0),
                                "--query.http-server.host-port=127.0.0.1:" + ports.get(1),
                                "--admin.http.host-port=127.0.0.1:" + ports.get(2)));
        for (String unused :
                List.of(
                        "collector.grpc-server.",
                        "collector.http-server.",
                        "query.grpc-server.",
                        "http-server.",
                        "processor.jaeger-binary.server-",
                        "processor.jaeger-compact.server-",
                        "processor.zipkin-compact.server-")) {
            command.add("--" + unused + "host-port=127.0.0.1:" + LoopbackPorts.allocate());
        }
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("jaeger.log").toFile())
                        .start();
    }

    void awaitReady() {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> get(ports.get(2), "/").statusCode() == 200);
    }

    URI collector() {
        return URI.create("http://127.0.0.1:" + ports.get(0) + "/api/v2/spans");
    }

    /** Returns the spans of a trace that have arrived so far. */
    List<Span> trace(String traceId) throws IOException, InterruptedException {
        return Document.parse(get(ports.get(1), "/api/traces/" + traceId).body())
                .node()
                .at("/data/0/spans")
                .valueStream()
                .map(Jaeger::span)
                .toList();
    }

    private static Span span(JsonNode span) {
        Map<String, String> tags = new TreeMap<>();
        span.path("tags")
                .forEach(tag -> tags.put(tag.path("key").asText(), tag.path("value").asText()));
        return new Span(
                span.path("operationName").asText(),
                span.path("spanID").asText(),
                span.at("/references/0/spanID").asText(),
                tags);
    }

    private HttpResponse<String> get(int port, String path)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(Duration.ofSeconds(10))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() throws InterruptedException {
        http.close();
        process.destroyForcibly().waitFor();
    }
}
