package dev.portolan.dns.expression;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits an expr-lang expression into tokens.
 */
final class Lexer {
    private static final List<String> SIGNS =
            List.of(
                    "==", "!=", "<=", ">=", "&&", "||", "??", "?.", "..", "**", "<", ">", "+", "-",
                    "*", "/", "%", "^", "!", "?", ":", ",", ".", "(", ")", "[", "]", "{", "}", "|",
                    "#");

    private final String text;
    private final List<Lexeme> words = new ArrayList<>();
    private int at;

    private Lexer(String text) {
        this.text = text;
    }

    /**
 * Returns the tokens of the text, followed by an {@code END} token.
 */
    static List<Lexeme> read(String text) {
        return new Lexer(text).read();
    }

    private List<Lexeme> read() {
        while (at < text.length()) {
            char c = text.charAt(at);
            if (Character.isWhitespace(c)) {
                at++;
            } else if (isDigit(c) || (c == '.' && at + 1 < text.length() && isDigit(after()))) {
                number();
            } else if (c == '"' || c == '\'') {
                string(c);
            } else if (c == '`') {
                rawString();
            } else if (Character.isLetter(c) || c == '_' || c == '$') {
                name();
            } else {
                sign();
            }
        }
        words.add(new Lexeme(Lexeme.Type.END, "", "", text.length()));
        return words;
    }

    private char after() {
        return text.charAt(at + 1);
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private void name() {
        int start = at;
        while (at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at))
                        || "_$".indexOf(text.charAt(at)) >= 0)) {
            at++;
        }
        String name = text.substring(start, at);
        words.add(new Lexeme(Lexeme.Type.NAME, name, name, start));
    }

    private void sign() {
        for (String sign : SIGNS) {
            if (text.startsWith(sign, at)) {
                words.add(new Lexeme(Lexeme.Type.SIGN, sign, sign, at));
                at += sign.length();
                return;
            }
        }
        throw new ExpressionException("unexpected character '" + text.charAt(at) + "'", text, at);
    }

    /**
 * Scans a literal such as {@code 10}, {@code 1_000}, {@code 0x1f}, {@code 0b11}, {@code 0o17} or {@code 1.5e3}.
 */
    private void number() {
        int start = at;
        while (at < text.length() && isPartOfNumber(start)) {
            at++;
        }
        String digits = text.substring(start, at);
        try {
            words.add(new Lexeme(Lexeme.Type.NUMBER, digits, valueOf(digits), start));
        } catch (NumberFormatException e) {
            throw new ExpressionException("'" + digits + "' is not a number", text, start);
        }
    }

    /**
 * Returns true if the current character continues the number. Two dots are the range operator, and a sign counts only in an exponent.
 */
    private boolean isPartOfNumber(int start) {
        char c = text.charAt(at);
        if (c == '.') {
            return !text.startsWith("..", at);
        }
        if (c == '+' || c == '-') {
            return at > start
                    && "eE".indexOf(text.charAt(at - 1)) >= 0
                    && !text.startsWith("0x", start);
        }
        return Character.isLetterOrDigit(c) || c == '_';
    }

    private static Object valueOf(String written) {
        String digits = written.replace("_", "");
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

    private void rawString() {
        int end = text.indexOf('`', at + 1);
        if (end < 0) {
            throw new ExpressionException("unterminated string", text, at);
        }
        String value = text.substring(at + 1, end);
        words.add(new Lexeme(Lexeme.Type.STRING, value, value, at));
        at = end + 1;
    }

    private void string(char quote) {
        int start = at++;
        var value = new StringBuilder();
        while (at < text.length() && text.charAt(at) != quote) {
            char c = text.charAt(at++);
            value.append(c == '\\' ? escaped() : String.valueOf(c));
        }
        if (at >= text.length()) {
            throw new ExpressionException("unterminated string", text, start);
        }
        at++;
        words.add(new Lexeme(Lexeme.Type.STRING, value.toString(), value.toString(), start));
    }

    private String escaped() {
        char c = at < text.length() ? text.charAt(at++) : ' ';
        return switch (c) {
            case 'n' -> "\n";
            case 't' -> "\t";
            case 'r' -> "\r";
            case 'a' -> "\u0007";
            case 'b' -> "\b";
            case 'f' -> "\f";
            case 'v' -> "\u000b";
            case '\\', '\'', '"', '`' -> String.valueOf(c);
            case 'x' -> code(2);
            case 'u' -> code(4);
            case 'U' -> code(8);
            default ->
                    throw new ExpressionException(
                            "unknown escape '\\" + c + "' in a string", text, at - 1);
        };
    }

    private String code(int digits) {
        int start = at;
        at = Math.min(text.length(), at + digits);
        try {
            return Character.toString(Integer.parseInt(text.substring(start, at), 16));
        } catch (IllegalArgumentException e) {
            throw new ExpressionException("expected " + digits + " hexadecimal digits", text, start);
        }
    }
}
