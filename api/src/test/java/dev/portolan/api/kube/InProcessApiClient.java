package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.InProcessApi;
import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.controller.ApiControllers;
import dev.portolan.api.controller.ScaleSubresourceClient;
import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A test client that calls {@link KubernetesApi} directly, over an in-memory store that contains
 * the namespace {@code default}. The caller is an administrator unless a test names another.
 */
public final class InProcessApiClient {
    static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    private final InstrumentedStore store = new InstrumentedStore();
    private final KubernetesApi api;

    InProcessApiClient() {
        this(false);
    }

    InProcessApiClient(boolean collectsGarbage) {
        this(collectsGarbage, TranslationAdmission.NONE);
    }

    public InProcessApiClient(boolean collectsGarbage, TranslationAdmission.Factory translations) {
        api = InProcessApi.over(store, NOW, collectsGarbage, translations);
    }

    public ApiHttpHandler.Router router() {
        return api::handle;
    }

    /** Starts the controllers of the leader. The caller closes them. */
    public ControllerRuntime startControllers(Leadership leadership, EventSink events) {
        return ControllerRuntime.start(
                new ControllerRuntime.Ports(store, leadership, events),
                ApiControllers.of(
                        store,
                        api::handle,
                        new KindCatalog(KindRegistry.federation(), store)::current,
                        events,
                        InstantSource.system(),
                        new Random(10)));
    }

    public ScaleClient scales() {
        return new ScaleSubresourceClient(
                store, (request, _) -> api.handle(request), KindRegistry::federation);
    }

    public InstrumentedStore store() {
        return store;
    }

    /** A complete response, with accessors for assertions. */
    public record Response(ApiResponse.Buffered buffered) {
        public int code() {
            return buffered.code();
        }

        public Document json() {
            return Document.parse(buffered.body());
        }

        public String text(String... path) {
            return json().text(path);
        }

        public List<String> warnings() {
            return buffered.headers().stream()
                    .filter(header -> header.name().equals("Warning"))
                    .map(ApiResponse.Header::value)
                    .toList();
        }
    }

    public Response get(String path) {
        return call("GET", path, "", "");
    }

    Response post(String path, String json) {
        return call("POST", path, "application/json", json);
    }

    Response put(String path, String json) {
        return call("PUT", path, "application/json", json);
    }

    Response mergePatch(String path, String json) {
        return call("PATCH", path, "application/merge-patch+json", json);
    }

    Response delete(String path, String json) {
        return call("DELETE", path, "application/json", json);
    }

    public InProcessApiClient withDefaultRoles() {
        new SystemObjectInitializer(store, InstantSource.fixed(NOW), new Random(9))
                .ensureRoles(KindRegistry.federation());
        return this;
    }

    /** Sends JSON, or a merge patch, as a user without groups; {@code root} is an administrator. */
    Response callAs(String user, String method, String path, String json) {
        return call(
                user.equals("root")
                        ? UserIdentity.administrator(user)
                        : new UserIdentity(user, List.of()),
                method,
                path,
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json",
                json);
    }

    Response call(String method, String pathAndQuery, String contentType, String body) {
        return call(
                UserIdentity.administrator("operator"), method, pathAndQuery, contentType, body);
    }

    Response call(
            UserIdentity caller,
            String method,
            String pathAndQuery,
            String contentType,
            String body) {
        String[] parts = pathAndQuery.split("\\?", 2);
        ApiRequest request =
                new ApiRequest(
                        method,
                        parts[0],
                        parts.length > 1 ? parseQuery(parts[1]) : Map.of(),
                        "",
                        contentType,
                        "test/1",
                        body.getBytes(StandardCharsets.UTF_8),
                        caller);
        return switch (api.handle(request)) {
            case ApiResponse.Buffered buffered -> new Response(buffered);
            case ApiResponse.Chunked list -> {
                var text = new ByteArrayOutputStream();
                list.chunks().forEachRemaining(text::writeBytes);
                yield new Response(
                        new ApiResponse.Buffered(200, list.headers(), text.toByteArray()));
            }
            case ApiResponse.Stream _, ApiResponse.Proxied _ ->
                    throw new AssertionError(
                            "expected a complete response, but got a watch stream");
        };
    }

    private static Map<String, List<String>> parseQuery(String text) {
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String pair : text.split("&")) {
            String[] parts = pair.split("=", 2);
            query.computeIfAbsent(parts[0], key -> new ArrayList<>())
                    .add(URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return query;
    }

    /** Sends JSON with single quotes as a user, and asserts the status code. */
    public Response expect(int code, String user, String method, String path, String json) {
        Response response = callAs(user, method, path, json.replace('\'', '"'));
        assertThat(response.code())
                .as("%s %s: %s", method, path, response.text("message"))
                .isEqualTo(code);
        return response;
    }

    /** Stores an object that only Portolan may write. The JSON has single quotes. */
    void store(ResourceType type, Namespace namespace, String json) {
        Document object =
                Document.parse(json.replace('\'', '"'))
                        .edit(root ->
                                root.withObject("/metadata").put("namespace", namespace.name()));
        var _ =
                store().write(
                                Write.create(
                                        new ResourceKey(type, namespace, object.name()), object));
    }
}
