package dev.portolan.dns.template;

/** Thrown when a Go template fails to parse, or fails to execute for a query. */
public final class TemplateException extends RuntimeException {
    /**
     * Creates an execution error. The Java stack trace is omitted because it says nothing about the
     * template.
     */
    public TemplateException(String message) {
        super(message, null, false, false);
    }

    /**
     * Creates a parse error.
     *
     * @param position the zero-based offset in the source text
     */
    TemplateException(String message, String text, int position) {
        super(message + " at character " + (position + 1) + " of: " + text);
    }
}
