package dev.portolan.api.security;

import com.google.common.hash.Hashing;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The static bearer tokens and their identities. Stores only SHA-256 digests, so that neither a
 * memory dump nor lookup timing reveals a token. Thread-safe.
 */
public final class BearerTokens {
    public static final BearerTokens NONE = new BearerTokens(Map.of());

    private volatile Map<String, UserIdentity> byDigest;

    public BearerTokens(Map<String, UserIdentity> byToken) {
        this.byDigest =
                byToken.entrySet().stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        entry -> digest(entry.getKey()), Map.Entry::getValue));
    }

    /** Replaces all tokens atomically. Requests in flight are not interrupted. */
    public void replaceWith(BearerTokens other) {
        if (equals(NONE)) {
            throw new IllegalStateException("BearerTokens.NONE cannot be modified");
        }
        byDigest = other.byDigest;
    }

    public Optional<UserIdentity> find(String token) {
        return Optional.ofNullable(byDigest.get(digest(token)));
    }

    private static String digest(String token) {
        return Hashing.sha256().hashString(token, StandardCharsets.UTF_8).toString();
    }
}
