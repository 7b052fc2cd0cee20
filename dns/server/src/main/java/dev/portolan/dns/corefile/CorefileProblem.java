package dev.portolan.dns.corefile;

/**
 * An error at a line of a Corefile. Prints in CoreDNS's format: {@code Corefile:3 - Error during
 * parsing: …}.
 */
public record CorefileProblem(String file, int line, String message, boolean isParseError) {
    public CorefileProblem(String file, int line, String message) {
        this(file, line, message, false);
    }

    /** Creates a parse error at the position of a token. */
    public static CorefileProblem at(CorefileToken token, String message) {
        return new CorefileProblem(token.file(), token.line(), message, /* isParseError= */ true);
    }

    @Override
    public String toString() {
        return file + ":" + line + " - " + (isParseError ? "Error during parsing: " : "") + message;
    }
}
