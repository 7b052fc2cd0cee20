package dev.portolan.dns.template;

import java.util.List;
import java.util.Optional;

/**
 * The equivalent of a Go struct: an object whose fields a template reads as {@code .Name}. A field
 * is a string, {@link Long}, {@link Double}, {@link Boolean}, list, map with string keys, nested
 * {@link TemplateFields}, or {@link Method}.
 */
@FunctionalInterface
public interface TemplateFields {
    /**
     * Returns the field's value, or empty if there is no such field, which makes the template fail.
     */
    Optional<Object> field(String name);

    /** A field that is called with arguments. */
    @FunctionalInterface
    interface Method {
        /**
         * Calls the method.
         *
         * @throws TemplateException if the arguments are invalid
         */
        Object call(List<Object> arguments);
    }
}
