package dev.portolan.chaos.dns;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;

/**
 * Generates a zone signing key in the file format of {@code dnssec-keygen}.
 */
final class ZoneKey {
    private static final int NUMBER = 32;

    private ZoneKey() {}

    /** Writes {@code file.key} and {@code file.private}: ECDSA P-256 (RFC 6605). */
    static void write(Path file, String zone) throws IOException {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var pair = generator.generateKeyPair();
            var point = ((ECPublicKey) pair.getPublic()).getW();
            byte[] key =
                    new WireWriter()
                            .raw(fixed(point.getAffineX()))
                            .raw(fixed(point.getAffineY()))
                            .toBytes();
            byte[] secret = fixed(((ECPrivateKey) pair.getPrivate()).getS());
            Files.writeString(
                    Path.of(file + ".key"), zone + " IN DNSKEY 257 3 13 " + text(key) + "\n");
            Files.writeString(
                    Path.of(file + ".private"),
                    "Private-key-format: v1.3\nAlgorithm: 13 (ECDSAP256SHA256)\nPrivateKey: "
                            + text(secret)
                            + "\n");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK cannot generate a P-256 key", e);
        }
    }

    private static String text(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] fixed(BigInteger number) {
        byte[] bytes = new byte[NUMBER];
        byte[] shortest = number.toByteArray();
        int length = Math.min(NUMBER, shortest.length);
        System.arraycopy(shortest, shortest.length - length, bytes, NUMBER - length, length);
        return bytes;
    }
}
