package dev.portolan.daemon.docs;

import java.util.Locale;

/** A builder of one page of GitHub-flavoured Markdown. */
final class MarkdownPage {
    private final StringBuilder text = new StringBuilder();
    private String pendingHeader = "";

    /** Returns a link to a heading of the same page. */
    static String link(String heading) {
        return "[%s](#%s)"
                .formatted(
                        heading,
                        heading.toLowerCase(Locale.ROOT).replace(' ', '-').replace(".", ""));
    }

    static String code(Object text) {
        return "`" + text + "`";
    }

    /** Adds a heading, paragraph or code block, unless it is blank. */
    MarkdownPage block(String block) {
        if (!block.isBlank()) {
            text.append('\n').append(block.strip()).append('\n');
        }
        return this;
    }

    /** Starts a table, which is left out if no row follows. */
    void table(String... columns) {
        pendingHeader =
                "\n| "
                        + String.join(" | ", columns)
                        + " |\n"
                        + "|---".repeat(columns.length)
                        + "|\n";
    }

    void row(String... cells) {
        text.append(pendingHeader);
        pendingHeader = "";
        for (String cell : cells) {
            text.append("| ")
                    .append(cell.strip().replaceAll("\\s+", " ").replace("|", "\\|"))
                    .append(' ');
        }
        text.append("|\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
