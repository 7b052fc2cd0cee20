package dev.portolan.cli.report;

/** Word wrapping with a hanging indent. */
final class WrappedText {
    /** The maximum number of characters in a line. */
    static final int WIDTH = 120;

    private WrappedText() {}

    /**
     * Returns the label and the text as complete lines. A word that is longer than a line is split.
     *
     * @param label the start of the first line, shorter than {@link #WIDTH}; later lines are
     *     indented by its length
     */
    static String of(String label, String text) {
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
