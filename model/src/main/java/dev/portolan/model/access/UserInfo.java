package dev.portolan.model.access;

import java.util.List;

/** An authenticated user, as RBAC bindings match it. */
public interface UserInfo {
    /** The group whose members may do everything, regardless of role bindings. */
    String ADMINISTRATORS = "system:masters";

    String user();

    List<String> groups();

    default boolean inAdministratorsGroup() {
        return groups().contains(ADMINISTRATORS);
    }
}
