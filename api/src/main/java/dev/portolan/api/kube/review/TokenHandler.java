package dev.portolan.api.kube.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.ServiceAccountTokens;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.DefaultServiceAccount;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The handler for TokenRequest, which {@code kubectl create token} sends, and for TokenReview. Both
 * are evaluated and never stored.
 */
public final class TokenHandler {
    private static final String GROUP = "authentication.k8s.io";
    private static final long DEFAULT_SECONDS = 3600;
    private static final long MIN_SECONDS = 600;
    private static final long MAX_SECONDS = 1L << 32;

    /** Keeps a token well within the limit on request headers. */
    private static final int MAX_AUDIENCES_BYTES = 8 * 1024;

    private final ResourceStore store;
    private final RbacAuthorizer rbacAuthorizer;
    private final RequestAuthenticator authenticator;
    private final InstantSource clock;

    public TokenHandler(
            ResourceStore store, RequestAuthenticator authenticator, InstantSource clock) {
        this.store = store;
        this.rbacAuthorizer = RbacAuthorizer.backedBy(store);
        this.authenticator = authenticator;
        this.clock = clock;
    }

    /**
     * Handles a request, or returns empty if the path names another resource.
     *
     * @throws ApiException if the request is malformed or not allowed
     */
    public Optional<ApiResponse> handle(RequestPath.Resource path, ApiRequest request) {
        if (!path.carriesToken() || !path.version().equals("v1")) {
            return Optional.empty();
        }
        if (path.group().equals(GROUP)) {
            return Optional.of(review(authorizeAndRead(path, path.plural(), request)));
        }
        return authenticator
                .serviceAccounts()
                .map(issuer ->
                        issue(
                                issuer,
                                path,
                                authorizeAndRead(path, "serviceaccounts/token", request)));
    }

    private ObjectNode authorizeAndRead(
            RequestPath.Resource path, String resource, ApiRequest request) {
        if (!request.method().equals("POST")) {
            throw ApiErrors.methodNotAllowed();
        }
        rbacAuthorizer.require(
                request.caller(),
                new AccessRequest.Resource(
                        "create", path.group(), resource, path.namespace(), path.name()));
        return RequestBodyParser.parseObject(request);
    }

    private ApiResponse issue(
            ServiceAccountTokens issuer, RequestPath.Resource path, ObjectNode request) {
        JsonNode spec = request.path("spec");
        List<String> audiences = audiencesOf(spec);
        long requested = expirationSecondsOf(spec);
        long seconds = Math.min(requested, issuer.maxLifetime().toSeconds());
        StoredObject account =
                require(
                        new ResourceKey(
                                ResourceType.SERVICE_ACCOUNTS, path.namespace(), path.name()));
        Optional<StoredObject> boundTo =
                spec.hasNonNull("boundObjectRef")
                        ? Optional.of(boundObject(account, spec.path("boundObjectRef")))
                        : Optional.empty();
        Instant expiry = clock.instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(seconds);

        ObjectNode response = ResponseJson.newTypedObject(GROUP + "/v1", "TokenRequest");
        response.withObjectProperty("metadata")
                .put("name", path.name())
                .put("namespace", path.namespace().name());
        ObjectNode granted = response.putObject("spec").put("expirationSeconds", seconds);
        granted.set("audiences", Json.array(audiences));
        granted.set("boundObjectRef", spec.get("boundObjectRef"));
        response.putObject("status")
                .put("token", issuer.issue(account, boundTo, audiences, expiry))
                .put("expirationTimestamp", expiry.toString());
        return ApiResponse.json(201, response)
                .withWarnings(
                        seconds == requested
                                ? List.of()
                                : List.of(
                                        "the token expires after %d seconds instead of %d, because of the setting api.maxTokenLifetime"
                                                .formatted(seconds, requested)));
    }

    private static long expirationSecondsOf(JsonNode spec) {
        if (!spec.hasNonNull("expirationSeconds")) {
            return DEFAULT_SECONDS;
        }
        JsonNode value = spec.path("expirationSeconds");
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw ApiErrors.badRequest("spec.expirationSeconds must be a whole number");
        }
        long seconds = value.asLong();
        if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
            String limit =
                    seconds < MIN_SECONDS ? "less than 10 minutes" : "larger than 2^32 seconds";
            throw ApiErrors.invalid(
                    GROUP,
                    "TokenRequest",
                    "",
                    List.of(
                            StatusCause.invalid(
                                    "spec.expirationSeconds",
                                    seconds + ": may not specify a duration " + limit)));
        }
        return seconds;
    }

    private static List<String> audiencesOf(JsonNode spec) {
        JsonNode audiences = spec.path("audiences");
        if (audiences.toString().length() > MAX_AUDIENCES_BYTES) {
            throw ApiErrors.badRequest(
                    "spec.audiences must not exceed " + MAX_AUDIENCES_BYTES + " bytes");
        }
        if (spec.hasNonNull("audiences") && !audiences.isArray()) {
            throw ApiErrors.badRequest("spec.audiences must be a list of strings");
        }
        return audiences.isEmpty()
                ? List.of(ServiceAccountTokens.API_AUDIENCE)
                : ObjectFields.strings(audiences);
    }

    private StoredObject boundObject(StoredObject account, JsonNode reference) {
        ResourceType type =
                ServiceAccountTokens.BINDABLE_KINDS.get(reference.path("kind").asText());
        if (type == null || !reference.path("apiVersion").asText().equals("v1")) {
            throw ApiErrors.badRequest(
                    "cannot bind token to object of type %s, Kind=%s"
                            .formatted(
                                    reference.path("apiVersion").asText(),
                                    reference.path("kind").asText()));
        }
        StoredObject object =
                require(
                        new ResourceKey(
                                type, account.key().namespace(), reference.path("name").asText()));
        String uid = reference.path("uid").asText();
        if (!uid.isEmpty() && !uid.equals(object.content().uid())) {
            throw ApiErrors.conflict(
                    object.key(),
                    "the UID in the bound object reference ("
                            + uid
                            + ") does not match the UID in record. The object might have been"
                            + " deleted and then recreated");
        }
        String podAccount =
                object.content()
                        .optionalText("spec", "serviceAccountName")
                        .orElse(DefaultServiceAccount.NAME);
        if (type.equals(ResourceType.PODS) && !podAccount.equals(account.key().name())) {
            throw ApiErrors.badRequest(
                    "cannot bind token for serviceaccount \"%s\" to pod running with different serviceaccount name."
                            .formatted(account.key().name()));
        }
        return object;
    }

    private StoredObject require(ResourceKey key) {
        return store.get(key, ReadConsistency.LINEARIZABLE)
                .orElseThrow(() -> ApiErrors.notFound(key));
    }

    private ApiResponse review(ObjectNode review) {
        String token = review.path("spec").path("token").asText();
        if (token.isEmpty()) {
            throw ApiErrors.badRequest("token is required for TokenReview in authentication");
        }
        List<String> audiences = audiencesOf(review.path("spec"));
        // The answer must reflect every deletion that has been acknowledged on any node.
        store.get(ResourceKey.of(ResourceType.NAMESPACES, "default"), ReadConsistency.LINEARIZABLE);
        Optional<ServiceAccountTokens.Verified> verified =
                authenticator
                        .serviceAccounts()
                        .flatMap(issuer -> issuer.verify(token, audiences))
                        .or(() -> verifyUserToken(token, audiences));
        ObjectNode status =
                review.put("apiVersion", GROUP + "/v1")
                        .put("kind", "TokenReview")
                        .putObject("status");
        if (verified.isEmpty()) {
            status.put("error", "invalid bearer token").putObject("user");
        } else {
            status.put("authenticated", true)
                    .set("audiences", Json.array(verified.get().audiences()));
            status.set("user", verified.get().identity().toUserInfo());
        }
        return ApiResponse.json(201, review);
    }

    /** Static tokens and ID tokens are valid for this API only. */
    private Optional<ServiceAccountTokens.Verified> verifyUserToken(
            String token, List<String> audiences) {
        return audiences.contains(ServiceAccountTokens.API_AUDIENCE)
                        && authenticator.authenticate(Optional.of("Bearer " + token), List::of)
                                instanceof AuthenticationResult.Authenticated(UserIdentity identity)
                ? Optional.of(
                        new ServiceAccountTokens.Verified(
                                identity, List.of(ServiceAccountTokens.API_AUDIENCE)))
                : Optional.empty();
    }
}
