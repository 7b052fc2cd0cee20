package dev.portolan.dns.plugin.dnssec;

import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSKEYRecord;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.Name;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;

/** Generates test key pairs in the file format of {@code dnssec-keygen}. */
public final class DnssecKeyFiles {
    public static final int ZSK_FLAGS = 256;
    public static final int KSK_FLAGS = 257;

    private DnssecKeyFiles() {}

    /** Writes a new ECDSA P-256 key to {@code file.key} and {@code file.private}. */
    public static DNSKEYRecord write(Path file, String zone, int flags)
            throws IOException, GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        var pair = generator.generateKeyPair();
        DNSKEYRecord key;
        try {
            key =
                    new DNSKEYRecord(
                            new Name(zone),
                            DClass.IN,
                            3600,
                            flags,
                            DNSKEYRecord.Protocol.DNSSEC,
                            DNSSEC.Algorithm.ECDSAP256SHA256,
                            pair.getPublic());
        } catch (DNSSEC.DNSSECException e) {
            throw new IllegalStateException(
                    "cannot encode the generated ECDSA key as a DNSKEY record", e);
        }
        Files.writeString(
                Path.of(file + ".key"),
                "; This is a key.\n"
                        + zone
                        + " IN DNSKEY "
                        + flags
                        + " 3 13 "
                        + Base64.getEncoder().encodeToString(key.getKey())
                        + "\n");
        Files.writeString(
                Path.of(file + ".private"),
                "Private-key-format: v1.3\nAlgorithm: 13 (ECDSAP256SHA256)\nPrivateKey: "
                        + Base64.getEncoder()
                                .encodeToString(
                                        toFixedWidth(((ECPrivateKey) pair.getPrivate()).getS()))
                        + "\n");
        return key;
    }

    private static byte[] toFixedWidth(BigInteger number) {
        byte[] bytes = new byte[32];
        byte[] minimalBytes = number.toByteArray();
        int length = Math.min(32, minimalBytes.length);
        System.arraycopy(minimalBytes, minimalBytes.length - length, bytes, 32 - length, length);
        return bytes;
    }
}
