package dev.portolan.api.security;

import static java.math.BigInteger.ONE;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;

import dev.portolan.model.net.TlsIdentity;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.RSAKeyGenParameterSpec;

/**
 * The key that signs ServiceAccount tokens, and their header. It is an RSA key, because a forged
 * signature is refused on an event loop, and ECDSA takes more than ten times as long for that.
 */
record TokenSigningKey(RSAKey jwk, JWSHeader header) {
    private static final BigInteger EXPONENT = RSAKeyGenParameterSpec.F4;
    private static final int PRIME_BITS = 1024;

    /** Derives the same key from an authority on every node. Takes about 100 ms. */
    static TokenSigningKey of(TlsIdentity authority) {
        // The encoding of an EC key has optional parts, which may differ between a new and a loaded
        // key.
        HashFunction mac =
                Hashing.hmacSha512(
                        authority.key() instanceof ECPrivateKey ec
                                ? ec.getS().toByteArray()
                                : authority.key().getEncoded());
        BigInteger p = prime(mac, "service-account-tokens/p");
        BigInteger q = prime(mac, "service-account-tokens/q");
        BigInteger d = EXPONENT.modInverse(p.subtract(ONE).multiply(q.subtract(ONE)));
        try {
            RSAKey jwk =
                    new RSAKey.Builder(Base64URL.encode(p.multiply(q)), Base64URL.encode(EXPONENT))
                            .privateExponent(Base64URL.encode(d))
                            .firstPrimeFactor(Base64URL.encode(p))
                            .secondPrimeFactor(Base64URL.encode(q))
                            .firstFactorCRTExponent(Base64URL.encode(d.mod(p.subtract(ONE))))
                            .secondFactorCRTExponent(Base64URL.encode(d.mod(q.subtract(ONE))))
                            .firstCRTCoefficient(Base64URL.encode(q.modInverse(p)))
                            .keyUse(KeyUse.SIGNATURE)
                            .algorithm(JWSAlgorithm.RS256)
                            .keyIDFromThumbprint()
                            .build();
            return new TokenSigningKey(
                    jwk, new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(jwk.getKeyID()).build());
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot derive the key of ServiceAccount tokens", e);
        }
    }

    /** Searches from a pseudorandom start, whose top bits give the modulus its full length. */
    private static BigInteger prime(HashFunction mac, String label) {
        byte[] start =
                Bytes.concat(
                        mac.hashString(label + "/1", StandardCharsets.UTF_8).asBytes(),
                        mac.hashString(label + "/2", StandardCharsets.UTF_8).asBytes());
        BigInteger prime = new BigInteger(1, start).setBit(PRIME_BITS - 1).setBit(PRIME_BITS - 2);
        do {
            prime = prime.nextProbablePrime();
        } while (prime.mod(EXPONENT).equals(ONE));
        return prime;
    }
}
