package dev.portolan.dns.server;

import dev.portolan.dns.wire.EdnsOption;

import org.bouncycastle.crypto.macs.SipHash;
import org.bouncycastle.crypto.params.KeyParameter;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Arrays;

/**
 * A generator and verifier of DNS server cookies. Uses the RFC 9018 format, so that other
 * implementations behind the same address accept them: SipHash-2-4 over the client cookie, a
 * timestamp and the client address. Thread-safe.
 */
final class ServerCookies {
    private static final int CLIENT_COOKIE_BYTES = 8;
    private static final int FULL_COOKIE_BYTES = 24;
    private static final int HASH_OFFSET = 16;
    private static final int VERSION = 1;
    private static final int MAX_AGE_SECONDS = 3600;
    private static final int MAX_CLOCK_SKEW_SECONDS = 300;

    private final byte[] secret;
    private final InstantSource clock;

    /** Creates an instance with a 16-byte secret. */
    ServerCookies(byte[] secret, InstantSource clock) {
        this.secret = secret.clone();
        this.clock = clock;
    }

    /** The result of checking a query's cookie. */
    enum Validity {
        /** Issued to this client address by a server with the same secret. */
        VALID,
        /** The server cookie is missing, expired or wrong. */
        UNKNOWN,
        /** The option has an invalid length, which requires FORMERR (RFC 7873 §5.2.2). */
        MALFORMED
    }

    Validity check(EdnsOption option, byte[] clientAddress) {
        byte[] cookie = option.data();
        if (cookie.length != CLIENT_COOKIE_BYTES
                && (cookie.length < 2 * CLIENT_COOKIE_BYTES
                        || cookie.length > 5 * CLIENT_COOKIE_BYTES)) {
            return Validity.MALFORMED;
        }
        if (cookie.length != FULL_COOKIE_BYTES || cookie[CLIENT_COOKIE_BYTES] != VERSION) {
            return Validity.UNKNOWN;
        }
        int ageSeconds = nowSeconds() - ByteBuffer.wrap(cookie).getInt(CLIENT_COOKIE_BYTES + 4);
        boolean isValid =
                ageSeconds <= MAX_AGE_SECONDS
                        && ageSeconds >= -MAX_CLOCK_SKEW_SECONDS
                        && MessageDigest.isEqual(
                                hash(cookie, clientAddress),
                                Arrays.copyOfRange(cookie, HASH_OFFSET, FULL_COOKIE_BYTES));
        return isValid ? Validity.VALID : Validity.UNKNOWN;
    }

    /** Returns an option with the client cookie followed by a fresh server cookie. */
    EdnsOption issue(EdnsOption queryCookie, byte[] clientAddress) {
        byte[] cookie =
                Arrays.copyOf(
                        Arrays.copyOf(queryCookie.data(), CLIENT_COOKIE_BYTES), FULL_COOKIE_BYTES);
        cookie[CLIENT_COOKIE_BYTES] = VERSION;
        ByteBuffer.wrap(cookie)
                .putInt(CLIENT_COOKIE_BYTES + 4, nowSeconds())
                .put(HASH_OFFSET, hash(cookie, clientAddress));
        return new EdnsOption(EdnsOption.COOKIE, cookie);
    }

    private byte[] hash(byte[] cookie, byte[] clientAddress) {
        var hash = new SipHash();
        hash.init(new KeyParameter(secret));
        hash.update(cookie, 0, HASH_OFFSET);
        hash.update(clientAddress, 0, clientAddress.length);
        byte[] result = new byte[CLIENT_COOKIE_BYTES];
        hash.doFinal(result, 0);
        return result;
    }

    /** Returns the epoch seconds modulo 2^32. Comparing by subtraction handles the wraparound. */
    private int nowSeconds() {
        return (int) clock.instant().getEpochSecond();
    }
}
