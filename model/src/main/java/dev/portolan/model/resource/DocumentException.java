package dev.portolan.model.resource;

/**
 * A JSON document is malformed or does not match the expected type. The message names the field and
 * the problem.
 */
public final class DocumentException extends RuntimeException {
    private final String field;
    private final String problem;

    public DocumentException(String field, String message) {
        super(field.isEmpty() ? message : field + ": " + message);
        this.field = field;
        this.problem = message;
    }

    /**
     * Returns the field's path, such as {@code spec.replicas.mode}; empty if the problem concerns
     * the whole document.
     */
    public String field() {
        return field;
    }

    /** Returns the message without the field's path. */
    public String problem() {
        return problem;
    }

    /** Returns the exception with {@code parent} prepended to the field's path. */
    DocumentException withPathPrefix(String parent) {
        if (parent.isEmpty()) {
            return this;
        }
        DocumentException prefixed =
                new DocumentException(field.isEmpty() ? parent : parent + "." + field, problem);
        prefixed.initCause(this);
        return prefixed;
    }
}
