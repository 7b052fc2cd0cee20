package dev.portolan.api.access;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.Namespace;

import io.vertx.core.MultiMap;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Kubernetes user impersonation ({@code kubectl --as}). The caller needs the verb {@code
 * impersonate} on the user or service account, on each group, on the UID and on each extra value.
 */
public final class Impersonation {
    private static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";
    private static final String EXTRA_PREFIX = "impersonate-extra-";

    private Impersonation() {}

    /**
     * Checks that the caller may impersonate an identity, and returns it with the groups that it
     * implies.
     *
     * @throws dev.portolan.api.protocol.ApiException 403 if a permission is missing
     */
    public static UserIdentity authorize(
            RbacAuthorizer rbacAuthorizer, UserIdentity caller, UserIdentity impersonated) {
        rbacAuthorizer.requireUnaudited(caller, userPermission(impersonated.user()));
        for (String group : impersonated.groups()) {
            rbacAuthorizer.requireUnaudited(
                    caller, impersonatePermission("groups", Namespace.NONE, group));
        }
        if (!impersonated.uid().isEmpty()) {
            rbacAuthorizer.requireUnaudited(caller, detailPermission("uids", impersonated.uid()));
        }
        impersonated
                .extra()
                .forEach((key, values) ->
                        values.forEach(value ->
                                rbacAuthorizer.requireUnaudited(
                                        caller, detailPermission("userextras/" + key, value))));
        return impersonated.withImpliedGroups();
    }

    /**
     * Returns the identity that HTTP headers or gRPC metadata request, without authorizing it.
     *
     * @throws dev.portolan.api.protocol.ApiException 400 if impersonation headers are present but
     *     name no user
     */
    public static Optional<UserIdentity> fromHeaders(MultiMap headers) {
        String user = headers.get("impersonate-user");
        if (user != null && !user.isBlank()) {
            return Optional.of(
                    new UserIdentity(
                            user,
                            headers.getAll("impersonate-group"),
                            Objects.requireNonNullElse(headers.get("impersonate-uid"), ""),
                            extraOf(headers)));
        }
        if (headers.names().stream()
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).startsWith("impersonate-"))) {
            throw ApiErrors.badRequest(
                    "Impersonate-User is required when another Impersonate-* header is set");
        }
        return Optional.empty();
    }

    private static Map<String, List<String>> extraOf(MultiMap headers) {
        Map<String, List<String>> extra = new HashMap<>();
        for (String header : headers.names()) {
            String name = header.toLowerCase(Locale.ROOT);
            if (name.startsWith(EXTRA_PREFIX)) {
                extra.put(unescape(name.substring(EXTRA_PREFIX.length())), headers.getAll(header));
            }
        }
        return extra;
    }

    /** As in Kubernetes, a malformed key stays as it is. */
    private static String unescape(String key) {
        try {
            return URLDecoder.decode(key.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return key;
        }
    }

    private static AccessRequest detailPermission(String resource, String name) {
        return new AccessRequest.Resource(
                "impersonate", "authentication.k8s.io", resource, Namespace.NONE, name);
    }

    private static AccessRequest userPermission(String name) {
        if (name.startsWith(SERVICE_ACCOUNT_PREFIX)) {
            String[] namespaceAndName =
                    name.substring(SERVICE_ACCOUNT_PREFIX.length()).split(":", 2);
            if (namespaceAndName.length == 2) {
                return impersonatePermission(
                        "serviceaccounts", new Namespace(namespaceAndName[0]), namespaceAndName[1]);
            }
        }
        return impersonatePermission("users", Namespace.NONE, name);
    }

    private static AccessRequest impersonatePermission(
            String resource, Namespace namespace, String name) {
        return new AccessRequest.Resource("impersonate", "", resource, namespace, name);
    }
}
