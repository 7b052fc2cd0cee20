package dev.portolan.cli.client;

import dev.portolan.cli.client.ClientException.Reason;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads and writes objects at the control cluster's Kubernetes API. Blocking; safe for use by many
 * threads.
 */
public final class ControlClient implements AutoCloseable {
    /** The time after which an unanswered request is reset. Its caller has given up by then. */
    private static final Duration ABANDON_AFTER = KubeconfigTransport.TIMEOUT.multipliedBy(2);

    private final UserKubeconfig kubeconfig;
    private final KubeconfigTransport http;

    public ControlClient(UserKubeconfig kubeconfig) {
        this.kubeconfig = kubeconfig;
        this.http = new KubeconfigTransport(kubeconfig);
    }

    /**
     * An HTTP response with its status code and {@code Warning} headers. The body is the object, or
     * a Kubernetes Status after a failure.
     */
    public record Answer(int status, Document body, List<String> warnings) {
        public boolean isSuccess() {
            return status / 100 == 2;
        }

        /** Returns the message of a failure's Status. */
        public String message() {
            return body.text("message");
        }
    }

    /** Returns the object at an API path; empty if it does not exist. */
    public Optional<Document> find(String path) {
        Answer answer = send("GET", path, "", "");
        if (answer.status() == 404) {
            return Optional.empty();
        }
        return Optional.of(require(answer, "GET " + path).body());
    }

    /** Returns an object of a core kind or of one of Portolan's own; empty if it does not exist. */
    public Optional<Document> find(ResourceType type, Namespace namespace, String name) {
        return find(path(type, namespace, name));
    }

    /** Returns the given namespace, or that of the kubeconfig's context if it is empty. */
    public Namespace namespaceOrDefault(String name) {
        return Namespace.of(name.isEmpty() ? kubeconfig.namespace() : name);
    }

    /** Returns all objects of a core kind or of one of Portolan's own, in a namespace or in all. */
    public List<Document> list(ResourceType type, Namespace namespace) {
        return list(path(type, namespace, ""));
    }

    /** Returns all objects at a collection's API path. */
    public List<Document> list(String path) {
        return require(send("GET", path, "", ""), "GET " + path).body().items("items").stream()
                .map(item -> Document.wrap(item.deepCopy()))
                .toList();
    }

    /**
     * Sends a request.
     *
     * @param contentType the body's media type; empty for a request without a body
     * @throws ClientException if the server does not respond
     */
    public Answer send(String method, String path, String contentType, String body) {
        try {
            return KubeconfigTransport.await(
                    kubeconfig.server().toString(),
                    () -> sendAsync(method, path, contentType, body));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException(
                    Reason.NO_RESULT, "interrupted while waiting for " + kubeconfig.server(), e);
        }
    }

    /** Sends a JSON body, which for {@code PATCH} is a merge patch. */
    public Answer send(String method, String path, Document body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return send(method, path, type, body.toJson());
    }

    /** Sets one field in the spec of an object. A failure names {@code action}. */
    public void patchSpec(String path, String field, Object value, String action) {
        require(send("PATCH", path, Json.document(Map.of("spec", Map.of(field, value)))), action);
    }

    /**
     * Updates an object, or creates it if it does not exist.
     *
     * @param method {@code PUT} to replace the object, or {@code PATCH} for a JSON merge patch
     * @param query empty, or beginning with {@code ?}
     */
    public Answer upsert(String method, String collection, Document object, String query) {
        Answer answer = send(method, collection + "/" + object.name() + query, object);
        return answer.status() == 404 ? send("POST", collection + query, object) : answer;
    }

    /** Returns a successful response, or throws a {@link ClientException} that names the action. */
    public static Answer require(Answer answer, String action) {
        if (!answer.isSuccess()) {
            // The API answers 503 only if the request had no effect.
            throw new ClientException(
                    answer.status() == 503 ? Reason.UNREACHABLE : reasonOf(answer.status()),
                    action + ": " + answer.status() + " " + answer.message());
        }
        return answer;
    }

    /** Returns the API path of an object, or of its collection if {@code name} is empty. */
    public static String path(ResourceType type, String version, Namespace namespace, String name) {
        String root =
                type.group().isEmpty()
                        ? "/api/" + version
                        : "/apis/" + type.group() + "/" + version;
        String scope = namespace.isNone() ? "" : "/namespaces/" + namespace;
        return root + scope + "/" + type.plural() + (name.isEmpty() ? "" : "/" + name);
    }

    /** Returns the API path for a core kind or one of Portolan's own. */
    public static String path(ResourceType type, Namespace namespace, String name) {
        return path(type, type.group().isEmpty() ? "v1" : "v1alpha1", namespace, name);
    }

    @Override
    public void close() {
        http.close();
    }

    private CompletionStage<Answer> sendAsync(
            String method, String path, String contentType, String body) {
        // Credential plugins block, so they run before the event loop takes over.
        HttpClient client = http.client();
        var options =
                new RequestOptions()
                        .setMethod(HttpMethod.valueOf(method))
                        .setAbsoluteURI(URI.create(kubeconfig.server() + path).toString())
                        .setTimeout(ABANDON_AFTER.toMillis())
                        .setHeaders(kubeconfig.user().headers())
                        .putHeader("User-Agent", KubeconfigTransport.USER_AGENT)
                        .putHeader("Accept", "application/json");
        boolean hasBody = !contentType.isEmpty();
        if (hasBody) {
            options.putHeader("Content-Type", contentType);
        }
        Promise<Answer> answer = Promise.promise();
        http.context()
                .runOnContext(_ ->
                        Future.succeededFuture(options)
                                .compose(client::request)
                                .compose(request -> hasBody ? request.send(body) : request.send())
                                .compose(this::read)
                                .onComplete(answer));
        return answer.future().toCompletionStage();
    }

    private Future<Answer> read(HttpClientResponse response) {
        if (response.statusCode() == 401) {
            kubeconfig.user().invalidate();
        }
        return response.body().map(body -> answer(response, body.getBytes()));
    }

    /**
     * Classifies an unusable response. Only a 3xx or 4xx status shows that nothing was executed.
     */
    private static Reason reasonOf(int status) {
        return status >= 300 && status < 500 ? Reason.REJECTED : Reason.NO_RESULT;
    }

    private Answer answer(HttpClientResponse response, byte[] body) {
        try {
            return new Answer(
                    response.statusCode(),
                    Document.parse(body),
                    response.headers().getAll("warning"));
        } catch (DocumentException _) {
            throw new ClientException(
                    reasonOf(response.statusCode()),
                    kubeconfig.server()
                            + " answered "
                            + response.statusCode()
                            + " without a JSON object; check the server's URL");
        }
    }
}
