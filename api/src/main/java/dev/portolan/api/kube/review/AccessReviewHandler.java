package dev.portolan.api.kube.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.protocol.AcceptHeader;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.RbacRule;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.Optional;

/**
 * The handler for the {@code v1} review resources, which are evaluated and never stored.
 *
 * <p>{@code kubectl auth} uses SelfSubjectAccessReview, SelfSubjectRulesReview and
 * SelfSubjectReview. Programs check their users' permissions with SubjectAccessReview and
 * LocalSubjectAccessReview.
 */
public final class AccessReviewHandler {
    private static final String AUTHORIZATION_GROUP = "authorization.k8s.io";
    private static final String AUTHENTICATION_GROUP = "authentication.k8s.io";

    private final RbacAuthorizer rbacAuthorizer;

    public AccessReviewHandler(RbacAuthorizer rbacAuthorizer) {
        this.rbacAuthorizer = rbacAuthorizer;
    }

    /**
     * Evaluates a review, or returns empty if the path names another resource.
     *
     * @throws ApiException if the method is not POST, the body is malformed, or the caller may not
     *     review other users
     */
    public Optional<ApiResponse> handle(RequestPath.Resource path, ApiRequest request) {
        if (!path.version().equals("v1")) {
            return Optional.empty();
        }
        return switch (path.group() + " " + path.plural()) {
            case AUTHORIZATION_GROUP + " selfsubjectaccessreviews" ->
                    Optional.of(reviewAccess(readReview(request), request.caller()));
            case AUTHORIZATION_GROUP + " selfsubjectrulesreviews" ->
                    Optional.of(reviewRules(readReview(request), request.caller()));
            case AUTHENTICATION_GROUP + " selfsubjectreviews" ->
                    Optional.of(reviewIdentity(readReview(request), request.caller()));
            case AUTHORIZATION_GROUP + " subjectaccessreviews",
                    AUTHORIZATION_GROUP + " localsubjectaccessreviews" ->
                    Optional.of(reviewOtherSubject(path, request));
            default -> Optional.empty();
        };
    }

    private ApiResponse reviewOtherSubject(RequestPath.Resource path, ApiRequest request) {
        rbacAuthorizer.require(
                request.caller(),
                new AccessRequest.Resource(
                        "create", path.group(), path.plural(), path.namespace(), ""));
        ObjectNode review = readReview(request);
        if (!path.namespace().isNone()
                && !parseAttributes(review.path("spec")).namespace().equals(path.namespace())) {
            throw ApiErrors.invalid(
                    AUTHORIZATION_GROUP,
                    "LocalSubjectAccessReview",
                    "",
                    List.of(
                            StatusCause.invalid(
                                    "spec.resourceAttributes.namespace",
                                    "must match metadata.namespace")));
        }
        List<String> groups = ObjectFields.strings(review.path("spec").path("groups"));
        String user = review.path("spec").path("user").asText();
        return reviewAccess(
                review, new UserIdentity(user.isBlank() ? "system:anonymous" : user, groups));
    }

    private ApiResponse reviewAccess(ObjectNode review, UserIdentity subject) {
        Optional<RuleResolver.Grant> grant =
                rbacAuthorizer.findGrant(subject, parseAttributes(review.path("spec")));
        ObjectNode status = review.putObject("status").put("allowed", grant.isPresent());
        grant.ifPresent(found -> status.put("reason", "RBAC: allowed by " + found.source()));
        return ApiResponse.json(201, review);
    }

    private static AccessRequest parseAttributes(JsonNode spec) {
        JsonNode path = spec.path("nonResourceAttributes");
        if (!path.isMissingNode() && !path.isNull()) {
            return new AccessRequest.NonResource(
                    path.path("verb").asText(), path.path("path").asText());
        }
        JsonNode attributes = spec.path("resourceAttributes");
        String subresource = attributes.path("subresource").asText();
        String plural = attributes.path("resource").asText();
        return new AccessRequest.Resource(
                attributes.path("verb").asText(),
                attributes.path("group").asText(),
                subresource.isEmpty() ? plural : plural + "/" + subresource,
                Namespace.of(attributes.path("namespace").asText()),
                attributes.path("name").asText());
    }

    private ApiResponse reviewRules(ObjectNode review, UserIdentity caller) {
        Namespace namespace = Namespace.of(review.path("spec").path("namespace").asText());
        ObjectNode status = review.putObject("status").put("incomplete", false);
        ArrayNode resourceRules = status.putArray("resourceRules");
        ArrayNode nonResourceRules = status.putArray("nonResourceRules");
        for (RbacRule rule :
                rbacAuthorizer
                        .grants(caller, namespace)
                        .map(RuleResolver.Grant::rule)
                        .distinct()
                        .toList()) {
            if (!rule.resources().isEmpty()) {
                ObjectNode entry = resourceRules.addObject();
                entry.set("verbs", Json.array(rule.verbs()));
                entry.set("apiGroups", Json.array(rule.apiGroups()));
                entry.set("resources", Json.array(rule.resources()));
                entry.set("resourceNames", Json.array(rule.resourceNames()));
            }
            if (!rule.nonResourceUrls().isEmpty()) {
                ObjectNode entry = nonResourceRules.addObject();
                entry.set("verbs", Json.array(rule.verbs()));
                entry.set("nonResourceURLs", Json.array(rule.nonResourceUrls()));
            }
        }
        return ApiResponse.json(201, review);
    }

    private static ApiResponse reviewIdentity(ObjectNode review, UserIdentity caller) {
        review.putObject("status").set("userInfo", caller.toUserInfo());
        return ApiResponse.json(201, review);
    }

    private static ObjectNode readReview(ApiRequest request) {
        if (!request.method().equals("POST")) {
            throw ApiErrors.methodNotAllowed();
        }
        var _ = AcceptHeader.parse(request.accept()).negotiateJson(); // A review has no table.
        return RequestBodyParser.parseObject(request);
    }
}
