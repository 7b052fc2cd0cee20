package dev.portolan.dns.corefile;

import java.util.ArrayList;
import java.util.List;

/**
 * The Corefile tokenizer, compatible with CoreDNS. A quote is special only at the start of a token,
 * and the only escape is {@code \"}. {@code #} starts a comment anywhere, but a comment inside a
 * token ends at the next whitespace.
 */
final class CorefileLexer {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final String file;
    private final String text;
    private final List<CorefileToken> tokens = new ArrayList<>();
    private int position;
    private int line = 1;

    private CorefileLexer(String file, String text) {
        this.file = file;
        this.text = text;
    }

    static List<CorefileToken> lex(String file, String text) {
        var lexer = new CorefileLexer(file, text);
        if (!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK) {
            lexer.position = 1;
        }
        while (lexer.skipToToken()) {
            lexer.readToken();
        }
        return lexer.tokens;
    }

    /** Advances to the start of the next token. Returns false at the end of the text. */
    private boolean skipToToken() {
        boolean inComment = false;
        for (; position < text.length(); position++) {
            char c = text.charAt(position);
            if (c == '\n') {
                line++;
                inComment = false;
            } else if (c == '#') {
                inComment = true;
            } else if (!inComment && !isSpace(c)) {
                return true;
            }
        }
        return false;
    }

    private void readToken() {
        if (text.charAt(position) == '"') {
            position++;
            readQuoted();
        } else {
            readUnquoted();
        }
    }

    private void readUnquoted() {
        var word = new StringBuilder();
        int startLine = line;
        boolean inComment = false;
        for (; position < text.length(); position++) {
            char c = text.charAt(position);
            if (isSpace(c) && c != '\r') {
                break;
            }
            inComment |= c == '#';
            if (!inComment && c != '\r') {
                word.append(c);
            }
        }
        tokens.add(new CorefileToken(file, startLine, word.toString()));
    }

    /** Reads a quoted token. An unclosed quote extends to the end of the text. */
    private void readQuoted() {
        var word = new StringBuilder();
        int startLine = line;
        while (position < text.length()) {
            char c = text.charAt(position++);
            if (c == '"') {
                tokens.add(new CorefileToken(file, startLine, word.toString()));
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
            tokens.add(new CorefileToken(file, startLine, word.toString()));
        }
    }

    /** Returns true for Unicode whitespace. */
    private static boolean isSpace(char c) {
        return (c >= '\t' && c <= '\r') || c == '\u0085' || Character.isSpaceChar(c);
    }
}
