package dev.portolan.members.pull;

import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * An agent's key pair and certificate. The agent keeps them in a Secret of its own cluster, so the
 * private key never leaves the member.
 *
 * @param publicKey a base64 SubjectPublicKeyInfo
 * @param privateKey base64 PKCS #8
 * @param certificate PEM; empty before the first registration
 * @param usedTokenDigest the digest of the last join token that the agent used
 */
@RecordBuilder
record AgentIdentity(
        String publicKey, String privateKey, String certificate, String usedTokenDigest)
        implements AgentIdentityBuilder.With {
    static final ResourceKey SECRET =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "portolan-agent");

    static AgentIdentity generate(JoinToken token) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair keys = generator.generateKeyPair();
            Base64.Encoder base64 = Base64.getEncoder();
            return new AgentIdentity(
                    base64.encodeToString(keys.getPublic().getEncoded()),
                    base64.encodeToString(keys.getPrivate().getEncoded()),
                    "",
                    token.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK cannot generate EC keys", e);
        }
    }

    /** Returns empty if the Secret holds no key yet. */
    static Optional<AgentIdentity> read(SecretData secret) {
        return secret.value("private-key")
                .map(key ->
                        new AgentIdentity(
                                secret.value("public-key").orElse(""),
                                key,
                                secret.value("certificate").orElse(""),
                                secret.value("used-token").orElse("")));
    }

    Map<String, String> secretValues() {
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
        String key = "-----BEGIN PRIVATE KEY-----\n" + privateKey + "\n-----END PRIVATE KEY-----\n";
        return new PemKeyCertOptions()
                .addKeyValue(Buffer.buffer(key))
                .addCertValue(Buffer.buffer(certificate));
    }

    @Override
    public String toString() {
        return "AgentIdentity[not shown]";
    }
}
