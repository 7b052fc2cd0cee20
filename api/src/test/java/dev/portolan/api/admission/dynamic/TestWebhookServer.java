package dev.portolan.api.admission.dynamic;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import dev.portolan.api.crd.GadgetConversion;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

import javax.net.ssl.SSLContext;

/** An admission or conversion webhook on loopback. The path of a request chooses its behaviour. */
public final class TestWebhookServer implements AutoCloseable {
    private final CertificateAuthority authority =
            CertificateAuthority.inMemory("webhook", InstantSource.system());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpsServer server;

    /** The requests that reached the path {@code record}. */
    final BlockingQueue<JsonNode> recorded = new LinkedBlockingQueue<>();

    /** Gets a permit for each request that reaches the path {@code hold}. */
    final Semaphore held = new Semaphore(0);

    /** Lets the requests to the path {@code hold} go on. */
    final CountDownLatch release = new CountDownLatch(1);

    private final CountDownLatch meeting = new CountDownLatch(2);

    public TestWebhookServer() throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                authority
                        .issueServer(List.of("127.0.0.1"))
                        .parse("webhook")
                        .keyManagers()
                        .getKeyManagers(),
                null,
                null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        handle(exchange);
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
        server.createContext(
                "/convert",
                exchange -> {
                    try (exchange) {
                        byte[] body =
                                GadgetConversion.answer(
                                                Document.parse(
                                                        exchange.getRequestBody().readAllBytes()))
                                        .toBytes();
                        exchange.getResponseHeaders().add("Content-Type", "application/json");
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        server.start();
    }

    public ObjectNode clientConfig(String path) {
        return Json.mapper()
                .createObjectNode()
                .put("url", "https://127.0.0.1:" + server.getAddress().getPort() + "/" + path)
                .put("caBundle", base64(authority.certificatePem()));
    }

    private void handle(HttpExchange exchange) throws IOException, InterruptedException {
        ObjectNode review =
                (ObjectNode) Json.mapper().readTree(exchange.getRequestBody().readAllBytes());
        JsonNode request = review.remove("request");
        ObjectNode response =
                review.putObject("response")
                        .put("uid", request.get("uid").asText())
                        .put("allowed", true);
        String path = exchange.getRequestURI().getPath().substring(1);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        switch (path) {
            case "allow", "garbage", "server-error" -> {}
            case "record" -> recorded.add(request);
            case "warn" -> response.putArray("warnings").add("a \"warning\"");
            case "annotate" -> response.putObject("auditAnnotations").put("seen", "yes");
            case "deny" ->
                    response.put("allowed", false)
                            .putObject("status")
                            .put("code", 403)
                            .put("reason", "Forbidden")
                            .put("message", "not today");
            case "deny-silently" -> response.put("allowed", false);
            case "wrong-uid" -> response.put("uid", "other");
            case "append-x", "append-y" ->
                    patch(
                            response,
                            "replace",
                            "/data/a",
                            "\""
                                    + request.at("/object/data/a").asText()
                                    + path.substring("append-".length())
                                    + "\"");
            case "add-b" ->
                    patch(
                            response,
                            "add",
                            "/data/b",
                            "\"" + request.at("/object/data/a").asText() + "\"");
            case "describe" -> response.putArray("warnings").add(describe(request));
            case "rename-manager" ->
                    patch(response, "add", "/metadata/managedFields/0/manager", "\"hook\"");
            case "break-manager" ->
                    patch(response, "add", "/metadata/managedFields/0/operation", "\"Other\"");
            case "break-key" ->
                    patch(response, "add", "/metadata/managedFields/0/fieldsV1/k:1", "{}");
            case "break-value" ->
                    patch(response, "add", "/metadata/managedFields/0/fieldsV1/v:x", "{}");
            case "break-index" ->
                    patch(response, "add", "/metadata/managedFields/0/fieldsV1/i:x", "{}");
            case "add-value" ->
                    patch(response, "add", "/metadata/managedFields/0/fieldsV1/v:1", "{}");
            case "bad-patch" -> patch(response, "remove", "/missing/field", "1");
            case "unknown-field" -> patch(response, "add", "/unknown", "1");
            case "one-more" ->
                    patch(
                            response,
                            "replace",
                            "/spec/replicas",
                            String.valueOf(request.at("/object/spec/replicas").asInt() + 1));
            case "move" -> patch(response, "replace", "/metadata/namespace", "\"portolan-system\"");
            case "hang" -> new CountDownLatch(1).await();
            case "hold" -> {
                held.release();
                release.await();
            }
            case "meet" -> {
                meeting.countDown();
                meeting.await();
            }
            case "flood", "trickle" -> sendEndlessly(exchange, path.equals("flood"));
            default -> throw new IllegalArgumentException(path);
        }
        byte[] body = (path.equals("garbage") ? "<html>" : review.toString()).getBytes(UTF_8);
        exchange.sendResponseHeaders(path.equals("server-error") ? 500 : 200, body.length);
        exchange.getResponseBody().write(body);
    }

    private static String describe(JsonNode request) {
        return "name=%s,%s managers=%s"
                .formatted(
                        request.path("name").asText(),
                        request.at("/object/metadata/name").asText(),
                        request.at("/object/metadata").findValuesAsText("manager"));
    }

    private static void sendEndlessly(HttpExchange exchange, boolean fast)
            throws IOException, InterruptedException {
        exchange.sendResponseHeaders(200, 0);
        while (true) {
            exchange.getResponseBody().write(" ".repeat(fast ? 65_536 : 1).getBytes(UTF_8));
            exchange.getResponseBody().flush();
            Thread.sleep(fast ? 0 : 50);
        }
    }

    private static void patch(ObjectNode response, String operation, String path, String value) {
        response.put("patchType", "JSONPatch")
                .put(
                        "patch",
                        base64(
                                "[{\"op\":\"%s\",\"path\":\"%s\",\"value\":%s}]"
                                        .formatted(operation, path, value)));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
