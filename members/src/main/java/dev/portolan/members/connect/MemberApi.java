package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.netty.handler.ssl.NotSslRecordException;

import org.jspecify.annotations.Nullable;

import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An untyped HTTP client for one member cluster's API server. It uses the transport and credentials
 * of the fabric8 client, and exchanges raw JSON documents. Calls block up to a {@link
 * RequestDeadline}. Thread-safe.
 */
public final class MemberApi {
    private static final int EXCERPT_BYTES = 120;

    /** A shorter body is always parsed, so that large ones cannot fail a probe or a Lease. */
    private static final int SMALL_BODY_BYTES = 64 << 10;

    private final ClusterName member;
    private final KubernetesClient client;
    private final RequestDeadline deadline;

    /** Covers the trees that are being built, after {@link ResponseBudget} has let go of them. */
    private final MemoryAllowance parsing;

    /** Covers all unfinished lists together, since the member can keep many of them open. */
    private final MemoryAllowance listing;

    MemberApi(ClusterName member, KubernetesClient client, Duration timeout) {
        this.member = member;
        this.client = client;
        deadline = new RequestDeadline(timeout, System::nanoTime);
        parsing = new MemoryAllowance(member, "the sum of its responses");
        listing = new MemoryAllowance(member, "the sum of its lists");
    }

    /**
     * An HTTP response with any status code.
     *
     * @param body the object, or the {@code Status} of an error; a body that is not a JSON object
     *     becomes an excerpt in the field {@code message}
     */
    public record Response(int code, Document body) {
        public boolean isSuccess() {
            return code >= 200 && code < 300;
        }

        /**
         * Classifies a response that is no success. An admission webhook may refuse with any code.
         */
        MemberException.Reason failure() {
            boolean isAdmission =
                    wholeMessage().contains("failed calling webhook")
                            || wholeMessage().contains("admission webhook");
            if (isTransient() && !isAdmission) {
                return MemberException.Reason.SERVER_ERROR;
            }
            return code == 422 ? MemberException.Reason.INVALID : MemberException.Reason.REFUSED;
        }

        boolean isTransient() {
            return code == 408 || code == 429 || code >= 500;
        }

        /** Returns the server's error message, abbreviated, with the HTTP status code. */
        public String message() {
            return MessageText.abbreviateMiddle(wholeMessage());
        }

        private String wholeMessage() {
            String message = body.text("message");
            return message.isEmpty() ? "HTTP " + code : message + " (HTTP " + code + ")";
        }
    }

    /**
     * Sends a GET request.
     *
     * @throws MemberException UNREACHABLE if no response arrives in time
     */
    public Response get(String path) {
        return send("GET", path, null, null);
    }

    /**
     * Sends a GET request.
     *
     * @param accept the value of the Accept header
     * @throws MemberException UNREACHABLE if no response arrives in time
     */
    Response get(String path, String accept) {
        return exchange(path, buildRequest("GET", path, accept, null, null));
    }

    /** Sends a GET request that impersonates a user. */
    Response getAs(String user, String path, String accept) {
        return exchange(
                path,
                buildRequest("GET", path, accept, null, null).setHeader("Impersonate-User", user));
    }

    /**
     * Sends a request with an optional body.
     *
     * @throws MemberException UNREACHABLE if no response arrives in time
     */
    public Response send(
            String method, String path, @Nullable String contentType, @Nullable Document body) {
        return exchange(path, buildRequest(method, path, "application/json", contentType, body));
    }

    /**
     * Returns the body of a successful response.
     *
     * @param action names the request in the error, such as {@code read secrets/x}
     * @throws MemberException with the server's message, for any other response
     */
    public Document requireSuccess(String action, Response response) {
        if (!response.isSuccess()) {
            throw new MemberException(
                    member, response.failure(), action + ": " + response.message());
        }
        return response.body();
    }

    private Response exchange(String path, HttpRequest.Builder builder) {
        Duration timeout = deadline.current();
        HttpRequest request = builder.timeout(timeout.toMillis(), TimeUnit.MILLISECONDS).build();
        long startNanos = System.nanoTime();
        CompletableFuture<HttpResponse<byte[]>> pending;
        try {
            pending = client.getHttpClient().sendAsync(request, byte[].class);
        } catch (IllegalStateException e) {
            throw unreachable("the connection is closed", e);
        }
        try {
            HttpResponse<byte[]> response = pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            boolean isList =
                    request.method().equals("GET") && (path.contains("?") || path.equals("apis"));
            return new Response(response.code(), parse(response.body(), isList));
        } catch (ExecutionException e) {
            throw unreachable(describe(e), e);
        } catch (TimeoutException e) {
            pending.cancel(true);
            String action = request.method() + " " + path;
            throw unreachable(
                    "no answer to " + action + " within " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
            throw unreachable("interrupted", e);
        } finally {
            deadline.record(Duration.ofNanos(System.nanoTime() - startNanos));
        }
    }

    /**
     * Lists all objects of a collection, following continue tokens.
     *
     * @throws MemberException REFUSED or UNREACHABLE
     */
    List<Document> list(String path, String query, ApiCatalog.Resource resource) {
        List<Document> items = new ArrayList<>();
        String continueToken = "";
        long heldBytes = 0;
        try {
            do {
                String next =
                        continueToken.isEmpty()
                                ? ""
                                : "&continue="
                                        + URLEncoder.encode(continueToken, StandardCharsets.UTF_8);
                Document page =
                        body(get(path + "?limit=500" + query + next), "list " + resource.type());
                long pageBytes = page.treeBytes();
                heldBytes += pageBytes;
                listing.charge(pageBytes);
                for (JsonNode item : page.items("items")) {
                    items.add(resource.withKind(item.deepCopy()));
                }
                continueToken = page.text("metadata", "continue");
            } while (!continueToken.isEmpty());
        } finally {
            listing.release(heldBytes);
        }
        return items;
    }

    MemberException refused(String action, Response response) {
        return new MemberException(
                member,
                response.failure(),
                action
                        + ": "
                        + RemediationHints.withHint(response.code(), response.wholeMessage()));
    }

    private HttpRequest.Builder buildRequest(
            String method,
            String path,
            String accept,
            @Nullable String contentType,
            @Nullable Document body) {
        String base = client.getMasterUrl().toString();
        HttpRequest.Builder builder =
                client.getHttpClient()
                        .newHttpRequestBuilder()
                        .uri((base.endsWith("/") ? base : base + "/") + path);
        builder.setHeader("Accept", accept);
        String content = body == null ? null : YamlSafeJson.of(body);
        return builder.method(method, contentType, content);
    }

    private Document parse(byte @Nullable [] body, boolean isList) {
        if (body == null || body.length == 0) {
            return Document.empty();
        }
        long cost = body.length > SMALL_BODY_BYTES ? new JsonCost().of(body) : 0;
        if (cost > JsonCost.MAX_OBJECT_BYTES && !isList) {
            throw new MemberException(
                    member, MemberException.Reason.SERVER_ERROR, "an object needs too much memory");
        }
        try {
            parsing.charge(cost);
            return Document.parse(body);
        } catch (DocumentException e) {
            return Document.empty()
                    .edit(root ->
                            root.put(
                                    "message",
                                    "the response is not a JSON object: " + excerpt(body)));
        } finally {
            parsing.release(cost);
        }
    }

    /** Returns the start of a body as one line of printable ASCII. */
    private static String excerpt(byte[] body) {
        return new String(body, 0, Math.min(body.length, EXCERPT_BYTES), StandardCharsets.US_ASCII)
                .replaceAll("[^!-~]+", " ")
                .strip();
    }

    private String describe(Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        String message =
                cause instanceof NotSslRecordException
                        ? "the endpoint does not speak TLS"
                        : cause.getMessage() == null
                                ? cause.getClass().getSimpleName()
                                : cause.getMessage();
        URL endpoint = client.getMasterUrl();
        return message.contains(endpoint.getHost()) ? message : endpoint + ": " + message;
    }

    private MemberException unreachable(String message, Throwable cause) {
        return new MemberException(member, MemberException.Reason.UNREACHABLE, message, cause);
    }

    /** Returns the body, or empty for a 404. Throws {@link MemberException} for any other error. */
    Optional<Document> bodyIfFound(Response response, String action) {
        return response.code() == 404 ? Optional.empty() : Optional.of(body(response, action));
    }

    /** Returns the body of a success. Otherwise throws {@link MemberException} with a remedy. */
    Document body(Response response, String action) {
        if (!response.isSuccess()) {
            throw refused(action, response);
        }
        return response.body();
    }
}
