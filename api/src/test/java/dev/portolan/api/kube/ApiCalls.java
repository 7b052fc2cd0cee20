package dev.portolan.api.kube;

import dev.portolan.api.InProcessApi;
import dev.portolan.api.StoreProbe;
import dev.portolan.api.SystemObjects;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.Identity;
import dev.portolan.model.resource.Document;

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
 * A test client that calls {@link KubernetesApi} directly, over an in-memory store that contains the namespace {@code default}. The caller is an administrator unless a test names another.
 */
final class ApiCalls {
    static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    private final StoreProbe store = new StoreProbe();
    private final KubernetesApi api;

    ApiCalls() {
        this(false);
    }

    ApiCalls(boolean collectsGarbage) {
        api = InProcessApi.over(store, NOW, collectsGarbage);
    }

    StoreProbe store() {
        return store;
    }

    /**
 * A complete response, with accessors for assertions.
 */
    record Reply(Answer.Whole whole) {
        int code() {
            return whole.code();
        }

        Document json() {
            return Document.parse(whole.body());
        }

        String text(String... path) {
            return json().text(path);
        }

        List<String> warnings() {
            return whole.headers().stream()
                    .filter(header -> header.name().equals("Warning"))
                    .map(Answer.Header::value)
                    .toList();
        }
    }

    Reply get(String path) {
        return call("GET", path, "", "");
    }

    Reply post(String path, String json) {
        return call("POST", path, "application/json", json);
    }

    Reply put(String path, String json) {
        return call("PUT", path, "application/json", json);
    }

    Reply merge(String path, String json) {
        return call("PATCH", path, "application/merge-patch+json", json);
    }

    Reply delete(String path, String json) {
        return call("DELETE", path, "application/json", json);
    }

    ApiCalls withDefaultRoles() {
        new SystemObjects(store, InstantSource.fixed(NOW), new Random(9))
                .ensureRoles(KindRegistry.federation());
        return this;
    }

    /** Sends JSON, or a merge patch, as a user without groups; {@code root} is an administrator. */
    Reply as(String user, String method, String path, String json) {
        return call(
                user.equals("root") ? Identity.administrator(user) : new Identity(user, List.of()),
                method,
                path,
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json",
                json);
    }

    Reply call(String method, String pathAndQuery, String contentType, String body) {
        return call(Identity.administrator("operator"), method, pathAndQuery, contentType, body);
    }

    Reply call(
            Identity caller, String method, String pathAndQuery, String contentType, String body) {
        String[] parts = pathAndQuery.split("\\?", 2);
        ApiRequest request =
                new ApiRequest(
                        method,
                        parts[0],
                        parts.length > 1 ? query(parts[1]) : Map.of(),
                        "",
                        contentType,
                        "test/1",
                        body.getBytes(StandardCharsets.UTF_8),
                        caller);
        return switch (api.handle(request)) {
            case Answer.Whole whole -> new Reply(whole);
            case Answer.Chunked list -> {
                var text = new ByteArrayOutputStream();
                list.parts().forEachRemaining(text::writeBytes);
                yield new Reply(new Answer.Whole(200, list.headers(), text.toByteArray()));
            }
            case Answer.Stream ignored -> throw new AssertionError("expected a complete response, but got a watch stream");
        };
    }

    private static Map<String, List<String>> query(String text) {
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String pair : text.split("&")) {
            String[] parts = pair.split("=", 2);
            query.computeIfAbsent(parts[0], key -> new ArrayList<>())
                    .add(URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return query;
    }
}
