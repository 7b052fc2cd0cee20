package dev.portolan.api.patch;

/**
 * The writer to which {@code metadata.managedFields} attributes a change.
 *
 * @param name the request's {@code fieldManager}
 * @param subresource {@code status}, {@code scale}, or empty for the main resource
 */
public record FieldManager(String name, String subresource) {
    /** Returns a manager of the main resource. */
    public static FieldManager of(String name) {
        return new FieldManager(name, "");
    }
}
