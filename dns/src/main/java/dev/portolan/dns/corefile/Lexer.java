package dev.portolan.dns.corefile;

import java.util.ArrayList;
import java.util.List;

/**
 * The Corefile tokenizer, compatible with CoreDNS. A quote is special only at the start of a token, and the only escape is {@code \"}. {@code #} starts a comment anywhere, but a comment inside a token ends at the next whitespace.
 */
final class Lexer {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final String file;
    private final String text;
    private final List<Token> tokens = new ArrayList<>();
    private int position;
    private int line = 1;

    private Lexer(String file, String text) {
        this.file = file;
        this.text = text;
    }

    static List<Token> lex(String file, String text) {
        var lexer = new Lexer(file, text);
        if (!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK) {
            lexer.position = 1;
        }
        while (lexer.skipToWord()) {
            lexer.word();
        }
        return lexer.tokens;
    }

    /**
 * Advances to the start of the next token. Returns false at the end of the text.
 */
    private boolean skipToWord() {
        boolean comment = false;
        for (; position < text.length(); position++) {
            char c = text.charAt(position);
            if (c == '\n') {
                line++;
                comment = false;
            } else if (c == '#') {
                comment = true;
            } else if (!comment && !isSpace(c)) {
                return true;
            }
        }
        return false;
    }

    private void word() {
        if (text.charAt(position) == '"') {
            position++;
            quotedWord();
        } else {
            plainWord();
        }
    }

    private void plainWord() {
        var word = new StringBuilder();
        int start = line;
        boolean comment = false;
        for (; position < text.length(); position++) {
            char c = text.charAt(position);
            if (isSpace(c) && c != '\r') {
                break;
            }
            comment |= c == '#';
            if (!comment && c != '\r') {
                word.append(c);
            }
        }
        tokens.add(new Token(file, start, word.toString()));
    }

    /**
 * Reads a quoted token. An unclosed quote extends to the end of the text.
 */
    private void quotedWord() {
        var word = new StringBuilder();
        int start = line;
        while (position < text.length()) {
            char c = text.charAt(position++);
            if (c == '"') {
                tokens.add(new Token(file, start, word.toString()));
                return;
            }
            if (c == '\\' && position < text.length()) {
                char escaped = text.charAt(position++);
                if (escaped != '"') {
                    word.append('\\');
                }
                c = escaped;
            }
            if (c == '\n') {
                line++;
            }
            word.append(c);
        }
        if (!word.isEmpty()) {
            tokens.add(new Token(file, start, word.toString()));
        }
    }

    /**
 * Returns true for Unicode whitespace.
 */
    private static boolean isSpace(char c) {
        return (c >= '\t' && c <= '\r') || c == '\u0085' || Character.isSpaceChar(c);
    }
}
