package dev.portolan.api.security;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.access.UserInfo;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The Kubernetes user name and groups of an API client.
 *
 * @param user the common name of the client certificate, or the token's user
 * @param groups the organizations of the client certificate, or the token's groups
 * @param uid the UID of the ServiceAccount or in the client certificate, or empty
 * @param extra details of the credential, which only admission and reviews see
 */
public record UserIdentity(
        String user, List<String> groups, String uid, Map<String, List<String>> extra)
        implements UserInfo {

    /** The group that every authenticated user belongs to. */
    public static final String AUTHENTICATED_GROUP = "system:authenticated";

    private static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";
    private static final String SERVICE_ACCOUNTS_GROUP = "system:serviceaccounts";

    public static final UserIdentity ANONYMOUS =
            new UserIdentity("system:anonymous", List.of("system:unauthenticated"));

    /** The identity under which the garbage collector calls the API in process. */
    public static final UserIdentity GARBAGE_COLLECTOR =
            administrator("system:portolan:garbage-collector");

    /** The identity that completes a KubeFed write whose admission the user has passed. */
    public static final UserIdentity TRANSLATOR = administrator("system:portolan:translator");

    public UserIdentity {
        if (user.isBlank()) {
            throw new IllegalArgumentException("the user name must not be blank");
        }
        groups = List.copyOf(groups);
        extra = Map.copyOf(extra);
    }

    public UserIdentity(String user, List<String> groups) {
        this(user, groups, "", Map.of());
    }

    /**
     * Returns this identity with an entry {@code authentication.kubernetes.io/NAME} in its extra.
     */
    UserIdentity withDetail(String name, String value) {
        var all = new HashMap<>(extra);
        all.put("authentication.kubernetes.io/" + name, List.of(value));
        return new UserIdentity(user, groups, uid, all);
    }

    /** Returns the UserInfo of {@code authentication.k8s.io/v1}. */
    public ObjectNode toUserInfo() {
        ObjectNode json = Json.mapper().createObjectNode().put("username", user);
        if (!uid.isEmpty()) {
            json.put("uid", uid);
        }
        extra.forEach(
                (key, values) -> json.withObjectProperty("extra").set(key, Json.array(values)));
        return json.set("groups", Json.array(groups));
    }

    /** Returns this identity with the group {@code system:authenticated} added. */
    public UserIdentity withAuthenticatedGroup() {
        return groups.contains(AUTHENTICATED_GROUP)
                ? this
                : new UserIdentity(
                        user,
                        Stream.concat(groups.stream(), Stream.of(AUTHENTICATED_GROUP)).toList(),
                        uid,
                        extra);
    }

    /**
     * Returns this identity as an impersonated one: a ServiceAccount without groups gets its own.
     */
    public UserIdentity withImpliedGroups() {
        List<String> parts = List.of(user.split(":", -1));
        return groups.isEmpty() && user.startsWith(SERVICE_ACCOUNT_PREFIX) && parts.size() == 4
                ? new UserIdentity(
                        user,
                        List.of(
                                SERVICE_ACCOUNTS_GROUP,
                                SERVICE_ACCOUNTS_GROUP + ":" + parts.get(2),
                                AUTHENTICATED_GROUP),
                        uid,
                        extra)
                : withAuthenticatedGroup();
    }

    /**
     * Returns the name under which limits count this user. The ServiceAccounts of a namespace share
     * one, because a tenant can create any number of them.
     */
    public String limitedAs() {
        return user.startsWith(SERVICE_ACCOUNT_PREFIX)
                ? user.substring(0, user.lastIndexOf(":") + 1) + "*"
                : user;
    }

    /** Returns the identity of a ServiceAccount. */
    public static UserIdentity serviceAccount(Namespace namespace, String name) {
        return new UserIdentity(
                SERVICE_ACCOUNT_PREFIX + namespace.name() + ":" + name,
                List.of(
                        SERVICE_ACCOUNTS_GROUP,
                        SERVICE_ACCOUNTS_GROUP + ":" + namespace.name(),
                        AUTHENTICATED_GROUP));
    }

    /** Returns a user in the group {@code system:masters}. */
    public static UserIdentity administrator(String user) {
        return new UserIdentity(user, List.of(ADMINISTRATORS));
    }
}
