package dev.portolan.dns.corefile;

/**
 * An error at a line of a Corefile. Prints in CoreDNS's format: {@code Corefile:3 - Error during parsing: …}.
 */
public record Problem(String file, int line, String message) {
    /**
 * Creates a parse error at the position of a token.
 */
    public static Problem at(Token token, String message) {
        return new Problem(token.file(), token.line(), "Error during parsing: " + message);
    }

    @Override
    public String toString() {
        return file + ":" + line + " - " + message;
    }
}
