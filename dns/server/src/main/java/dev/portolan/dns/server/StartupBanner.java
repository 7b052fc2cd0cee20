package dev.portolan.dns.server;

import java.util.Collection;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** A formatter for the startup message, which has one line per zone, as in CoreDNS. */
final class StartupBanner {
    /**
     * A name with a trailing dot in the syntax of RFC 1035 §2.3.1. Labels may start with a digit
     * (RFC 1123).
     */
    private static final Pattern PREFERRED_NAME_SYNTAX =
            Pattern.compile("\\.|(?:[A-Za-z0-9](?:[A-Za-z0-9-]*[A-Za-z0-9])?\\.)+");

    private StartupBanner() {}

    /**
     * Returns the lines for one listener.
     *
     * @param address the address, with the port that is actually bound
     */
    static String of(ListenAddress address, Collection<String> zones) {
        StringBuilder text = new StringBuilder();
        String prefix =
                address.scheme() == ListenAddress.Scheme.DNS ? "" : address.scheme().prefix();
        for (String zone : new TreeSet<>(zones)) {
            if (!followsPreferredSyntax(zone)) {
                text.append(
                        "Warning: Domain \"%s\" does not follow RFC1035 preferred syntax\n"
                                .formatted(zone));
            }
            text.append(prefix).append(zone).append(':').append(address.port());
            text.append(address.host().isEmpty() ? "" : " on " + address.host()).append('\n');
        }
        return text.toString();
    }

    static boolean followsPreferredSyntax(String zone) {
        return PREFERRED_NAME_SYNTAX.matcher(zone).matches();
    }
}
