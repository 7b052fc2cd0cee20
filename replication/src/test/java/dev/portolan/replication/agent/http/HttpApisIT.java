package dev.portolan.replication.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Tests the agent's HTTP clients against a stub server with Kubernetes' optimistic concurrency. */
@Timeout(30)
class HttpApisIT {
    private static final GroupName GROUP = new GroupName(new Namespace("shop"), "orders", "data");
    private static final String API_PREFIX = "/apis/portolan.dev/v1alpha1";
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final Map<String, Document> objects = new ConcurrentHashMap<>();
    private HttpServer server;
    private volatile String clientAddress = "";
    private long resourceVersion;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 8);
        server.createContext("/", this::handle);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void listsVolumeGroupsAndReplacesOnlyTheStatus() {
        String path = API_PREFIX + "/namespaces/shop/volumegroups/orders-data";
        put(
                path,
                Document.parse(
                        """
                        {"metadata": {"namespace": "shop", "name": "orders-data"},
                         "spec": {"group": "shop/orders/data", "role": "Primary", "epoch": 3,
                          "term": 1, "intervalSeconds": 1, "renewed": 0},
                         "status": {"message": "old"}}
                        """));
        try (var member = new HttpMemberVolumeApi(endpoint())) {
            VolumeGroup volumeGroup = member.listGroups().getFirst();
            assertThat(volumeGroup.spec().epoch()).isEqualTo(new Epoch(3));
            var status =
                    VolumeGroup.Status.EMPTY
                            .withFencing(new Epoch(3), true, Optional.empty())
                            .withGeneration(new Epoch(3), new Generation(9), Optional.of(NOW), true)
                            .withTransfers(7070, List.of());
            member.writeStatus(volumeGroup, status);
            assertThat(VolumeGroup.read(objects.get(path)).status()).isEqualTo(status);
            assertThat(VolumeGroup.read(objects.get(path)).spec()).isEqualTo(volumeGroup.spec());
        }
        assertThat(clientAddress).isEqualTo("/127.0.0.7");
    }

    @Test
    void createsAClaimOnce() {
        var storage =
                new VolumeGroup.ClaimStorage(
                        "data-orders-0",
                        "gp3",
                        "2Gi",
                        List.of("ReadWriteOnce"),
                        Map.of("app", "orders"));
        try (var member = new HttpMemberVolumeApi(endpoint())) {
            member.ensureClaim(GROUP.namespace(), storage);
            member.ensureClaim(GROUP.namespace(), storage);
        }
        Document claim =
                objects.get("/api/v1/namespaces/shop/persistentvolumeclaims/data-orders-0");
        assertThat(claim.text("spec", "storageClassName")).isEqualTo("gp3");
        assertThat(claim.text("spec", "resources", "requests", "storage")).isEqualTo("2Gi");
        assertThat(claim.labels()).containsEntry("app", "orders");
        assertThat(resourceVersion).isEqualTo(1);
    }

    @Test
    void reportsUnreachableServer() {
        server.stop(0);
        try (var member = new HttpMemberVolumeApi(endpoint())) {
            assertThatThrownBy(member::listGroups)
                    .isInstanceOf(ReplicationException.class)
                    .hasMessageContaining("/volumegroups got no response");
        }
    }

    private ApiEndpoint endpoint() {
        return new ApiEndpoint(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                Optional.empty(),
                Optional.of("secret"),
                Optional.of(InetAddress.ofLiteral("127.0.0.7")),
                Duration.ofSeconds(5));
    }

    private void put(String path, Document object) {
        resourceVersion++;
        objects.put(
                path,
                object.edit(root ->
                        root.withObject("/metadata")
                                .put("resourceVersion", Long.toString(resourceVersion))));
    }

    private void handle(HttpExchange exchange) throws IOException {
        clientAddress = exchange.getRemoteAddress().getAddress().toString();
        String path = exchange.getRequestURI().getPath().replaceFirst("/status$", "");
        byte[] body = exchange.getRequestBody().readAllBytes();
        Document current = objects.get(path);
        if (!"Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            send(exchange, 401, Document.empty());
            return;
        }
        switch (exchange.getRequestMethod()) {
            case "POST" -> {
                Document created = Document.parse(body);
                put(path + "/" + created.name(), created);
                send(exchange, 201, created);
            }
            case "PUT" -> {
                Document changed = Document.parse(body);
                if (current == null
                        || !current.text("metadata", "resourceVersion")
                                .equals(changed.text("metadata", "resourceVersion"))) {
                    send(exchange, 409, Document.empty());
                } else {
                    put(path, changed);
                    send(exchange, 200, objects.get(path));
                }
            }
            default -> {
                if (path.equals(API_PREFIX + "/volumegroups")) {
                    send(
                            exchange,
                            200,
                            Document.empty()
                                    .edit(root -> {
                                        var items = root.putArray("items");
                                        objects.values().forEach(item -> items.add(item.node()));
                                    }));
                } else {
                    send(
                            exchange,
                            current == null ? 404 : 200,
                            current == null ? Document.empty() : current);
                }
            }
        }
    }

    private static void send(HttpExchange exchange, int code, Document body) throws IOException {
        byte[] bytes = body.toBytes();
        exchange.sendResponseHeaders(code, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
