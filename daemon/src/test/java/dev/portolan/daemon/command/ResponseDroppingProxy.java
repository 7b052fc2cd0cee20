package dev.portolan.daemon.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.daemon.command.CliFixture.CommandResult;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/**
 * A proxy for a Kubernetes API and a gRPC API that serves reads, and closes the connection instead
 * of answering a write. Every gRPC call counts as a write.
 */
final class ResponseDroppingProxy implements AutoCloseable {
    /** The fate of a write. The client cannot tell them apart. */
    enum Writes {
        DELIVERED,
        LOST
    }

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient client =
            vertx.createHttpClient(
                    new HttpClientOptions()
                            .setSsl(true)
                            .setTrustAll(true)
                            .setVerifyHost(false)
                            .setUseAlpn(true)
                            .setProtocolVersion(HttpVersion.HTTP_2));
    private final URI api;
    private final int grpcPort;
    private final Writes writes;
    private final int port;
    private final Path kubeconfig;

    /**
     * Starts a proxy for the server of {@code original}, and writes a kubeconfig beside that file.
     */
    ResponseDroppingProxy(Path original, int grpcPort, Writes writes) throws IOException {
        this.api = UserKubeconfig.find(original.toString(), Map.of()).server();
        this.grpcPort = grpcPort;
        this.writes = writes;
        var authority = CertificateAuthority.inMemory("proxy", InstantSource.system());
        var identity = authority.issueServer(List.of("127.0.0.1")).parse("proxy");
        port =
                vertx.createHttpServer(
                                new HttpServerOptions()
                                        .setSsl(true)
                                        .setUseAlpn(true)
                                        .setKeyCertOptions(
                                                KeyCertOptions.wrap(identity.keyManagers())))
                        .requestHandler(this::handle)
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        JsonNode config = new YAMLMapper().readTree(original.toFile());
        config.withObject("/clusters/0/cluster")
                .put("server", "https://127.0.0.1:" + port)
                .put("certificate-authority-data", authority.certificatePem().getBytes(UTF_8));
        kubeconfig = Files.writeString(original.resolveSibling("proxy-" + port), config.toString());
    }

    int port() {
        return port;
    }

    Path kubeconfig() {
        return kubeconfig;
    }

    /** Runs a command that reaches the control cluster through this proxy. */
    CommandResult run(String line) {
        return CliFixture.run(
                (line + " --kubeconfig=" + kubeconfig + " --grpc-port=" + port).split(" "));
    }

    private void handle(HttpServerRequest request) {
        boolean isWrite =
                !request.method().equals(HttpMethod.GET) && request.getParam("dryRun") == null;
        if (isWrite && writes == Writes.LOST) {
            request.connection().close();
            return;
        }
        request.body()
                .compose(body ->
                        forward(request, body)
                                .compose(response ->
                                        response.body()
                                                .compose(answer ->
                                                        isWrite
                                                                ? request.connection().close()
                                                                : request.response()
                                                                        .setStatusCode(
                                                                                response
                                                                                        .statusCode())
                                                                        .end(answer))))
                .onFailure(
                        failure -> request.response().setStatusCode(400).end(failure.toString()));
    }

    private Future<HttpClientResponse> forward(HttpServerRequest request, Buffer body) {
        boolean isGrpc = request.path().startsWith("/portolan.");
        return client.request(
                        request.method(),
                        isGrpc ? grpcPort : api.getPort(),
                        api.getHost(),
                        request.uri())
                .compose(upstream -> {
                    upstream.headers().addAll(request.headers());
                    return upstream.send(body);
                });
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
