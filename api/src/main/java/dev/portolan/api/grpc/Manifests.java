package dev.portolan.api.grpc;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.Permissions;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.verb.Bodies;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.kube.verb.Target;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Runs manifests from gRPC calls through the Kubernetes API's write path, so they get the same authorization, validation and admission as a server-side apply from kubectl. Thread-safe.
 */
final class Manifests {
    static final String MANAGER = "portolan-grpc";

    private static final Namespace DEFAULT_NAMESPACE = new Namespace("default");

    private final ResourceStore store;
    private final ObjectVerbs verbs;
    private final KindRegistry kinds;
    private final Permissions permissions;

    Manifests(ResourceStore store, ObjectVerbs verbs, KindRegistry kinds) {
        this.store = store;
        this.verbs = verbs;
        this.kinds = kinds;
        this.permissions = Permissions.in(store);
    }

    /**
 * Looks up a served kind.
 * @throws QueryException if the kind is not served
 */
    ServedKind kind(String apiVersion, String kind) {
        return kinds.byKind(apiVersion, kind)
                .orElseThrow(() ->
                        new QueryException(
                                QueryException.Reason.INVALID,
                                "no kind " + kind + " is served in \"" + apiVersion + "\""));
    }

    /**
 * Returns the object as it would be stored. May modify {@code object}.
 */
    Document rehearse(ObjectNode object, Identity caller) {
        Target target = target(object, caller, MANAGER, true);
        // Authorize first, so that the error does not reveal whether the object exists.
        require(caller, "patch", target.key());
        return store.get(target.key(), ReadLevel.LOCAL).isPresent()
                ? apply(target)
                : refusable(() -> verbs.rehearse(target, object));
    }

    /**
 * Checks an RBAC permission.
 * @throws QueryException if the caller lacks it
 */
    void require(Identity caller, Attempt attempt) {
        try {
            permissions.require(caller, attempt);
        } catch (ApiException e) {
            throw refusal(e);
        }
    }

    /**
 * Checks an RBAC verb on one object. Call this before revealing anything about the object, including its existence.
 */
    void require(Identity caller, String verb, ResourceKey key) {
        require(caller, Attempt.OnResource.of(verb, key.type(), key.namespace()).named(key.name()));
    }

/**
 * Executes and audits a Kubernetes API request, and returns the response body.
 */
    Document apply(Target target) {
        return refusable(() ->
                Document.parse(
                        WriteAudit.logged(target, () -> (Answer.Whole) verbs.handle(target))
                                .body()));
    }

    private static Document refusable(Supplier<Document> request) {
        try {
            return request.get();
        } catch (ApiException e) {
            throw refusal(e);
        }
    }

    private static QueryException refusal(ApiException e) {
        return new QueryException(reason(e.failure().code()), e.failure().message());
    }

    /**
 * Builds a forced server-side apply request for the object.
 */
    Target target(ObjectNode object, Identity caller, String manager, boolean dryRun) {
        ServedKind kind = kind(object.path("apiVersion").asText(), object.path("kind").asText());
        String name = object.path("metadata").path("name").asText();
        Namespace given = Namespace.of(object.path("metadata").path("namespace").asText());
        if (name.isEmpty()) {
            throw new QueryException(QueryException.Reason.INVALID, "metadata.name is missing");
        }
        Namespace namespace =
                !kind.namespaced() ? Namespace.NONE : given.isNone() ? DEFAULT_NAMESPACE : given;
        Map<String, List<String>> query =
                dryRun
                        ? Map.of(
                                "fieldManager",
                                List.of(manager),
                                "force",
                                List.of("true"),
                                "dryRun",
                                List.of("All"))
                        : Map.of("fieldManager", List.of(manager), "force", List.of("true"));
        ApiRequest request =
                new ApiRequest(
                        "PATCH",
                        "/" + name,
                        query,
                        "application/json",
                        "application/apply-patch+yaml",
                        manager,
                        object.toString().getBytes(StandardCharsets.UTF_8),
                        caller);
        return new Target(kind, namespace, name, "", request);
    }

    private static QueryException.Reason reason(int httpCode) {
        return switch (httpCode) {
            case 403 -> QueryException.Reason.FORBIDDEN;
            case 404 -> QueryException.Reason.NOT_FOUND;
            case 409 -> QueryException.Reason.CONFLICT;
            default -> QueryException.Reason.INVALID;
        };
    }

    /**
 * Parses a YAML or JSON manifest.
 * @throws QueryException if it is not exactly one object
 */
    static ObjectNode parse(String manifest) {
        try {
            return Bodies.yamlObject(manifest.getBytes(StandardCharsets.UTF_8));
        } catch (ApiException e) {
            throw new QueryException(
                    QueryException.Reason.INVALID,
                    e.failure().message().replaceFirst("^the body", "the manifest"));
        }
    }
}
