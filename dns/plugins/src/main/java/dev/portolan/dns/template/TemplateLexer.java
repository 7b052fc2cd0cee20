package dev.portolan.dns.template;

import dev.portolan.dns.expression.Nil;

import java.util.ArrayList;
import java.util.List;

/** Splits a Go template into literal text and actions, and each action into tokens. */
final class TemplateLexer {
    private static final String OPEN = "{{";
    private static final String CLOSE = "}}";

    private final String text;
    private final List<TemplateSegment> segments = new ArrayList<>();
    private int position;

    private TemplateLexer(String text) {
        this.text = text;
    }

    static List<TemplateSegment> tokenize(String text) {
        return new TemplateLexer(text).tokenize();
    }

    private List<TemplateSegment> tokenize() {
        boolean trimStart = false;
        while (position < text.length()) {
            int open = text.indexOf(OPEN, position);
            int end = open < 0 ? text.length() : open;
            boolean trimEnd = open >= 0 && text.startsWith("-", open + 2) && isSpace(open + 3);
            addText(text.substring(position, end), trimStart, trimEnd);
            if (open < 0) {
                break;
            }
            position = open + 2 + (trimEnd ? 1 : 0);
            trimStart = scanAction(open);
        }
        return segments;
    }

    private void addText(String literal, boolean trimStart, boolean trimEnd) {
        String start = trimStart ? literal.stripLeading() : literal;
        String trimmed = trimEnd ? start.stripTrailing() : start;
        if (!trimmed.isEmpty()) {
            segments.add(new TemplateSegment.Text(trimmed));
        }
    }

    /**
     * Scans an action. Returns true if it ends with a trim marker, which removes the white space
     * that follows.
     */
    private boolean scanAction(int open) {
        List<TemplateToken> tokens = new ArrayList<>();
        boolean isComment = skipComment(open);
        while (true) {
            int before = position;
            while (isSpace(position)) {
                position++;
            }
            boolean trims = position > before && text.startsWith("-" + CLOSE, position);
            if (trims || text.startsWith(CLOSE, position)) {
                position += trims ? 3 : 2;
                if (!isComment) {
                    segments.add(new TemplateSegment.Action(List.copyOf(tokens), open));
                }
                return trims;
            }
            if (position >= text.length() || isComment) {
                throw new TemplateException("unclosed action", text, open);
            }
            tokens.add(scanToken(position == before && !tokens.isEmpty()));
        }
    }

    private boolean skipComment(int open) {
        int start = position;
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
        position = end + 2;
        return true;
    }

    private TemplateToken scanToken(boolean adjacent) {
        int start = position;
        char c = text.charAt(position);
        if (c == '.' && position + 1 < text.length() && isLetter(position + 1)) {
            position++;
            return new TemplateToken(TemplateToken.Type.FIELD, scanName(), "", adjacent, start);
        }
        if (c == '$') {
            position++;
            return new TemplateToken(TemplateToken.Type.VARIABLE, scanName(), "", adjacent, start);
        }
        if (isLetter(position)) {
            return identifierOrLiteral(scanName(), adjacent, start);
        }
        if (isDigit(position) || ("+-.".indexOf(c) >= 0 && isDigit(position + 1))) {
            return new TemplateToken(TemplateToken.Type.LITERAL, "", scanNumber(), adjacent, start);
        }
        if (c == '"' || c == '`' || c == '\'') {
            return new TemplateToken(
                    TemplateToken.Type.LITERAL, "", scanQuoted(c), adjacent, start);
        }
        if (c == '.') {
            position++;
            return new TemplateToken(TemplateToken.Type.DOT, ".", "", adjacent, start);
        }
        for (String symbol : List.of(":=", "=", "|", "(", ")", ",")) {
            if (text.startsWith(symbol, position)) {
                position += symbol.length();
                return new TemplateToken(TemplateToken.Type.SYMBOL, symbol, "", adjacent, start);
            }
        }
        throw new TemplateException("unexpected '" + c + "'", text, position);
    }

    private static TemplateToken identifierOrLiteral(String name, boolean adjacent, int start) {
        return switch (name) {
            case "true" ->
                    new TemplateToken(TemplateToken.Type.LITERAL, name, true, adjacent, start);
            case "false" ->
                    new TemplateToken(TemplateToken.Type.LITERAL, name, false, adjacent, start);
            case "nil" ->
                    new TemplateToken(TemplateToken.Type.LITERAL, name, Nil.NIL, adjacent, start);
            default -> new TemplateToken(TemplateToken.Type.NAME, name, "", adjacent, start);
        };
    }

    private String scanName() {
        int start = position;
        while (isLetter(position) || isDigit(position)) {
            position++;
        }
        return text.substring(start, position);
    }

    private Object scanNumber() {
        int start = position++;
        while (position < text.length()
                && (isLetter(position) || isDigit(position) || text.charAt(position) == '.')) {
            position++;
        }
        String digits = text.substring(start, position).replace("_", "");
        try {
            return digits.startsWith("0x") || digits.matches("[+-]?[0-9]+")
                    ? (Object) Long.decode(digits)
                    : (Object) Double.valueOf(digits);
        } catch (NumberFormatException e) {
            throw new TemplateException("'" + digits + "' is not a number", text, start);
        }
    }

    /** Scans a string literal, or a character literal, whose value is its code point. */
    private Object scanQuoted(char quote) {
        int start = position++;
        var value = new StringBuilder();
        while (position < text.length() && text.charAt(position) != quote) {
            char c = text.charAt(position++);
            value.append(c == '\\' && quote != '`' ? scanEscape() : c);
        }
        if (position >= text.length()) {
            throw new TemplateException("unterminated string", text, start);
        }
        position++;
        if (quote != '\'') {
            return value.toString();
        }
        if (value.codePointCount(0, value.length()) != 1) {
            throw new TemplateException(
                    "a character literal must contain exactly one character", text, start);
        }
        return (long) value.codePointAt(0);
    }

    private char scanEscape() {
        char c = position < text.length() ? text.charAt(position++) : ' ';
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '\\', '"', '\'' -> c;
            default ->
                    throw new TemplateException(
                            "unknown escape '\\" + c + "' in a string", text, position - 1);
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
