package dev.portolan.members.connect;

import com.google.common.hash.Hashing;

import dev.portolan.model.resource.Document;

import java.nio.charset.StandardCharsets;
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
        return new ConnectionFingerprint(
                Hashing.sha256().hashString(parts, StandardCharsets.UTF_8).toString());
    }

    @Override
    public String toString() {
        return "ConnectionFingerprint[not shown]";
    }
}
