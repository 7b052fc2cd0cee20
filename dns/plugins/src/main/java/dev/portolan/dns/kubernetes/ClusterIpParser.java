package dev.portolan.dns.kubernetes;

import java.net.InetAddress;
import java.util.Optional;

/** A parser for the IP addresses in Kubernetes objects and pod DNS names. */
final class ClusterIpParser {
    private static final int MAX_LENGTH = 45;

    private ClusterIpParser() {}

    /** Parses an IP literal, or returns empty if it is invalid. Never performs a DNS lookup. */
    static Optional<InetAddress> parse(String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH || !isPlainLiteral(text)) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Parses the dashed form used in pod names, such as {@code 10-240-0-1} or {@code 2001-db8--1}.
     */
    static Optional<InetAddress> parseDashed(String label) {
        boolean isIpv4 = label.chars().filter(c -> c == '-').count() == 3 && !label.contains("--");
        return parse(label.replace('-', isIpv4 ? '.' : ':'));
    }

    /**
     * Rejects two forms that the JDK accepts: abbreviated IPv4 addresses, and scope IDs, which make
     * it query the network interfaces.
     */
    private static boolean isPlainLiteral(String text) {
        int dots = 0;
        boolean isIpv6 = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.') {
                dots++;
            } else if (c == ':') {
                isIpv6 = true;
            } else if (Character.digit(c, 16) < 0 || c > 'f') {
                return false;
            }
        }
        return isIpv6 || dots == 3;
    }
}
