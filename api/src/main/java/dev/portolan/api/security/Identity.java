package dev.portolan.api.security;

import dev.portolan.model.access.UserInfo;

import java.util.List;
import java.util.stream.Stream;

/**
 * The Kubernetes user name and groups of an API client.
 * @param user the common name of the client certificate, or the token's user
 * @param groups the organizations of the client certificate, or the token's groups
 */
public record Identity(String user, List<String> groups) implements UserInfo {

    /**
 * The group that every authenticated user belongs to.
 */
    public static final String EVERYBODY = "system:authenticated";

    public static final Identity ANONYMOUS =
            new Identity("system:anonymous", List.of("system:unauthenticated"));

    public Identity {
        if (user.isBlank()) {
            throw new IllegalArgumentException("the user name must not be blank");
        }
        groups = List.copyOf(groups);
    }

    /**
 * Returns this identity with the group {@code system:authenticated} added.
 */
    public Identity authenticated() {
        return groups.contains(EVERYBODY)
                ? this
                : new Identity(user, Stream.concat(groups.stream(), Stream.of(EVERYBODY)).toList());
    }

    /**
 * Returns a user in the group {@code system:masters}.
 */
    public static Identity administrator(String user) {
        return new Identity(user, List.of(ADMINISTRATORS));
    }
}
