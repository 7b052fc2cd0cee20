package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The API of one cluster of the lab. It goes through {@code kubectl proxy} on a Unix socket,
 * because the lab has a network namespace of its own.
 */
class LabApi implements ControlEndpoint, AutoCloseable {
    private final KindRegistry kinds;
    private final Path socket;
    private final Process proxy;

    LabApi(Path kubeconfig, KindRegistry kinds, Path socket) throws IOException {
        this.kinds = kinds;
        this.socket = socket;
        proxy =
                new ProcessBuilder(
                                "ip",
                                "netns",
                                "exec",
                                LabLayout.NAME,
                                LabLayout.HOME + "/kubectl",
                                "proxy",
                                "--kubeconfig=" + kubeconfig,
                                "--unix-socket=" + socket)
                        .redirectErrorStream(true)
                        .redirectOutput(Path.of(socket + ".log").toFile())
                        .start();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(socket));
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key) {
        return read(pathOf(key)).map(object -> stored(key.type(), object.mutableCopy()));
    }

    @Override
    public List<StoredObject> list(ResourceType type, Namespace namespace) {
        return read(
                        ControlClient.path(
                                type, kinds.byType(type).orElseThrow().version(), namespace, ""))
                .stream()
                .flatMap(list -> list.items("items").stream())
                .map(item -> stored(type, item.deepCopy()))
                .toList();
    }

    List<StoredObject> list(ResourceType type) {
        return list(type, Namespace.NONE);
    }

    @Override
    public List<ResourceType> types() {
        return kinds.kinds().stream()
                .filter(kind -> !kind.isReview())
                .map(ServedKind::type)
                .distinct()
                .toList();
    }

    @Override
    public String pathOf(ResourceKey key) {
        return kinds.byType(key.type()).orElseThrow().pathOf(key);
    }

    void deleteIfPresent(ResourceKey key) {
        assertThat(exchange("DELETE", pathOf(key), "application/json", "").code())
                .as("the deletion of %s", key)
                .isIn(200, 202, 404);
    }

    @Override
    public ApiResponse.Buffered send(String method, URI uri, String contentType, String body) {
        return exchange(method, uri.toString(), contentType, body);
    }

    private Optional<Document> read(String path) {
        ApiResponse.Buffered response = exchange("GET", path, "application/json", "");
        assertThat(response.code()).as("GET %s from %s", path, socket.getFileName()).isIn(200, 404);
        return response.code() == 404
                ? Optional.empty()
                : Optional.of(Document.parse(response.body()));
    }

    /** Speaks HTTP/1.0, whose responses end with the connection. */
    private ApiResponse.Buffered exchange(
            String method, String path, String contentType, String body) {
        String request =
                String.join(
                        "\r\n",
                        method + " " + path + " HTTP/1.0",
                        "Host: localhost",
                        "Content-Type: " + contentType,
                        "Content-Length: " + body.getBytes(StandardCharsets.UTF_8).length,
                        "",
                        body);
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            Channels.newOutputStream(channel).write(request.getBytes(StandardCharsets.UTF_8));
            String[] response =
                    new String(
                                    Channels.newInputStream(channel).readAllBytes(),
                                    StandardCharsets.UTF_8)
                            .split("\r\n\r\n", 2);
            return new ApiResponse.Buffered(
                    Integer.parseInt(response[0].split(" ", 3)[1]),
                    List.of(),
                    response[1].getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private StoredObject stored(ResourceType type, ObjectNode object) {
        ServedKind kind = kinds.byType(type).orElseThrow();
        var revision = new Revision(object.at("/metadata/resourceVersion").asLong());
        object.withObject("/metadata").remove(List.of("resourceVersion", "managedFields"));
        Document content =
                Document.wrap(object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind()));
        return new StoredObject(
                new ResourceKey(type, content.namespace(), content.name()),
                revision,
                revision,
                content);
    }

    @Override
    public void close() {
        proxy.destroyForcibly().onExit().join();
    }
}
