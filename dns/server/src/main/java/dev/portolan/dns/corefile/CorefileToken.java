package dev.portolan.dns.corefile;

/**
 * A Corefile token and its source position.
 *
 * @param file the file name for error messages
 * @param line the 1-based line on which the token starts
 */
public record CorefileToken(String file, int line, String text) {
    /** Returns an exception that points to this token's file and line. */
    public CorefileException error(String message) {
        return new CorefileException(CorefileProblem.at(this, message));
    }

    CorefileToken withText(String newText) {
        return newText.equals(text) ? this : new CorefileToken(file, line, newText);
    }

    /**
     * Returns true if this token starts after the last line of {@code previous}, or in another
     * file.
     */
    boolean startsLineAfter(CorefileToken previous) {
        return !previous.file.equals(file) || previous.lastLine() < line;
    }

    /** Returns true if this token starts on the last line of {@code previous}. */
    boolean continuesLineOf(CorefileToken previous) {
        return previous.file.equals(file) && previous.lastLine() == line;
    }

    private int lastLine() {
        return line + (int) text.chars().filter(c -> c == '\n').count();
    }
}
