package dev.portolan.dns.expression;

import java.util.ArrayList;
import java.util.List;

/** Splits an expr-lang expression into tokens. */
final class ExpressionLexer {
    private static final List<String> SYMBOLS =
            List.of(
                    "==", "!=", "<=", ">=", "&&", "||", "??", "?.", "..", "**", "<", ">", "+", "-",
                    "*", "/", "%", "^", "!", "?", ":", ",", ".", "(", ")", "[", "]", "{", "}", "|",
                    "#");

    private final String text;
    private final List<ExpressionToken> tokens = new ArrayList<>();
    private int position;

    private ExpressionLexer(String text) {
        this.text = text;
    }

    /** Returns the tokens of the text, followed by an {@code END} token. */
    static List<ExpressionToken> tokenize(String text) {
        return new ExpressionLexer(text).tokenize();
    }

    private List<ExpressionToken> tokenize() {
        while (position < text.length()) {
            char c = text.charAt(position);
            if (Character.isWhitespace(c)) {
                position++;
            } else if (isDigit(c)
                    || (c == '.' && position + 1 < text.length() && isDigit(peek()))) {
                scanNumber();
            } else if (c == '"' || c == '\'') {
                scanString(c);
            } else if (c == '`') {
                scanRawString();
            } else if (Character.isLetter(c) || c == '_' || c == '$') {
                scanName();
            } else {
                scanSymbol();
            }
        }
        tokens.add(new ExpressionToken(ExpressionToken.Type.END, "", "", text.length()));
        return tokens;
    }

    private char peek() {
        return text.charAt(position + 1);
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private void scanName() {
        int start = position;
        while (position < text.length()
                && (Character.isLetterOrDigit(text.charAt(position))
                        || "_$".indexOf(text.charAt(position)) >= 0)) {
            position++;
        }
        String name = text.substring(start, position);
        tokens.add(new ExpressionToken(ExpressionToken.Type.NAME, name, name, start));
    }

    private void scanSymbol() {
        for (String symbol : SYMBOLS) {
            if (text.startsWith(symbol, position)) {
                tokens.add(
                        new ExpressionToken(ExpressionToken.Type.SYMBOL, symbol, symbol, position));
                position += symbol.length();
                return;
            }
        }
        throw new ExpressionException(
                "unexpected character '" + text.charAt(position) + "'", text, position);
    }

    /**
     * Scans a literal such as {@code 10}, {@code 1_000}, {@code 0x1f}, {@code 0b11}, {@code 0o17}
     * or {@code 1.5e3}.
     */
    private void scanNumber() {
        int start = position;
        while (position < text.length() && isPartOfNumber(start)) {
            position++;
        }
        String digits = text.substring(start, position);
        try {
            tokens.add(
                    new ExpressionToken(
                            ExpressionToken.Type.NUMBER, digits, parseNumber(digits), start));
        } catch (NumberFormatException e) {
            throw new ExpressionException("'" + digits + "' is not a number", text, start);
        }
    }

    /**
     * Returns true if the current character continues the number. Two dots are the range operator,
     * and a sign counts only in an exponent.
     */
    private boolean isPartOfNumber(int start) {
        char c = text.charAt(position);
        if (c == '.') {
            return !text.startsWith("..", position);
        }
        if (c == '+' || c == '-') {
            return position > start
                    && "eE".indexOf(text.charAt(position - 1)) >= 0
                    && !text.startsWith("0x", start);
        }
        return Character.isLetterOrDigit(c) || c == '_';
    }

    private static Object parseNumber(String literal) {
        String digits = literal.replace("_", "");
        if (digits.startsWith("0x") || digits.startsWith("0X")) {
            return Long.parseLong(digits.substring(2), 16);
        }
        if (digits.startsWith("0b") || digits.startsWith("0B")) {
            return Long.parseLong(digits.substring(2), 2);
        }
        if (digits.startsWith("0o") || digits.startsWith("0O")) {
            return Long.parseLong(digits.substring(2), 8);
        }
        for (int i = 0; i < digits.length(); i++) {
            if (".eE".indexOf(digits.charAt(i)) >= 0) {
                return Double.parseDouble(digits);
            }
        }
        return Long.parseLong(digits);
    }

    private void scanRawString() {
        int end = text.indexOf('`', position + 1);
        if (end < 0) {
            throw new ExpressionException("unterminated string", text, position);
        }
        String value = text.substring(position + 1, end);
        tokens.add(new ExpressionToken(ExpressionToken.Type.STRING, value, value, position));
        position = end + 1;
    }

    private void scanString(char quote) {
        int start = position++;
        var value = new StringBuilder();
        while (position < text.length() && text.charAt(position) != quote) {
            char c = text.charAt(position++);
            value.append(c == '\\' ? scanEscape() : String.valueOf(c));
        }
        if (position >= text.length()) {
            throw new ExpressionException("unterminated string", text, start);
        }
        position++;
        tokens.add(
                new ExpressionToken(
                        ExpressionToken.Type.STRING, value.toString(), value.toString(), start));
    }

    private String scanEscape() {
        char c = position < text.length() ? text.charAt(position++) : ' ';
        return switch (c) {
            case 'n' -> "\n";
            case 't' -> "\t";
            case 'r' -> "\r";
            case 'a' -> "\u0007";
            case 'b' -> "\b";
            case 'f' -> "\f";
            case 'v' -> "\u000b";
            case '\\', '\'', '"', '`' -> String.valueOf(c);
            case 'x' -> scanCodePoint(2);
            case 'u' -> scanCodePoint(4);
            case 'U' -> scanCodePoint(8);
            default ->
                    throw new ExpressionException(
                            "unknown escape '\\" + c + "' in a string", text, position - 1);
        };
    }

    private String scanCodePoint(int digits) {
        int start = position;
        position = Math.min(text.length(), position + digits);
        try {
            return Character.toString(Integer.parseInt(text.substring(start, position), 16));
        } catch (IllegalArgumentException e) {
            throw new ExpressionException(
                    "expected " + digits + " hexadecimal digits", text, start);
        }
    }
}
