package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.DocumentException;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.WatchEvent;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

@Timeout(30)
class MemberClientFactoryIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final List<String> authorizationHeaders = new CopyOnWriteArrayList<>();

    @Test
    void sendsBasicAuthentication() throws IOException {
        var basicAuth = new MemberCredentials.BasicAuth("admin", "swordfish");
        assertThat(
                        authorizationHeaderFor(
                                new MemberCredentials(
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.of(basicAuth),
                                        Optional.empty())))
                .isEqualTo("Basic " + Base64Text.encode("admin:swordfish"));
    }

    @Test
    void sendsBearerToken() throws IOException {
        assertThat(
                        authorizationHeaderFor(
                                new MemberCredentials(
                                        Optional.empty(),
                                        Optional.of("the-token"),
                                        Optional.empty())))
                .isEqualTo("Bearer the-token");
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 307})
    void followsNoRedirect(int code) throws InterruptedException {
        var member = new ClusterName("fra");
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        List<String> paths = new CopyOnWriteArrayList<>();
        try (var clients = new MemberClientFactory(TIMEOUT)) {
            int port =
                    clients.vertx()
                            .createHttpServer()
                            .requestHandler(request -> {
                                paths.add(request.path());
                                request.response()
                                        .setStatusCode(code)
                                        .putHeader("Location", "/elsewhere")
                                        .end();
                            })
                            .listen(0, "127.0.0.1")
                            .await()
                            .actualPort();
            try (var connection =
                            new MemberConnection(
                                    member,
                                    clients.open("http://127.0.0.1:" + port, credentials),
                                    TIMEOUT);
                    var streaming = LoopbackClients.streaming(clients.vertx(), member, port);
                    var response = streaming.send("GET", "version", Map.of(), Optional.empty());
                    var stream = streaming.openStream("GET", "version", Map.of(), new byte[0])) {
                assertThat(
                                List.of(
                                        connection.api().get("version").code(),
                                        response.status(),
                                        stream.status()))
                        .containsOnly(code);
            }
        }
        assertThat(paths).containsOnly("/version");
    }

    @Test
    void watchEventsStayUntypedExceptForErrors() {
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        try (var clients = new MemberClientFactory(TIMEOUT);
                var client = clients.open("http://127.0.0.1:1", credentials)) {
            assertThat(List.of("Pod", "Status"))
                    .map(kind ->
                            "{\"object\": {\"apiVersion\": \"v1\", \"kind\": \"" + kind + "\"}}")
                    .map(json ->
                            client.getKubernetesSerialization()
                                    .unmarshal(json, WatchEvent.class)
                                    .getObject())
                    .hasExactlyElementsOfTypes(GenericKubernetesResource.class, Status.class);
        }
    }

    @Test
    void aWatchSurvivesTextThatIsNotAsciiWhereverAChunkEnds() throws Exception {
        String text = "é€😀";
        byte[] event =
                ("{'type':'ADDED','object':{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'a','resourceVersion':'1'},'data':{'k':'"
                                + text
                                + "'}}}\n")
                        .replace('\'', '"')
                        .getBytes(UTF_8);
        List<String> seen = new CopyOnWriteArrayList<>();
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        try (var clients = new MemberClientFactory(TIMEOUT)) {
            int port =
                    clients.vertx()
                            .createHttpServer()
                            .requestHandler(request -> {
                                var response = request.response().setChunked(true);
                                for (int cut = 1; cut < event.length; cut++) {
                                    response.write(Buffer.buffer(event).slice(0, cut));
                                    response.write(Buffer.buffer(event).slice(cut, event.length));
                                }
                            })
                            .listen(0, "127.0.0.1")
                            .await()
                            .actualPort();
            var type =
                    new ResourceDefinitionContext.Builder()
                            .withVersion("v1")
                            .withKind("ConfigMap")
                            .withPlural("configmaps")
                            .build();
            try (var client = clients.open("http://127.0.0.1:" + port, credentials);
                    var _ =
                            client.genericKubernetesResources(type)
                                    .watch(
                                            new Watcher<>() {
                                                @Override
                                                public void eventReceived(
                                                        Action action,
                                                        GenericKubernetesResource object) {
                                                    seen.add(
                                                            DocumentSerialization.documentOf(object)
                                                                    .text("data", "k"));
                                                }

                                                @Override
                                                public void onClose(WatcherException cause) {
                                                    seen.add(cause.toString());
                                                }
                                            })) {
                await().untilAsserted(() ->
                        assertThat(seen).containsOnly(text).hasSize(event.length - 1));
            }
        }
    }

    @Test
    void laterConnectionsStartNoFurtherThreads() {
        try (var clients = new MemberClientFactory(TIMEOUT)) {
            var vertx = (VertxInternal) clients.vertx();

            assertThat(
                            Stream.generate(() ->
                                            vertx.executeBlockingInternal(Thread::currentThread)
                                                    .await())
                                    .limit(20)
                                    .distinct())
                    .hasSize(2);
        }
    }

    @Test
    void aMembersErrorIsNeverReadAsYaml() {
        assertThatThrownBy(() ->
                        new DocumentSerialization()
                                .unmarshal("a: &a [1]\nb: [*a, *a]", Status.class))
                .isInstanceOf(DocumentException.class);
    }

    @Test
    void aResponseWithoutItemsIsNoEmptyList() {
        assertThatThrownBy(() ->
                        new DocumentSerialization()
                                .unmarshal("{}", GenericKubernetesResourceList.class))
                .hasMessageContaining("items");
    }

    /**
     * Sends a request with the credentials and returns the {@code Authorization} header that the
     * server receives.
     */
    private String authorizationHeaderFor(MemberCredentials credentials) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    authorizationHeaders.add(
                            String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        server.start();
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        try (MemberClientFactory clients = new MemberClientFactory(TIMEOUT);
                MemberConnection connection =
                        new MemberConnection(
                                new ClusterName("fra"),
                                clients.open(endpoint, credentials),
                                TIMEOUT)) {
            assertThat(connection.api().get("version").code()).isEqualTo(200);
        } finally {
            server.stop(0);
        }
        return authorizationHeaders.getFirst();
    }
}
