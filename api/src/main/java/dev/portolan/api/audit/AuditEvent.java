package dev.portolan.api.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;

import dev.portolan.api.audit.AuditPolicy.Level;
import dev.portolan.api.audit.AuditPolicy.Stage;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Json;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Builds the {@code audit.k8s.io/v1} Event of one request, and emits it at each stage. An
 * authenticated user's URL and request body are logged in full, so that padding cannot hide their
 * content. Other strings and response bodies are limited in size. Thread-safe.
 */
final class AuditEvent implements RequestAudit {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);
    private static final int MAX_RESPONSE_BYTES = 256 * 1024;
    private static final int MAX_TEXT_CHARS = 1024;
    private static final int MAX_IMPERSONATED_GROUPS = 64;
    private static final String TRUNCATED_ANNOTATION = "audit.k8s.io/truncated";

    private final AuditAttributes info;
    private final AuditPolicy.RequestConfig config;
    private final Consumer<String> sink;
    private final InstantSource clock;

    // guarded by this
    private final ObjectNode event = Json.mapper().createObjectNode();
    private boolean completed;

    AuditEvent(
            AuditAttributes info,
            AuditPolicy.RequestConfig config,
            Consumer<String> sink,
            InstantSource clock) {
        this.info = info;
        this.config = config;
        this.sink = sink;
        this.clock = clock;
    }

    synchronized void onRequestReceived(
            AuditedRequest request,
            Optional<UserIdentity> user,
            AuthenticationResult authentication) {
        String id = UUID.randomUUID().toString();
        request.onAuditId().accept(id);
        event.put("kind", "Event")
                .put("apiVersion", "audit.k8s.io/v1")
                .put("level", config.level().name())
                .put("auditID", id)
                .putNull("stage");
        boolean authenticated = authentication instanceof AuthenticationResult.Authenticated;
        event.put("requestURI", authenticated ? request.uri() : truncate(request.uri()));
        putText(event, "verb", info.verb());
        ObjectNode userInfo = event.putObject("user");
        user.ifPresent(identity -> putUser(userInfo, identity.user(), identity.groups()));
        ArrayNode sources = event.putArray("sourceIPs");
        Optional.ofNullable(request.source())
                .ifPresent(address -> sources.add(address.hostAddress()));
        putText(event, "userAgent", request.headers().get("user-agent"));
        info.resource().ifPresent(this::putObjectRef);
        event.put("requestReceivedTimestamp", TIMESTAMP_FORMAT.format(clock.instant()));
        if (authentication instanceof AuthenticationResult.Rejected(String reason)) {
            annotate("authentication.portolan.dev/reason", reason);
            return;
        }
        emit(Stage.RequestReceived);
        String impersonated = request.headers().get("Impersonate-User");
        if (impersonated != null && !impersonated.isBlank() && authenticated) {
            List<String> groups =
                    request.headers().getAll("Impersonate-Group").stream().distinct().toList();
            if (groups.size() > MAX_IMPERSONATED_GROUPS) {
                annotate(TRUNCATED_ANNOTATION, "true");
                groups = groups.subList(0, MAX_IMPERSONATED_GROUPS);
            }
            putUser(
                    event.putObject("impersonatedUser"),
                    impersonated,
                    new UserIdentity(impersonated, groups).withImpliedGroups().groups());
        }
    }

    @Override
    public synchronized void recordRequestBody(ApiRequest request) {
        if (config.level() != Level.Metadata) {
            putBody("requestObject", request.body(), () -> parseRequest(request));
        }
    }

    @Override
    public synchronized void addAnnotation(String key, String value) {
        boolean logsBody = config.level() != Level.Metadata && info.resource().isPresent();
        if (!event.path("annotations").has(key)
                && (logsBody || !key.startsWith(AuditAnnotations.WEBHOOK_PATCH))) {
            annotate(key, value);
        }
    }

    @Override
    public synchronized void responseStarted() {
        putStatus(200);
        emit(Stage.ResponseStarted);
    }

    @Override
    public synchronized void completed(ApiResponse.Buffered response) {
        if (completed) {
            return;
        }
        boolean failed = response.code() >= 400;
        boolean isCreate = info.verb().equals("create");
        JsonNode body = failed || isCreate ? parse(response.body()) : MissingNode.getInstance();
        if (isCreate && event.get("objectRef") instanceof ObjectNode ref && !ref.has("name")) {
            putText(ref, "name", failed ? body.at("/details/name").asText() : createdName(body));
        }
        if (failed) {
            ObjectNode status = event.withObjectProperty("responseStatus");
            putText(status, "reason", body.path("reason").asText());
            // An error message for a Secret write may quote the Secret's data.
            if (info.secretType().isEmpty()
                    || !Set.of("create", "update", "patch").contains(info.verb())) {
                putText(status, "message", body.path("message").asText());
            }
        }
        if (config.level() == Level.RequestResponse && response.code() != 401) {
            putBody(
                    "responseObject",
                    response.body(),
                    () ->
                            response.body().length > MAX_RESPONSE_BYTES
                                    ? MissingNode.getInstance()
                                    : parse(response.body()));
        }
        completed(response.code());
    }

    @Override
    public synchronized void completed(int code) {
        if (completed) {
            return;
        }
        completed = true;
        putStatus(code);
        // kube-apiserver logs a failed authentication only at this earlier stage.
        emit(event.path("user").isEmpty() ? Stage.ResponseStarted : Stage.ResponseComplete);
    }

    /**
     * Returns the name of the created object. If the client requested a Table, the name is only in
     * a cell.
     */
    private static String createdName(JsonNode response) {
        int column = response.path("columnDefinitions").findValuesAsText("name").indexOf("Name");
        return response.at(column < 0 ? "/metadata/name" : "/rows/0/cells/" + column).asText();
    }

    private void putStatus(int code) {
        ObjectNode status = event.withObjectProperty("responseStatus");
        status.putObject("metadata");
        if (code >= 400) {
            status.put("status", "Failure");
        }
        status.put("code", code);
        // With any other status, only the authorizer knows whether it was asked.
        if (code < 400 || code == 403) {
            annotate(AuditAnnotations.DECISION, code == 403 ? "forbid" : "allow");
        }
    }

    private void putUser(ObjectNode userInfo, String name, List<String> groups) {
        putText(userInfo, "username", name);
        groups.forEach(group -> userInfo.withArrayProperty("groups").add(truncate(group)));
    }

    private void putObjectRef(RequestPath.Resource resource) {
        ObjectNode ref = event.putObject("objectRef");
        putText(ref, "resource", resource.plural());
        putText(ref, "namespace", info.namespace());
        putText(ref, "name", resource.name());
        putText(ref, "apiGroup", resource.group());
        putText(ref, "apiVersion", resource.version());
        putText(ref, "subresource", resource.subresource());
    }

    private void putBody(String field, byte[] bytes, Supplier<JsonNode> parser) {
        if (info.resource().isEmpty() || bytes.length == 0) {
            return;
        }
        JsonNode body = parser.get();
        if (!body.isContainerNode()) {
            annotate(TRUNCATED_ANNOTATION, "true");
            return;
        }
        if (config.omitManagedFields()) {
            removeManagedFields(body);
            body.path("items").forEach(AuditEvent::removeManagedFields);
        }
        // Embed as raw text: a tree at the parser's depth limit would be too deep to serialize
        // inside the event.
        event.putRawValue(field, new RawValue(body.toString()));
    }

    private static void removeManagedFields(JsonNode object) {
        if (object.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
        }
    }

    /**
     * Parses the request body. Returns a missing node if it is malformed; the request handler
     * reports that error.
     */
    private static JsonNode parseRequest(ApiRequest request) {
        try {
            return request.method().equals("PATCH")
                    ? RequestBodyParser.parsePatch(request, new ArrayList<>())
                    : RequestBodyParser.parseObject(request, new ArrayList<>());
        } catch (ApiException e) {
            return MissingNode.getInstance();
        }
    }

    /** Returns a missing node for a response that is not JSON. */
    private static JsonNode parse(byte[] body) {
        try {
            return Json.mapper().readTree(body);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    private void annotate(String key, String value) {
        putText(event.withObjectProperty("annotations"), key, value);
    }

    private void putText(ObjectNode target, String field, @Nullable String text) {
        if (text != null && !text.isEmpty()) {
            target.put(field, truncate(text));
        }
    }

    private String truncate(String text) {
        if (text.length() <= MAX_TEXT_CHARS) {
            return text;
        }
        annotate(TRUNCATED_ANNOTATION, "true");
        return text.substring(0, MAX_TEXT_CHARS);
    }

    private void emit(Stage stage) {
        if (!config.omitStages().contains(stage)) {
            sink.accept(
                    event.put("stage", stage.name())
                            .put("stageTimestamp", TIMESTAMP_FORMAT.format(clock.instant()))
                            .toString());
        }
    }
}
