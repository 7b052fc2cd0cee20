package dev.portolan.dns.plugin;

import dev.portolan.dns.corefile.Directive;

import java.util.HashSet;
import java.util.Set;

/**
 * The concurrency limits of an HTTPS or gRPC listener.
 * @param connections the maximum number of connections; 0 for no limit
 * @param streams the maximum number of concurrent streams per HTTP/2 connection; 0 for no limit
 */
public record HttpLimits(int connections, int streams) {
    public static final String MAX_CONNECTIONS = "max_connections";
    public static final String MAX_STREAMS = "max_streams";

    /**
 * Returns a copy with the limits that a directive sets.
 * @param properties the property names that the directive allows
 */
    public HttpLimits with(SetupInput input, Set<String> properties) {
        HttpLimits limits = this;
        Set<String> given = new HashSet<>();
        for (Directive directive : input.directives()) {
            if (!directive.args().isEmpty()) {
                throw directive.wrongArguments();
            }
            for (Directive line : directive.block()) {
                if (!properties.contains(line.word())) {
                    throw directive.unknown(line);
                }
                int number = number(line);
                if (!given.add(line.word())) {
                    throw line.problem(line.word() + " already defined for this server block");
                }
                limits =
                        line.word().equals(MAX_STREAMS)
                                ? new HttpLimits(limits.connections(), number)
                                : new HttpLimits(number, limits.streams());
            }
        }
        return limits;
    }

    private static int number(Directive line) {
        String text = line.onlyWord();
        int number;
        try {
            number = Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw line.problem("invalid " + line.word() + " value '" + text + "'");
        }
        if (number < 0) {
            throw line.problem(line.word() + " must be a non-negative integer: " + number);
        }
        return number;
    }
}
