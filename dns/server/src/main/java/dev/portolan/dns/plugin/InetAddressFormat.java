package dev.portolan.dns.plugin;

import java.net.InetAddress;

/** A formatter for IP addresses. Compresses IPv6 addresses (RFC 5952) and omits the scope. */
public final class InetAddressFormat {
    private static final int GROUPS = 8;

    private InetAddressFormat() {}

    public static String of(InetAddress address) {
        byte[] bytes = address.getAddress();
        return bytes.length == 4 ? address.getHostAddress() : formatIpv6(groups(bytes));
    }

    private static int[] groups(byte[] bytes) {
        int[] groups = new int[GROUPS];
        for (int i = 0; i < GROUPS; i++) {
            groups[i] = (bytes[2 * i] & 0xff) << 8 | (bytes[2 * i + 1] & 0xff);
        }
        return groups;
    }

    /**
     * Joins the groups, and replaces the first longest run of two or more zero groups with {@code
     * ::}.
     */
    private static String formatIpv6(int[] groups) {
        int runStart = GROUPS;
        int runLength = 1;
        for (int start = 0; start < GROUPS; start++) {
            int end = start;
            while (end < GROUPS && groups[end] == 0) {
                end++;
            }
            if (end - start > runLength) {
                runLength = end - start;
                runStart = start;
            }
        }
        var text = new StringBuilder(39);
        for (int i = 0; i < GROUPS; i++) {
            if (i == runStart) {
                text.append("::");
                i += runLength - 1;
                continue;
            }
            if (i > 0 && text.charAt(text.length() - 1) != ':') {
                text.append(':');
            }
            text.append(Integer.toHexString(groups[i]));
        }
        return text.toString();
    }
}
