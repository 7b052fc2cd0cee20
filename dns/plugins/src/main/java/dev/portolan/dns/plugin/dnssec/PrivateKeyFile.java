package dev.portolan.dns.plugin.dnssec;

import org.xbill.DNS.DNSSEC;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * A parser for BIND's {@code .private} key files, which consist of {@code NAME: VALUE} lines with
 * numbers in Base64.
 */
final class PrivateKeyFile {
    private final Path file;
    private final Map<String, String> fields = new HashMap<>();

    private PrivateKeyFile(Path file, String text) {
        this.file = file;
        text.lines()
                .forEach(line -> {
                    int colon = line.indexOf(':');
                    if (colon > 0) {
                        fields.put(
                                line.substring(0, colon).strip(),
                                line.substring(colon + 1).strip());
                    }
                });
    }

    /**
     * Parses the text of a key file.
     *
     * @param file the path, for error messages
     * @throws IllegalArgumentException if the key is malformed or its algorithm is unsupported
     */
    static PrivateKey read(Path file, String text) {
        return new PrivateKeyFile(file, text).toPrivateKey();
    }

    private PrivateKey toPrivateKey() {
        String algorithm = requiredField("Algorithm");
        try {
            return switch (Integer.parseInt(algorithm.split(" ", 2)[0])) {
                case DNSSEC.Algorithm.RSASHA1,
                        DNSSEC.Algorithm.RSA_NSEC3_SHA1,
                        DNSSEC.Algorithm.RSASHA256,
                        DNSSEC.Algorithm.RSASHA512 ->
                        rsaKey();
                case DNSSEC.Algorithm.ECDSAP256SHA256 -> ecdsaKey("secp256r1");
                case DNSSEC.Algorithm.ECDSAP384SHA384 -> ecdsaKey("secp384r1");
                case DNSSEC.Algorithm.ED25519 -> eddsaKey(NamedParameterSpec.ED25519);
                case DNSSEC.Algorithm.ED448 -> eddsaKey(NamedParameterSpec.ED448);
                default ->
                        throw new IllegalArgumentException(
                                file + " uses the unsupported key algorithm " + algorithm);
            };
        } catch (GeneralSecurityException | NumberFormatException e) {
            throw new IllegalArgumentException(file + " has no usable key: " + e, e);
        }
    }

    private PrivateKey ecdsaKey(String curve) throws GeneralSecurityException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(curve));
        return KeyFactory.getInstance("EC")
                .generatePrivate(
                        new ECPrivateKeySpec(
                                number("PrivateKey"),
                                parameters.getParameterSpec(ECParameterSpec.class)));
    }

    private PrivateKey eddsaKey(NamedParameterSpec curve) throws GeneralSecurityException {
        return KeyFactory.getInstance("EdDSA")
                .generatePrivate(new EdECPrivateKeySpec(curve, bytes("PrivateKey")));
    }

    private PrivateKey rsaKey() throws GeneralSecurityException {
        return KeyFactory.getInstance("RSA")
                .generatePrivate(
                        new RSAPrivateCrtKeySpec(
                                number("Modulus"),
                                number("PublicExponent"),
                                number("PrivateExponent"),
                                number("Prime1"),
                                number("Prime2"),
                                number("Exponent1"),
                                number("Exponent2"),
                                number("Coefficient")));
    }

    private BigInteger number(String name) {
        return new BigInteger(1, bytes(name));
    }

    private byte[] bytes(String name) {
        return Base64.getDecoder().decode(requiredField(name));
    }

    private String requiredField(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException(file + " lacks the required field " + name);
        }
        return value;
    }
}
