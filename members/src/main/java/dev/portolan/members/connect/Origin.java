package dev.portolan.members.connect;

import dev.portolan.model.resource.Document;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * What a connection to a member was made from, so that a change of it is seen. Holds a digest of
 * it, since a Secret's values are a part; shows not even that, since a short password could be
 * guessed from it. Pure.
 */
record Origin(String digest) {
    /**
     * @param member the MemberCluster
     * @param secret the one that it names, where there is one
     */
    static Origin of(Document member, Optional<Document> secret) {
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
            return new Origin(HexFormat.of().formatHex(digest));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return "Origin[not shown]";
    }
}
