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

/** Generates a zone signing key in the file format of {@code dnssec-keygen}. */
final class ZoneKeyGenerator {
    private static final int FIELD_BYTES = 32;

    private ZoneKeyGenerator() {}

    /** Writes {@code file.key} and {@code file.private}: ECDSA P-256 (RFC 6605). */
    static void generate(Path file, String zone) throws IOException {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var pair = generator.generateKeyPair();
            var point = ((ECPublicKey) pair.getPublic()).getW();
            byte[] publicKey =
                    new RawMessageWriter()
                            .writeBytes(toFixedLength(point.getAffineX()))
                            .writeBytes(toFixedLength(point.getAffineY()))
                            .toBytes();
            byte[] privateKey = toFixedLength(((ECPrivateKey) pair.getPrivate()).getS());
            Files.writeString(
                    Path.of(file + ".key"),
                    zone + " IN DNSKEY 257 3 13 " + base64(publicKey) + "\n");
            Files.writeString(
                    Path.of(file + ".private"),
                    "Private-key-format: v1.3\nAlgorithm: 13 (ECDSAP256SHA256)\nPrivateKey: "
                            + base64(privateKey)
                            + "\n");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK cannot generate a P-256 key", e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] toFixedLength(BigInteger number) {
        byte[] bytes = new byte[FIELD_BYTES];
        byte[] minimal = number.toByteArray();
        int length = Math.min(FIELD_BYTES, minimal.length);
        System.arraycopy(minimal, minimal.length - length, bytes, FIELD_BYTES - length, length);
        return bytes;
    }
}
