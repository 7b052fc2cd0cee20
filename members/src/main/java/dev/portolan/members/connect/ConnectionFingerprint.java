package dev.portolan.members.connect;

import dev.portolan.model.resource.Document;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A digest of the endpoint, mode and credentials of a member connection, used to detect that it
 * must be reopened. {@code toString} hides the digest, because a short password could be guessed
 * from it.
 */
public record ConnectionFingerprint(String digest) {
    /**
     * @param member the MemberCluster
     * @param secret its credentials Secret, if that exists
     */
    static ConnectionFingerprint of(Document member, Optional<Document> secret) {
        String parts =
                member.at("spec", "endpoint")
                        + " "
                        + member.at("spec", "mode")
                        + member.at("spec", "credentialsRef")
                        + secret.map(found -> " " + found.at("data") + " " + found.at("stringData"))
                                .orElse("");
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(parts.getBytes(StandardCharsets.UTF_8));
            return new ConnectionFingerprint(HexFormat.of().formatHex(digest));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return "ConnectionFingerprint[not shown]";
    }
}
