package dev.portolan.daemon.client;

import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * Reads and writes objects at the control cluster's Kubernetes API. Blocking; safe for use by many
 * threads.
 */
public final class ControlClient implements AutoCloseable {
    private final Kubeconfig kubeconfig;
    private final KubeconfigTransport http;

    public ControlClient(Kubeconfig kubeconfig) {
        this.kubeconfig = kubeconfig;
        this.http = new KubeconfigTransport(kubeconfig, kubeconfig.port());
    }

    /** A response: its status, and the object or Status that came with it. */
    public record Answer(int status, Document body, List<String> warnings) {
        public boolean isSuccess() {
            return status / 100 == 2;
        }

        /** The server's own words for what went wrong. */
        public String message() {
            return body.text("message");
        }
    }

    /** The object at an API path; empty where there is none. */
    public Optional<Document> find(String path) {
        Answer answer = send("GET", path, "", "");
        if (answer.status() == 404) {
            return Optional.empty();
        }
        return Optional.of(require(answer, "GET " + path).body());
    }

    /** All objects at a collection's API path. */
    public List<Document> list(String path) {
        return require(send("GET", path, "", ""), "GET " + path).body().items("items").stream()
                .map(item -> Document.owning(item.deepCopy()))
                .toList();
    }

    /**
     * Sends a request.
     *
     * @param contentType of the body; empty where there is none
     * @throws ClientException when there was no answer
     */
    public Answer send(String method, String path, String contentType, String body) {
        var options =
                new RequestOptions()
                        .setMethod(HttpMethod.valueOf(method))
                        .setURI(kubeconfig.server().getRawPath() + path)
                        .putHeader("accept", "application/json");
        if (!contentType.isEmpty()) {
            options.putHeader("content-type", contentType);
        }
        try {
            return http.exchange(
                    kubeconfig.server().toString(),
                    () ->
                            http.request(options)
                                    .compose(request ->
                                            contentType.isEmpty()
                                                    ? request.send()
                                                    : request.send(body))
                                    .compose(response ->
                                            response.body().map(bytes -> answer(response, bytes))));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException("interrupted while waiting for " + kubeconfig.server(), e);
        }
    }

    /** {@code answer}, if it is a success. */
    public static Answer require(Answer answer, String what) {
        if (!answer.isSuccess()) {
            throw new ClientException(what + ": " + answer.status() + " " + answer.message());
        }
        return answer;
    }

    /**
     * The API path of a kind of Portolan's own group, or of one of its objects where {@code name}
     * is not empty.
     */
    public static String path(ResourceType type, String version, Namespace namespace, String name) {
        String root =
                type.group().isEmpty()
                        ? "/api/" + version
                        : "/apis/" + type.group() + "/" + version;
        String scope = namespace.isNone() ? "" : "/namespaces/" + namespace;
        return root + scope + "/" + type.plural() + (name.isEmpty() ? "" : "/" + name);
    }

    @Override
    public void close() {
        http.close();
    }

    private Answer answer(HttpClientResponse response, Buffer body) {
        try {
            return new Answer(
                    response.statusCode(),
                    Document.parse(body.getBytes()),
                    response.headers().getAll("warning"));
        } catch (DocumentException e) {
            throw new ClientException(
                    kubeconfig.server()
                            + " answered "
                            + response.statusCode()
                            + " without a JSON object; check the server's URL",
                    e);
        }
    }

    }
