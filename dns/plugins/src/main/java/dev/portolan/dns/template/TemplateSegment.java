package dev.portolan.dns.template;

import java.util.List;

/** A segment of a Go template as the lexer produces it: literal text or a tokenized action. */
sealed interface TemplateSegment {
    /** Text that is copied to the output. */
    record Text(String text) implements TemplateSegment {}

    /**
     * The tokens between double braces.
     *
     * @param position the zero-based offset of the opening braces
     */
    record Action(List<TemplateToken> tokens, int position) implements TemplateSegment {
        /** Returns the first token if it is an identifier, and otherwise an empty string. */
        String keyword() {
            return !tokens.isEmpty() && tokens.getFirst().type() == TemplateToken.Type.NAME
                    ? tokens.getFirst().text()
                    : "";
        }
    }
}
