package dev.portolan.daemon.docs;

import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A code block or code span of a Markdown page.
 *
 * @param page the path from the repository's root
 * @param language a block's language, which may be empty, or {@link #SPAN}
 * @param isMarked whether a comment before the block gives a reason not to run it
 */
record PageCode(Path page, String language, String text, boolean isMarked) {
    static final String SPAN = "span";

    private static final Pattern MARKER = Pattern.compile("<!-- not run: \\S.* -->");

    /** Returns true for a block of shell commands, as which any without a language counts. */
    boolean isShell() {
        return language.matches("|sh|bash|shell|console");
    }

    /** Returns the commands. If they have prompts, the other lines are their output. */
    String commands() {
        return text.startsWith("$ ")
                ? text.replaceAll("(?m)^(?!\\$ ).*\n", "").replaceAll("(?m)^\\$ ", "")
                : text;
    }

    private static PageCode of(Path page, String language, String text, Node node) {
        return new PageCode(
                page,
                language,
                text,
                node.getPrevious() instanceof HtmlBlock comment
                        && MARKER.matcher(comment.getLiteral().strip()).matches());
    }

    static List<PageCode> ofAllPages() throws IOException {
        List<PageCode> found = new ArrayList<>();
        for (Path file : MarkdownLinksTest.pages(MarkdownLinksTest.ROOT)) {
            Path page = MarkdownLinksTest.ROOT.relativize(file);
            MarkdownLinksTest.parse(file)
                    .accept(
                            new AbstractVisitor() {
                                @Override
                                public void visit(FencedCodeBlock block) {
                                    // The pages of DNS plugins put Corefiles between tildes.
                                    String language =
                                            "~".equals(block.getFenceCharacter())
                                                    ? "corefile"
                                                    : block.getInfo();
                                    found.add(of(page, language, block.getLiteral(), block));
                                }

                                @Override
                                public void visit(IndentedCodeBlock block) {
                                    found.add(of(page, "", block.getLiteral(), block));
                                }

                                @Override
                                public void visit(Code span) {
                                    found.add(of(page, SPAN, span.getLiteral(), span));
                                }
                            });
        }
        return found;
    }
}
