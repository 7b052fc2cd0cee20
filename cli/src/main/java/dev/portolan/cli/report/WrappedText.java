package dev.portolan.cli.report;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Word wrapping with a hanging indent. */
final class WrappedText {
    /** The maximum number of characters in a line. */
    static final int WIDTH = 120;

    private static final Pattern COMMAND =
            Pattern.compile(" (echo '[^']*' \\| kubectl [^;]*)(; )?");

    private WrappedText() {}

    /**
     * Returns the label and the text as complete lines. A word that is longer than a line is split.
     * A command that pipes a manifest to kubectl gets one line of any length, so that it can be
     * pasted.
     *
     * @param label the start of the first line, shorter than {@link #WIDTH}; later lines are
     *     indented by its length
     */
    static String of(String label, String text) {
        Matcher command = COMMAND.matcher(text);
        if (command.find()) {
            String indent = " ".repeat(label.length());
            return of(label, text.substring(0, command.start()))
                    + indent
                    + command.group(1)
                    + "\n"
                    + (command.end() < text.length()
                            ? of(indent, text.substring(command.end()))
                            : "");
        }
        int available = WIDTH - label.length();
        StringBuilder lines = new StringBuilder(label);
        String rest = text;
        while (rest.length() > available) {
            int space = rest.lastIndexOf(' ', available);
            int end = space > 0 ? space : available;
            lines.append(rest, 0, end).append('\n').repeat(' ', label.length());
            rest = rest.substring(end).stripLeading();
        }
        return lines.append(rest).append('\n').toString();
    }
}
