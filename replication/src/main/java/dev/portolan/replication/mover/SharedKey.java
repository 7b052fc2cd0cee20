package dev.portolan.replication.mover;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Locale;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The pre-shared key with which a federation's volume agents authenticate each other (HMAC-SHA-256,
 * RFC 2104). Thread-safe.
 */
public final class SharedKey {
    /** The minimum key length. */
    public static final int MIN_BYTES = 16;

    private static final String ALGORITHM = "HmacSHA256";
    private final SecretKeySpec key;

    public SharedKey(byte[] secret) {
        if (secret.length < MIN_BYTES) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "the agents' shared key must have at least %d bytes, not %d",
                            MIN_BYTES,
                            secret.length));
        }
        key = new SecretKeySpec(secret, ALGORITHM);
    }

    byte[] sign(byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " is not available", e);
        }
    }

    boolean verify(byte[] signature, byte[]... parts) {
        return MessageDigest.isEqual(signature, sign(parts));
    }
}
