package dev.portolan.dns.template;

import dev.portolan.dns.expression.Nil;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a Go template into literal text and actions, and each action into tokens.
 */
final class Lexer {
    private static final String OPEN = "{{";
    private static final String CLOSE = "}}";

    private final String text;
    private final List<Piece> pieces = new ArrayList<>();
    private int at;

    private Lexer(String text) {
        this.text = text;
    }

    static List<Piece> read(String text) {
        return new Lexer(text).read();
    }

    private List<Piece> read() {
        boolean trimStart = false;
        while (at < text.length()) {
            int open = text.indexOf(OPEN, at);
            int end = open < 0 ? text.length() : open;
            boolean trimEnd = open >= 0 && text.startsWith("-", open + 2) && isSpace(open + 3);
            text(text.substring(at, end), trimStart, trimEnd);
            if (open < 0) {
                break;
            }
            at = open + 2 + (trimEnd ? 1 : 0);
            trimStart = action(open);
        }
        return pieces;
    }

    private void text(String copied, boolean trimStart, boolean trimEnd) {
        String start = trimStart ? copied.stripLeading() : copied;
        String trimmed = trimEnd ? start.stripTrailing() : start;
        if (!trimmed.isEmpty()) {
            pieces.add(new Piece.Text(trimmed));
        }
    }

    /**
 * Scans an action. Returns true if it ends with a trim marker, which removes the white space that follows.
 */
    private boolean action(int open) {
        List<Word> words = new ArrayList<>();
        boolean comment = comment(open);
        while (true) {
            int before = at;
            while (isSpace(at)) {
                at++;
            }
            boolean trims = at > before && text.startsWith("-" + CLOSE, at);
            if (trims || text.startsWith(CLOSE, at)) {
                at += trims ? 3 : 2;
                if (!comment) {
                    pieces.add(new Piece.Action(List.copyOf(words), open));
                }
                return trims;
            }
            if (at >= text.length() || comment) {
                throw new TemplateException("unclosed action", text, open);
            }
            words.add(word(at == before && !words.isEmpty()));
        }
    }

    private boolean comment(int open) {
        int start = at;
        while (isSpace(start)) {
            start++;
        }
        if (!text.startsWith("/*", start)) {
            return false;
        }
        int end = text.indexOf("*/", start + 2);
        if (end < 0) {
            throw new TemplateException("unclosed comment", text, open);
        }
        at = end + 2;
        return true;
    }

    private Word word(boolean joined) {
        int start = at;
        char c = text.charAt(at);
        if (c == '.' && at + 1 < text.length() && isLetter(at + 1)) {
            at++;
            return new Word(Word.Type.FIELD, name(), "", joined, start);
        }
        if (c == '$') {
            at++;
            return new Word(Word.Type.VARIABLE, name(), "", joined, start);
        }
        if (isLetter(at)) {
            return named(name(), joined, start);
        }
        if (isDigit(at) || ("+-.".indexOf(c) >= 0 && isDigit(at + 1))) {
            return new Word(Word.Type.LITERAL, "", number(), joined, start);
        }
        if (c == '"' || c == '`' || c == '\'') {
            return new Word(Word.Type.LITERAL, "", quoted(c), joined, start);
        }
        if (c == '.') {
            at++;
            return new Word(Word.Type.DOT, ".", "", joined, start);
        }
        for (String sign : List.of(":=", "=", "|", "(", ")", ",")) {
            if (text.startsWith(sign, at)) {
                at += sign.length();
                return new Word(Word.Type.SIGN, sign, "", joined, start);
            }
        }
        throw new TemplateException("unexpected '" + c + "'", text, at);
    }

    private static Word named(String name, boolean joined, int start) {
        return switch (name) {
            case "true" -> new Word(Word.Type.LITERAL, name, true, joined, start);
            case "false" -> new Word(Word.Type.LITERAL, name, false, joined, start);
            case "nil" -> new Word(Word.Type.LITERAL, name, Nil.NIL, joined, start);
            default -> new Word(Word.Type.NAME, name, "", joined, start);
        };
    }

    private String name() {
        int start = at;
        while (isLetter(at) || isDigit(at)) {
            at++;
        }
        return text.substring(start, at);
    }

    private Object number() {
        int start = at++;
        while (at < text.length() && (isLetter(at) || isDigit(at) || text.charAt(at) == '.')) {
            at++;
        }
        String digits = text.substring(start, at).replace("_", "");
        try {
            return digits.startsWith("0x") || digits.matches("[+-]?[0-9]+")
                    ? (Object) Long.decode(digits)
                    : (Object) Double.valueOf(digits);
        } catch (NumberFormatException e) {
            throw new TemplateException("'" + digits + "' is not a number", text, start);
        }
    }

    /**
 * Scans a string literal, or a character literal, whose value is its code point.
 */
    private Object quoted(char quote) {
        int start = at++;
        var value = new StringBuilder();
        while (at < text.length() && text.charAt(at) != quote) {
            char c = text.charAt(at++);
            value.append(c == '\\' && quote != '`' ? escaped() : c);
        }
        if (at >= text.length()) {
            throw new TemplateException("unterminated string", text, start);
        }
        at++;
        if (quote != '\'') {
            return value.toString();
        }
        if (value.codePointCount(0, value.length()) != 1) {
            throw new TemplateException("a character literal must contain exactly one character", text, start);
        }
        return (long) value.codePointAt(0);
    }

    private char escaped() {
        char c = at < text.length() ? text.charAt(at++) : ' ';
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '\\', '"', '\'' -> c;
            default ->
                    throw new TemplateException(
                            "unknown escape '\\" + c + "' in a string", text, at - 1);
        };
    }

    private boolean isSpace(int index) {
        return index < text.length() && Character.isWhitespace(text.charAt(index));
    }

    private boolean isDigit(int index) {
        return index < text.length() && text.charAt(index) >= '0' && text.charAt(index) <= '9';
    }

    private boolean isLetter(int index) {
        return index < text.length()
                && (Character.isLetter(text.charAt(index)) || text.charAt(index) == '_');
    }
}
