package dev.portolan.api.kube.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.Permissions;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.kube.protocol.RequestPath;
import dev.portolan.api.kube.verb.Bodies;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.access.Rule;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The handler for the {@code v1} review resources, which are evaluated and never stored.
 * 
 * <p>{@code kubectl auth} uses SelfSubjectAccessReview, SelfSubjectRulesReview and SelfSubjectReview. Programs check their users' permissions with SubjectAccessReview and LocalSubjectAccessReview.
 */
public final class Reviews {
    private static final String AUTHORIZATION = "authorization.k8s.io";
    private static final String AUTHENTICATION = "authentication.k8s.io";

    private final Permissions permissions;

    public Reviews(Permissions permissions) {
        this.permissions = permissions;
    }

    /**
 * Evaluates a review, or returns empty if the path names another resource.
 * @throws ApiException if the method is not POST, the body is malformed, or the caller may not review other users
 */
    public Optional<Answer> answer(RequestPath.Resource path, ApiRequest request) {
        if (!path.version().equals("v1")) {
            return Optional.empty();
        }
        return switch (path.group() + " " + path.plural()) {
            case AUTHORIZATION + " selfsubjectaccessreviews" ->
                    Optional.of(access(review(request), request.caller()));
            case AUTHORIZATION + " selfsubjectrulesreviews" ->
                    Optional.of(rules(review(request), request.caller()));
            case AUTHENTICATION + " selfsubjectreviews" ->
                    Optional.of(self(review(request), request.caller()));
            case AUTHORIZATION + " subjectaccessreviews",
                    AUTHORIZATION + " localsubjectaccessreviews" ->
                    Optional.of(ofOthers(path, request));
            default -> Optional.empty();
        };
    }

    private Answer ofOthers(RequestPath.Resource path, ApiRequest request) {
        permissions.require(
                request.caller(),
                new Attempt.OnResource(
                        "create", path.group(), path.plural(), path.namespace(), ""));
        ObjectNode review = review(request);
        if (!path.namespace().isNone()
                && !attempt(review.path("spec")).namespace().equals(path.namespace())) {
            throw Failures.invalid(
                    AUTHORIZATION,
                    "LocalSubjectAccessReview",
                    "",
                    List.of(
                            Cause.invalid(
                                    "spec.resourceAttributes.namespace",
                                    "must match metadata.namespace")));
        }
        List<String> groups = new ArrayList<>();
        review.path("spec").path("groups").forEach(group -> groups.add(group.asText()));
        String user = review.path("spec").path("user").asText();
        return access(review, new Identity(user.isBlank() ? "system:anonymous" : user, groups));
    }

    private Answer access(ObjectNode review, Identity subject) {
        Optional<RuleResolver.Grant> grant =
                permissions.find(subject, attempt(review.path("spec")));
        ObjectNode status = review.putObject("status").put("allowed", grant.isPresent());
        grant.ifPresent(found -> status.put("reason", "RBAC: allowed by " + found.by()));
        return Answer.json(201, review);
    }

    private static Attempt attempt(JsonNode spec) {
        JsonNode path = spec.path("nonResourceAttributes");
        if (!path.isMissingNode() && !path.isNull()) {
            return new Attempt.OnPath(path.path("verb").asText(), path.path("path").asText());
        }
        JsonNode object = spec.path("resourceAttributes");
        String part = object.path("subresource").asText();
        String plural = object.path("resource").asText();
        return new Attempt.OnResource(
                object.path("verb").asText(),
                object.path("group").asText(),
                part.isEmpty() ? plural : plural + "/" + part,
                Namespace.of(object.path("namespace").asText()),
                object.path("name").asText());
    }

    private Answer rules(ObjectNode review, Identity caller) {
        Namespace namespace = Namespace.of(review.path("spec").path("namespace").asText());
        ObjectNode status = review.putObject("status").put("incomplete", false);
        ArrayNode objects = status.putArray("resourceRules");
        ArrayNode paths = status.putArray("nonResourceRules");
        for (Rule rule :
                permissions
                        .grants(caller, namespace)
                        .map(RuleResolver.Grant::rule)
                        .distinct()
                        .toList()) {
            if (!rule.resources().isEmpty()) {
                ObjectNode one = objects.addObject();
                one.set("verbs", Json.array(rule.verbs()));
                one.set("apiGroups", Json.array(rule.apiGroups()));
                one.set("resources", Json.array(rule.resources()));
                one.set("resourceNames", Json.array(rule.resourceNames()));
            }
            if (!rule.nonResourceUrls().isEmpty()) {
                ObjectNode one = paths.addObject();
                one.set("verbs", Json.array(rule.verbs()));
                one.set("nonResourceURLs", Json.array(rule.nonResourceUrls()));
            }
        }
        return Answer.json(201, review);
    }

    private static Answer self(ObjectNode review, Identity caller) {
        ObjectNode user =
                review.putObject("status").putObject("userInfo").put("username", caller.user());
        ArrayNode groups = user.putArray("groups");
        caller.groups().forEach(groups::add);
        return Answer.json(201, review);
    }

    private static ObjectNode review(ApiRequest request) {
        if (!request.method().equals("POST")) {
            throw Failures.methodNotAllowed();
        }
        return Bodies.object(request);
    }
}
