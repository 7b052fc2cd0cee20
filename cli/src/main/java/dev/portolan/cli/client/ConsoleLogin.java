package dev.portolan.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The secrets by which a {@link ConsoleRelay} recognises its user's browser. A link carries a code,
 * which the page exchanges for the session token. Links end up in terminal logs and browser
 * histories, so a code works once, and expires. Thread-safe.
 */
final class ConsoleLogin {
    static final Duration CODE_LIFETIME = Duration.ofMinutes(10);

    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final String sessionToken = newSecret();

    // guarded by this
    private String code = "";
    private Instant codeExpiry = Instant.MIN;

    ConsoleLogin(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns a new code, which replaces the previous one. */
    synchronized String newCode() {
        code = newSecret();
        codeExpiry = clock.instant().plus(CODE_LIFETIME);
        return code;
    }

    /** Returns the session token, unless the code is wrong, used or expired. */
    synchronized Optional<String> redeem(String presented) {
        if (!clock.instant().isBefore(codeExpiry) || !isSame(presented, code)) {
            return Optional.empty();
        }
        codeExpiry = Instant.MIN;
        return Optional.of(sessionToken);
    }

    boolean isSessionToken(String presented) {
        return isSame(presented, sessionToken);
    }

    private static boolean isSame(String presented, String secret) {
        return MessageDigest.isEqual(presented.getBytes(UTF_8), secret.getBytes(UTF_8));
    }

    private String newSecret() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
