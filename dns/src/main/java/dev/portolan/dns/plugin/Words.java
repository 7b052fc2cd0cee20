package dev.portolan.dns.plugin;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Problem;
import dev.portolan.dns.corefile.Token;

import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Parsers for common types of directive arguments. Each throws a {@link CorefileException} with the file and line of an invalid token.
 */
public final class Words {
    private static final int LONGEST_PATTERN = 10_000;

    /**
 * The character that decoders substitute for invalid UTF-8.
 */
    private static final char UNREADABLE = '\ufffd';

    private Words() {}

    public static Duration duration(Token word) {
        try {
            return GoDuration.parse(word.text());
        } catch (IllegalArgumentException e) {
            throw problem(word, String.valueOf(e.getMessage()));
        }
    }

    /**
 * Parses an argument of {@code line} as a duration greater than zero.
 */
    public static Duration positive(Directive line, Token word) {
        Duration duration = duration(word);
        if (!duration.isPositive()) {
            throw line.problem(line.word() + " must be positive: " + word.text());
        }
        return duration;
    }

    /**
 * Parses an integer from {@code min} to {@code max}, inclusive.
 */
    public static int number(Token word, int min, int max) {
        try {
            int number = Integer.parseInt(word.text());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw problem(word, "\"" + word.text() + "\" is not a whole number");
        }
        throw problem(word, word.text() + " must be between " + min + " and " + max);
    }

    /**
 * Parses a network such as {@code 10.0.0.0/8}. An address without a prefix length is a single host.
 */
    public static Cidr network(Token word) {
        String text = word.text();
        int slash = text.indexOf('/');
        if (IpLiteral.parse(slash < 0 ? text : text.substring(0, slash)).isPresent()) {
            try {
                return Cidr.parse(text);
            } catch (IllegalArgumentException e) {
                throw problem(word, "illegal CIDR notation \"" + text + "\"");
            }
        }
        throw problem(word, "illegal CIDR notation \"" + text + "\"");
    }

    /**
 * Parses a listen address, such as {@code :8080} (all interfaces), {@code localhost:9153} or {@code 127.0.0.1:0}.
 */
    public static InetSocketAddress listen(Token word) {
        String text = word.text();
        int colon = text.lastIndexOf(':');
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            if (colon >= 0 && port >= 0 && port <= 65_535) {
                String host = text.substring(0, colon).replace("[", "").replace("]", "");
                return host.isEmpty()
                        ? new InetSocketAddress(port)
                        : new InetSocketAddress(host, port);
            }
        } catch (NumberFormatException e) {
            throw problem(
                    word,
                    "\""
                            + text
                            + "\" is not an address to listen on such as :8080 or 127.0.0.1:8080");
        }
        throw problem(
                word,
                "\"" + text + "\" is not an address to listen on such as :8080 or 127.0.0.1:8080");
    }

    /**
 * Compiles an RE2 regular expression, which matches in linear time.
 */
    public static Pattern pattern(Token word) {
        String text = word.text();
        if (text.length() > LONGEST_PATTERN) {
            throw problem(
                    word, "the regular expression is longer than " + LONGEST_PATTERN + " characters");
        }
        if (text.indexOf(UNREADABLE) >= 0) {
            throw problem(word, "\"" + text + "\" is not valid UTF-8");
        }
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw problem(word, "\"" + text + "\" is not a regular expression: " + e.getMessage());
        }
    }

    public static CorefileException problem(Token word, String message) {
        return new CorefileException(Problem.at(word, message));
    }
}
