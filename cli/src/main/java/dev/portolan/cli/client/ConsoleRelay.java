package dev.portolan.cli.client;

import dev.portolan.api.console.ConsoleFiles;
import dev.portolan.api.console.ConsoleServer;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.model.resource.Json;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.HostAndPort;

import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;

/**
 * A proxy on loopback between a browser and a control node's console port. It adds the credentials
 * of a kubeconfig and verifies the node's certificate, so the browser needs neither.
 *
 * <p>Other local users and other web sites can reach loopback too. So the relay serves the static
 * files from its own jar, and forwards only requests with the session token of {@link
 * ConsoleLogin}. The token travels in a header, because a browser would send a cookie to every port
 * of the host.
 */
public final class ConsoleRelay implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    /** Any other name in {@code Host} belongs to a site that attempts DNS rebinding. */
    private static final Set<String> HOSTS = Set.of(LOOPBACK, "localhost", "[::1]");

    private static final int IDLE_SECONDS = 120;

    private final UserKubeconfig kubeconfig;
    private final int consolePort;
    private final ConsoleLogin login;
    private final KubeconfigTransport transport;
    private final HttpServer server;

    private ConsoleRelay(UserKubeconfig kubeconfig, int consolePort, InstantSource clock) {
        this.kubeconfig = kubeconfig;
        this.consolePort = consolePort;
        this.login = new ConsoleLogin(clock);
        this.transport = new KubeconfigTransport(kubeconfig);
        this.server =
                transport
                        .context()
                        .owner()
                        .createHttpServer(
                                new HttpServerOptions()
                                        .setHttp2ClearTextEnabled(false)
                                        .setIdleTimeout(IDLE_SECONDS))
                        .requestHandler(this::handle);
    }

    /**
     * Checks that the console answers, and starts to listen.
     *
     * @param consolePort the console's port on the host of the kubeconfig's server
     * @param localPort the port on loopback; 0 for any free port
     * @throws ClientException if there is no console, or the local port is in use
     */
    public static ConsoleRelay start(
            UserKubeconfig kubeconfig, int consolePort, int localPort, InstantSource clock)
            throws InterruptedException {
        var relay = new ConsoleRelay(kubeconfig, consolePort, clock);
        try {
            relay.requireConsole();
            relay.listen(localPort);
            return relay;
        } catch (RuntimeException | InterruptedException e) {
            relay.close();
            throw e;
        }
    }

    /** Returns a link that signs one browser in. It replaces the previous link. */
    public String newLink() {
        return "http://%s:%d/#code=%s".formatted(LOOPBACK, server.actualPort(), login.newCode());
    }

    /** Returns the sentence that explains a link to the user. */
    public static String linkHint() {
        return "The link works once, within %d minutes. Press Enter for a new one."
                .formatted(ConsoleLogin.CODE_LIFETIME.toMinutes());
    }

    @Override
    public void close() {
        transport.close();
    }

    /** A wrong port could be the API's, which would also accept writes. */
    private void requireConsole() throws InterruptedException {
        // A credential plugin may wait for its user, so it runs before the timeout starts.
        var _ = transport.client();
        HttpClientResponse response =
                KubeconfigTransport.await(
                        target(),
                        () ->
                                open(HttpMethod.GET, "/")
                                        .compose(HttpClientRequest::send)
                                        .toCompletionStage());
        if (response.getHeader("Content-Security-Policy") == null) {
            throw new ClientException(
                    "the server at port "
                            + consolePort
                            + " is not Portolan's console; set --console-port to the port of"
                            + " console.listen");
        }
        if (response.statusCode() != 200) {
            throw new ClientException(
                    target()
                            + " answered "
                            + response.statusCode()
                            + (response.statusCode() == 401
                                    ? ": it does not accept the kubeconfig's credentials"
                                    : ": check that its build includes the console"));
        }
    }

    private void listen(int port) {
        try {
            server.listen(port, LOOPBACK).toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new ClientException(
                    "cannot listen on " + LOOPBACK + ":" + port,
                    Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private void handle(HttpServerRequest request) {
        HostAndPort host = request.authority();
        String path = String.valueOf(request.path());
        String secret =
                String.valueOf(request.getHeader("Authorization")).replaceFirst("^Bearer ", "");
        if (host == null || !HOSTS.contains(host.host())) {
            refuse(request, new FailureStatus(403, "Forbidden", "open the console at " + LOOPBACK));
        } else if (request.method().equals(HttpMethod.GET) && ConsoleFiles.contains(path)) {
            serveFile(request.response(), path);
        } else if (request.method().equals(HttpMethod.POST) && path.equals("/session")) {
            login.redeem(secret)
                    .ifPresentOrElse(
                            token -> startSession(request, token), () -> refuseStranger(request));
        } else if (login.isSessionToken(secret)) {
            forward(request);
        } else {
            refuseStranger(request);
        }
    }

    private void startSession(HttpServerRequest request, String token) {
        sendJson(
                request.response(),
                Json.mapper()
                        .createObjectNode()
                        .put("token", token)
                        .put("namespace", kubeconfig.namespace())
                        .toString());
    }

    private static void serveFile(HttpServerResponse response, String path) {
        ApiResponse.Buffered file = ConsoleFiles.serve("GET", path);
        response.setStatusCode(file.code()).headers().addAll(ConsoleServer.HEADERS);
        file.headers().forEach(header -> response.putHeader(header.name(), header.value()));
        response.end(Buffer.buffer(file.body()));
    }

    private void forward(HttpServerRequest request) {
        HttpServerResponse response = request.response();
        request.pause();
        open(request.method(), request.uri())
                .compose(upstream -> {
                    response.closeHandler(_ -> upstream.reset());
                    for (String name : List.of("Accept-Encoding", "Content-Type")) {
                        upstream.headers().add(name, request.headers().getAll(name));
                    }
                    return upstream.putHeader(ConsoleServer.API_HEADER, "1").send(request);
                })
                .compose(answer -> relay(answer, response))
                .onFailure(failure -> {
                    request.resume();
                    if (response.headWritten()) {
                        request.connection().close();
                    } else if (!response.closed()) {
                        refuse(
                                request,
                                new FailureStatus(
                                        502,
                                        "BadGateway",
                                        "no answer from "
                                                + target()
                                                + ": "
                                                + failure.getMessage()));
                    }
                });
    }

    private Future<Void> relay(HttpClientResponse answer, HttpServerResponse response) {
        if (answer.statusCode() == 401) {
            kubeconfig.user().invalidate();
        }
        response.setStatusCode(answer.statusCode())
                .headers()
                .addAll(answer.headers())
                .remove("Content-Length");
        response.setChunked(true).writeHead();
        return answer.pipe().endOnFailure(false).to(response);
    }

    /** Opens a request with the current credentials. They may come from a plugin, which blocks. */
    private Future<HttpClientRequest> open(HttpMethod method, String uri) {
        var options =
                new RequestOptions()
                        .setMethod(method)
                        .setHost(kubeconfig.server().getHost())
                        .setPort(consolePort)
                        .setURI(uri);
        Callable<Future<HttpClientRequest>> opener =
                () -> {
                    options.setHeaders(
                            kubeconfig.user().headers().set("User-Agent", "portolan-console"));
                    return transport.client().request(options);
                };
        return transport
                .context()
                .owner()
                .executeBlocking(opener)
                .compose(opening -> Objects.requireNonNull(opening));
    }

    private String target() {
        return "the console at " + kubeconfig.server().getHost() + ":" + consolePort;
    }

    private static void refuseStranger(HttpServerRequest request) {
        refuse(
                request,
                new FailureStatus(401, "Unauthorized", "the link is used, expired or missing"));
    }

    private static void refuse(HttpServerRequest request, FailureStatus status) {
        sendJson(request.response().setStatusCode(status.code()), status.toJson().toString());
    }

    private static void sendJson(HttpServerResponse response, String json) {
        response.putHeader("Content-Type", "application/json")
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Cache-Control", "no-store")
                .end(json);
    }
}
