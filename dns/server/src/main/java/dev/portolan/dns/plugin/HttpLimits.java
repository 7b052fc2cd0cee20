package dev.portolan.dns.plugin;

import dev.portolan.dns.corefile.Directive;

import java.util.HashSet;
import java.util.Set;

/**
 * The concurrency limits of an HTTPS or gRPC listener.
 *
 * @param maxConnections the maximum number of connections; 0 for no limit
 * @param maxStreams the maximum number of concurrent streams per HTTP/2 connection; 0 for no limit
 */
public record HttpLimits(int maxConnections, int maxStreams) {
    public static final String MAX_CONNECTIONS = "max_connections";
    public static final String MAX_STREAMS = "max_streams";

    /**
     * Returns a copy with the limits that a directive sets.
     *
     * @param properties the property names that the directive allows
     */
    public HttpLimits withOverrides(SetupInput input, Set<String> properties) {
        HttpLimits limits = this;
        Set<String> seen = new HashSet<>();
        for (Directive directive : input.directives()) {
            directive.requireNoArgs();
            for (Directive line : directive.block()) {
                if (!properties.contains(line.keyword())) {
                    throw line.unknownProperty();
                }
                int number = parseLimit(line);
                if (!seen.add(line.keyword())) {
                    throw line.error(line.keyword() + " already defined for this server block");
                }
                limits =
                        line.keyword().equals(MAX_STREAMS)
                                ? new HttpLimits(limits.maxConnections(), number)
                                : new HttpLimits(number, limits.maxStreams());
            }
        }
        return limits;
    }

    private static int parseLimit(Directive line) {
        String problem = "invalid " + line.keyword() + " value '" + line.singleArg() + "'";
        int number = DirectiveArguments.parse(line.singleToken(), Integer::parseInt, problem);
        if (number < 0) {
            throw line.error(line.keyword() + " must be a non-negative integer: " + number);
        }
        return number;
    }
}
