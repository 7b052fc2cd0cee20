package dev.portolan.dns.server;

import dev.portolan.dns.wire.EdnsOption;

import org.bouncycastle.crypto.macs.SipHash;
import org.bouncycastle.crypto.params.KeyParameter;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Arrays;

/**
 * A generator and verifier of DNS server cookies. Uses the RFC 9018 format, so that other implementations behind the same address accept them: SipHash-2-4 over the client cookie, a timestamp and the client address. Thread-safe.
 */
final class ServerCookies {
    private static final int CLIENT = 8;
    private static final int WHOLE = 24;
    private static final int HASHED = 16;
    private static final int VERSION = 1;
    private static final int OLDEST = 3600;
    private static final int NEWEST = 300;

    private final byte[] secret;
    private final InstantSource clock;

    /**
 * Creates an instance with a 16-byte secret.
 */
    ServerCookies(byte[] secret, InstantSource clock) {
        this.secret = secret.clone();
        this.clock = clock;
    }

    /**
 * The result of checking a query's cookie.
 */
    enum Verdict {
        /**
 * Issued to this client address by a server with the same secret.
 */
        GOOD,
        /**
 * The server cookie is missing, expired or wrong.
 */
        UNKNOWN,
        /**
 * The option has an invalid length, which requires FORMERR (RFC 7873 §5.2.2).
 */
        MALFORMED
    }

    Verdict check(EdnsOption option, byte[] client) {
        byte[] cookie = option.data();
        if (cookie.length != CLIENT && (cookie.length < 2 * CLIENT || cookie.length > 5 * CLIENT)) {
            return Verdict.MALFORMED;
        }
        if (cookie.length != WHOLE || cookie[CLIENT] != VERSION) {
            return Verdict.UNKNOWN;
        }
        int age = now() - ByteBuffer.wrap(cookie).getInt(CLIENT + 4);
        boolean isOurs =
                age <= OLDEST
                        && age >= -NEWEST
                        && MessageDigest.isEqual(
                                hash(cookie, client), Arrays.copyOfRange(cookie, HASHED, WHOLE));
        return isOurs ? Verdict.GOOD : Verdict.UNKNOWN;
    }

    /**
 * Returns an option with the client cookie followed by a fresh server cookie.
 */
    EdnsOption give(EdnsOption asked, byte[] client) {
        byte[] cookie = Arrays.copyOf(Arrays.copyOf(asked.data(), CLIENT), WHOLE);
        cookie[CLIENT] = VERSION;
        ByteBuffer.wrap(cookie).putInt(CLIENT + 4, now()).put(HASHED, hash(cookie, client));
        return new EdnsOption(EdnsOption.COOKIE, cookie);
    }

    private byte[] hash(byte[] cookie, byte[] client) {
        var hash = new SipHash();
        hash.init(new KeyParameter(secret));
        hash.update(cookie, 0, HASHED);
        hash.update(client, 0, client.length);
        byte[] result = new byte[CLIENT];
        hash.doFinal(result, 0);
        return result;
    }

    /**
 * Returns the epoch seconds modulo 2^32. Comparing by subtraction handles the wraparound.
 */
    private int now() {
        return (int) clock.instant().getEpochSecond();
    }
}
