package dev.portolan.api.patch;

/**
 * The key of an entry in {@code metadata.managedFields}. Writes with the same key share one entry.
 *
 * @param apiVersion the API version for {@link Operation#Update}; empty for an apply
 */
record ManagerId(String name, Operation operation, String subresource, String apiVersion) {
    enum Operation {
        Apply,
        Update
    }

    static ManagerId forApply(FieldManager manager) {
        return new ManagerId(manager.name(), Operation.Apply, manager.subresource(), "");
    }

    static ManagerId forUpdate(FieldManager manager, String apiVersion) {
        return new ManagerId(manager.name(), Operation.Update, manager.subresource(), apiVersion);
    }
}
