package dev.portolan.dns.corefile;

/**
 * A Corefile token and its source position.
 * @param file the file name for error messages
 * @param line the 1-based line on which the token starts
 */
public record Token(String file, int line, String text) {
    Token withText(String newText) {
        return newText.equals(text) ? this : new Token(file, line, newText);
    }

    /**
 * Returns true if this token starts after the last line of {@code previous}, or in another file.
 */
    boolean startsLineAfter(Token previous) {
        return !previous.file.equals(file) || previous.lastLine() < line;
    }

    /**
 * Returns true if this token starts on the last line of {@code previous}.
 */
    boolean continuesLineOf(Token previous) {
        return previous.file.equals(file) && previous.lastLine() == line;
    }

    private int lastLine() {
        return line + (int) text.chars().filter(c -> c == '\n').count();
    }
}
