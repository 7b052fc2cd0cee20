package dev.portolan.dns.template;

import java.util.List;

/**
 * A segment of a Go template as the lexer produces it: literal text or a tokenized action.
 */
sealed interface Piece {
    /**
 * Text that is copied to the output.
 */
    record Text(String text) implements Piece {}

    /**
 * The tokens between double braces.
 * @param at the zero-based offset of the opening braces
 */
    record Action(List<Word> words, int at) implements Piece {
        /**
 * Returns the first token if it is an identifier, and otherwise an empty string.
 */
        String keyword() {
            return !words.isEmpty() && words.getFirst().type() == Word.Type.NAME
                    ? words.getFirst().text()
                    : "";
        }
    }
}
