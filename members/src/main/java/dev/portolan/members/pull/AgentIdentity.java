package dev.portolan.members.pull;

import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * An agent's key pair and certificate. The agent keeps them in a Secret of its own cluster, so the
 * control cluster never has the private key.
 *
 * @param publicKey a base64 SubjectPublicKeyInfo
 * @param privateKey base64 PKCS #8
 * @param certificate PEM; empty in push mode, and before the first registration
 * @param usedTokenDigest the digest of the last join token that the agent used
 */
@RecordBuilder
public record AgentIdentity(
        String publicKey, String privateKey, String certificate, String usedTokenDigest)
        implements AgentIdentityBuilder.With {
    public static final ResourceKey SECRET =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "portolan-agent");

    private static final String SIGNATURE = "SHA256withECDSA";

    public static AgentIdentity generate() {
        KeyPair keys = Authority.newKey("EC", 256);
        Base64.Encoder base64 = Base64.getEncoder();
        return new AgentIdentity(
                base64.encodeToString(keys.getPublic().getEncoded()),
                base64.encodeToString(keys.getPrivate().getEncoded()),
                "",
                "");
    }

    /** Returns empty if the Secret holds no key yet. */
    public static Optional<AgentIdentity> read(SecretData secret) {
        return secret.value("private-key")
                .map(key ->
                        new AgentIdentity(
                                secret.value("public-key").orElse(""),
                                key,
                                secret.value("certificate").orElse(""),
                                secret.value("used-token").orElse("")));
    }

    public Map<String, String> secretValues() {
        return Map.of(
                "public-key",
                publicKey,
                "private-key",
                privateKey,
                "certificate",
                certificate,
                "used-token",
                usedTokenDigest);
    }

    PemKeyCertOptions keyAndCertificate() {
        return new PemKeyCertOptions()
                .addKeyValue(Buffer.buffer(privateKeyPem()))
                .addCertValue(Buffer.buffer(certificate));
    }

    private String privateKeyPem() {
        return "-----BEGIN PRIVATE KEY-----\n" + privateKey + "\n-----END PRIVATE KEY-----\n";
    }

    /** Returns the generation of the authority that has issued the certificate. */
    int generation() {
        return Authority.generationOf(
                Pem.parseCertificates(SECRET.toString(), certificate)
                        .getFirst()
                        .getIssuerX500Principal());
    }

    /** Returns the signature of a text, in Base64. */
    String sign(String text) throws IOException {
        try {
            var signer = Signature.getInstance(SIGNATURE);
            signer.initSign(
                    KeyFactory.getInstance("EC")
                            .generatePrivate(
                                    new PKCS8EncodedKeySpec(
                                            Base64.getDecoder().decode(privateKey))));
            signer.update(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(signer.sign());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(SECRET + " has no usable key; run `portolan join` again", e);
        }
    }

    /** Checks the result of {@link #sign}. */
    static boolean verify(PublicKey key, String text, String signature)
            throws GeneralSecurityException {
        var verifier = Signature.getInstance(SIGNATURE);
        verifier.initVerify(key);
        verifier.update(text.getBytes(StandardCharsets.UTF_8));
        return !signature.isEmpty() && verifier.verify(Base64.getDecoder().decode(signature));
    }

    @Override
    public String toString() {
        return "AgentIdentity[not shown]";
    }
}
