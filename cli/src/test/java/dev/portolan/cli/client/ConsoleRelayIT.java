package dev.portolan.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

class ConsoleRelayIT {
    private static final String KUBECONFIG =
            """
            current-context: a
            contexts: [{name: a, context: {cluster: a, user: a}}]
            clusters: [{name: a, cluster: {server: "http://127.0.0.1:1"}}]
            users: [{name: a, user: {token: secret}}]
            """;

    @Test
    void aStrangerGetsTheFilesWithoutARequestToTheNode() throws Exception {
        List<URI> forwarded = new CopyOnWriteArrayList<>();
        HttpServer node =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/",
                        exchange -> {
                            forwarded.add(exchange.getRequestURI());
                            exchange.getResponseHeaders().add("Content-Security-Policy", "sandbox");
                            exchange.sendResponseHeaders(200, -1);
                        });
        node.start();
        try (var relay =
                        ConsoleRelay.start(
                                UserKubeconfig.parse("test", KUBECONFIG),
                                node.getAddress().getPort(),
                                0,
                                InstantSource.system());
                var stranger = HttpClient.newHttpClient()) {
            forwarded.clear(); // the relay's check at its start
            URI link = URI.create(relay.newLink());
            for (String path : List.of("/", "/console.js", "/console.woff2")) {
                HttpResponse<String> file =
                        stranger.send(
                                HttpRequest.newBuilder(link.resolve(path)).build(),
                                HttpResponse.BodyHandlers.ofString());

                assertThat(file.statusCode()).isEqualTo(200);
                assertThat(file.body()).isNotEmpty();
                assertThat(file.headers().firstValue("Content-Security-Policy").orElseThrow())
                        .startsWith("default-src 'none'");
            }
            assertThat(forwarded).isEmpty();
        } finally {
            node.stop(0);
        }
    }
}
