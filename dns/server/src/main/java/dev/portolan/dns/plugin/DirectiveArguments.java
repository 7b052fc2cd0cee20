package dev.portolan.dns.plugin;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.model.net.HostPort;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Function;

/**
 * Parsers for common types of directive arguments. Each throws a {@link CorefileException} with the
 * file and line of an invalid token.
 */
public final class DirectiveArguments {
    private static final int MAX_PATTERN_LENGTH = 10_000;

    /** The character that decoders substitute for invalid UTF-8. */
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    private DirectiveArguments() {}

    /** Applies a parser, and reports its {@link IllegalArgumentException} at the token. */
    public static <T> T parse(CorefileToken token, Function<String, T> parser) {
        try {
            return parser.apply(token.text());
        } catch (IllegalArgumentException e) {
            throw token.error(String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link #parse(CorefileToken, Function)}, but reports {@code problem} instead. */
    public static <T> T parse(CorefileToken token, Function<String, T> parser, String problem) {
        try {
            return parser.apply(token.text());
        } catch (IllegalArgumentException e) {
            throw token.error(problem);
        }
    }

    public static Duration duration(CorefileToken token) {
        return parse(token, GoDuration::parse);
    }

    /** Parses the only argument of a line as a duration. */
    public static Duration duration(Directive line) {
        return duration(line.singleToken());
    }

    /** Parses an argument of {@code line} as a duration greater than zero. */
    public static Duration positiveDuration(Directive line, CorefileToken token) {
        Duration duration = duration(token);
        if (!duration.isPositive()) {
            throw line.error(line.keyword() + " must be positive: " + token.text());
        }
        return duration;
    }

    /** Returns true for an option that is enabled by its presence, and rejects any argument. */
    public static boolean flag(Directive line) {
        line.requireNoArgs();
        return true;
    }

    /** Parses an integer from {@code min} to {@code max}, inclusive. */
    public static int integer(CorefileToken token, int min, int max) {
        int number =
                parse(token, Integer::parseInt, "\"" + token.text() + "\" is not a whole number");
        if (number < min || number > max) {
            throw token.error(token.text() + " must be between " + min + " and " + max);
        }
        return number;
    }

    /** Parses the only argument of a line as a whole number within inclusive bounds. */
    public static int integer(Directive line, int min, int max) {
        return integer(line.singleToken(), min, max);
    }

    /**
     * Parses a network such as {@code 10.0.0.0/8}. An address without a prefix length is a single
     * host.
     */
    public static Cidr network(CorefileToken token) {
        String text = token.text();
        int slash = text.indexOf('/');
        String problem = "illegal CIDR notation \"" + text + "\"";
        if (IpLiteral.parse(slash < 0 ? text : text.substring(0, slash)).isEmpty()) {
            throw token.error(problem);
        }
        return parse(token, Cidr::parse, problem);
    }

    /**
     * Parses a listen address, such as {@code :8080} (all interfaces), {@code localhost:9153} or
     * {@code 127.0.0.1:0}.
     */
    public static InetSocketAddress listenAddress(CorefileToken token) {
        String text = token.text();
        try {
            boolean allInterfaces = text.startsWith(":");
            HostPort address = HostPort.parse(allInterfaces ? "0.0.0.0" + text : text);
            return allInterfaces
                    ? new InetSocketAddress(address.port())
                    : new InetSocketAddress(address.host(), address.port());
        } catch (IllegalArgumentException e) {
            throw token.error(
                    "\""
                            + text
                            + "\" is not an address to listen on such as :8080 or 127.0.0.1:8080");
        }
    }

    /** Compiles an RE2 regular expression, which matches in linear time. */
    public static Pattern pattern(CorefileToken token) {
        String text = token.text();
        if (text.length() > MAX_PATTERN_LENGTH) {
            throw token.error(
                    "the regular expression is longer than " + MAX_PATTERN_LENGTH + " characters");
        }
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw token.error("\"" + text + "\" is not valid UTF-8");
        }
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw token.error("\"" + text + "\" is not a regular expression: " + e.getMessage());
        }
    }
}
