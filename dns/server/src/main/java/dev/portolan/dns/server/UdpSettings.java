package dev.portolan.dns.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The protection against spoofed UDP queries. CoreDNS has no equivalent, and it is off by default.
 *
 * @param cookies enables DNS cookies (RFC 7873)
 * @param cookieSecret 32 hexadecimal digits, shared by all servers behind one address; if empty, a
 *     secret is generated at startup
 * @param repliesPerSecond the limit per client network (IPv4 /24, IPv6 /56) for queries without a
 *     valid cookie; 0 for no limit. Half of the excess queries get an empty truncated response, so
 *     that the client retries over TCP. The rest are dropped.
 */
public record UdpSettings(boolean cookies, Optional<String> cookieSecret, int repliesPerSecond) {
    public static final UdpSettings DEFAULT = new UdpSettings(false, Optional.empty(), 0);
    private static final int SECRET_DIGITS = 32;

    /**
     * Creates settings with a secret from a file, which keeps it out of the configuration.
     *
     * @throws IOException if the file is unreadable or the secret is invalid
     */
    public static UdpSettings of(
            boolean cookies, Optional<Path> cookieSecretFile, int repliesPerSecond)
            throws IOException {
        if (cookieSecretFile.isEmpty()) {
            return new UdpSettings(cookies, Optional.empty(), repliesPerSecond);
        }
        String secret = Files.readString(cookieSecretFile.get()).strip();
        try {
            return new UdpSettings(cookies, Optional.of(secret), repliesPerSecond);
        } catch (IllegalArgumentException e) {
            throw new IOException(cookieSecretFile.get() + ": " + e.getMessage(), e);
        }
    }

    public UdpSettings {
        if (repliesPerSecond < 0) {
            throw new IllegalArgumentException(
                    "replies per second must be 0 or more, not " + repliesPerSecond);
        }
        cookieSecret.ifPresent(secret -> {
            if (secret.length() != SECRET_DIGITS
                    || !secret.chars().allMatch(HexFormat::isHexDigit)) {
                throw new IllegalArgumentException(
                        "the DNS cookie secret must be 32 hexadecimal digits");
            }
        });
    }
}
