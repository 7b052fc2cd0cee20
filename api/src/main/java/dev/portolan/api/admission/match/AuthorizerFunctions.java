package dev.portolan.api.admission.match;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelLibrary;
import dev.portolan.interpreters.cel.CelOverload;
import dev.portolan.interpreters.cel.OpaqueValue;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.Namespace;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Kubernetes' CEL library {@code authorizer}, which asks RBAC about the caller or a ServiceAccount.
 */
final class AuthorizerFunctions {
    /** Kubernetes' cost, which allows two checks in one expression. */
    private static final long CHECK_UNITS = 350_000;

    static final String AUTHORIZER = "Authorizer";
    static final String RESOURCE_CHECK = "ResourceCheck";

    /** An access review that an expression builds step by step. */
    private record Check(
            String typeName, RbacAuthorizer rbac, UserIdentity user, Map<String, String> attributes)
            implements OpaqueValue {
        String get(String attribute) {
            return attributes.getOrDefault(attribute, "");
        }
    }

    private record Decision(boolean allowed, String reason) implements OpaqueValue {
        @Override
        public String typeName() {
            return "Decision";
        }
    }

    private AuthorizerFunctions() {}

    static void addTo(CelLibrary library) {
        addSetter(library, "Authorizer.path(string)", "PathCheck", "path");
        addSetter(library, "Authorizer.group(string)", "GroupCheck", "group");
        addSetter(library, "GroupCheck.resource(string)", RESOURCE_CHECK, "resource");
        addSetter(library, "ResourceCheck.subresource(string)", RESOURCE_CHECK, "subresource");
        addSetter(library, "ResourceCheck.namespace(string)", RESOURCE_CHECK, "namespace");
        addSetter(library, "ResourceCheck.name(string)", RESOURCE_CHECK, "name");
        // RBAC has no rules on selectors, so these two never change a decision.
        addSetter(library, "ResourceCheck.fieldSelector(string)", RESOURCE_CHECK, "fieldSelector");
        addSetter(library, "ResourceCheck.labelSelector(string)", RESOURCE_CHECK, "labelSelector");
        library.add(
                "Authorizer.serviceAccount(string, string): Authorizer",
                AuthorizerFunctions::serviceAccount);
        library.add("PathCheck.check(string): Decision", AuthorizerFunctions::check);
        library.add("ResourceCheck.check(string): Decision", AuthorizerFunctions::check);
        library.add("Decision.allowed(): bool", a -> a.get(0, Decision.class).allowed());
        library.add("Decision.reason(): string", a -> a.get(0, Decision.class).reason());
        // A failure of the store ends the request, so no decision carries an error.
        library.add("Decision.errored(): bool", _ -> false);
        library.add("Decision.error(): string", _ -> "");
    }

    static Map<String, Object> variables(AdmissionRequest request, RbacAuthorizer rbac) {
        return Map.of(
                "authorizer",
                new Check(AUTHORIZER, rbac, request.caller(), Map.of()),
                "authorizer.requestResource",
                new Check(
                        RESOURCE_CHECK,
                        rbac,
                        request.caller(),
                        Map.of(
                                "group", request.kind().group(),
                                "resource", request.kind().plural(),
                                "subresource", request.subresource(),
                                "namespace", request.namespace().name(),
                                "name", request.key().name())));
    }

    private static void addSetter(
            CelLibrary library, String method, String resultType, String attribute) {
        library.add(
                method + ": " + resultType,
                a -> {
                    Check check = a.get(0, Check.class);
                    var attributes = new HashMap<>(check.attributes());
                    attributes.put(attribute, a.text(1));
                    return new Check(resultType, check.rbac(), check.user(), attributes);
                });
    }

    private static Check serviceAccount(CelOverload.Arguments a) {
        var account =
                new UserIdentity(
                        "system:serviceaccount:" + a.text(1) + ":" + a.text(2),
                        List.of("system:serviceaccounts", "system:serviceaccounts:" + a.text(1)));
        return new Check(AUTHORIZER, a.get(0, Check.class).rbac(), account, Map.of());
    }

    private static Decision check(CelOverload.Arguments a) {
        a.budget().charge(CHECK_UNITS);
        Check check = a.get(0, Check.class);
        String subresource = check.get("subresource");
        AccessRequest access =
                check.typeName().equals(RESOURCE_CHECK)
                        ? new AccessRequest.Resource(
                                a.text(1),
                                check.get("group"),
                                check.get("resource")
                                        + (subresource.isEmpty() ? "" : "/" + subresource),
                                namespace(check.get("namespace")),
                                check.get("name"))
                        : new AccessRequest.NonResource(a.text(1), check.get("path"));
        // Only allows() ties an open stream to the grant.
        return check.rbac()
                .findGrant(check.user(), access)
                .filter(_ -> check.rbac().allows(check.user(), access))
                .map(grant -> new Decision(true, "RBAC: allowed by " + grant.source()))
                .orElse(new Decision(false, ""));
    }

    private static Namespace namespace(String name) {
        try {
            return Namespace.of(name);
        } catch (IllegalArgumentException e) {
            throw new CelException(String.valueOf(e.getMessage()));
        }
    }
}
