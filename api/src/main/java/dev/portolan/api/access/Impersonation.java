package dev.portolan.api.access;

import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.resource.Namespace;

import io.vertx.core.MultiMap;

import java.util.Locale;
import java.util.Optional;

/**
 * Kubernetes user impersonation ({@code kubectl --as}). The caller needs the verb {@code impersonate} on the user or service account, and on each group.
 */
public final class Impersonation {
    private static final String ACCOUNT = "system:serviceaccount:";

    private Impersonation() {}

    /**
 * Checks that the caller may impersonate an identity.
 * @throws dev.portolan.api.kube.protocol.ApiException 403 if a permission is missing
 */
    public static void require(Permissions permissions, Identity caller, Identity wanted) {
        permissions.require(caller, user(wanted.user()));
        for (String group : wanted.groups()) {
            permissions.require(caller, on("groups", Namespace.NONE, group));
        }
    }

    /**
 * Returns the identity that HTTP headers or gRPC metadata request, without authorizing it.
 * @throws dev.portolan.api.kube.protocol.ApiException 400 if impersonation headers are present but name no user
 */
    public static Optional<Identity> requested(MultiMap headers) {
        String user = headers.get("impersonate-user");
        if (user != null && !user.isBlank()) {
            return Optional.of(new Identity(user, headers.getAll("impersonate-group")));
        }
        if (headers.names().stream()
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).startsWith("impersonate-"))) {
            throw Failures.badRequest(
                    "Impersonate-User is required when another Impersonate-* header is set");
        }
        return Optional.empty();
    }

    private static Attempt user(String name) {
        if (name.startsWith(ACCOUNT)) {
            String[] account = name.substring(ACCOUNT.length()).split(":", 2);
            if (account.length == 2) {
                return on("serviceaccounts", new Namespace(account[0]), account[1]);
            }
        }
        return on("users", Namespace.NONE, name);
    }

    private static Attempt on(String resource, Namespace namespace, String name) {
        return new Attempt.OnResource("impersonate", "", resource, namespace, name);
    }
}
