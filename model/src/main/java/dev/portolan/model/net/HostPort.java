package dev.portolan.model.net;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address to listen on or connect to: {@code 10.0.0.1:8443}, {@code [::1]:8443}, {@code
 * node-1:8443}.
 *
 * @param host a name or an address without brackets
 * @param port 0 to 65535; 0 to listen on any free port
 */
public record HostPort(String host, int port) {
    private static final Pattern SYNTAX =
            Pattern.compile("(?:\\[([0-9a-fA-F:.]+(?:%[\\w.-]+)?)]|([^:/\\[\\]\\s]+)):(\\d{1,5})");

    public HostPort {
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("port must be from 0 to 65535, not " + port);
        }
    }

    /**
     * Parses {@code host:port}, with an IPv6 address in brackets.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static HostPort parse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + text
                            + "\" is not an address with a port: write 0.0.0.0:8443, [::1]:8443 or"
                            + " host:8443");
        }
        String host = matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
        return new HostPort(host, Integer.parseInt(matcher.group(3)));
    }

    /** Returns true if the text has the form {@code host:port}; the port's range is not checked. */
    public static boolean hasSyntax(String text) {
        return SYNTAX.matcher(text).matches();
    }

    /**
     * Returns a host as a URL and Vert.x's HTTP client need it: an IPv6 address in brackets (RFC
     * 3986 §3.2.2).
     */
    public static String urlHost(String host) {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    @Override
    public String toString() {
        return urlHost(host) + ":" + port;
    }
}
