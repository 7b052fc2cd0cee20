package dev.portolan.model.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SystemObjects;

import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The key that signs statements to members, so that a stale state can believe them later. It never
 * changes, because every backup must verify what was signed after it.
 *
 * @param secret empty until a leader has reached the first member
 */
public record FederationKey(Optional<SecretData> secret) {
    public static final ResourceKey SECRET =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "federation-key");

    /** Reads this node's copy. */
    public static FederationKey in(ResourceStore store) {
        return new FederationKey(
                store.getLocal(SECRET).map(stored -> new SecretData(stored.content())));
    }

    public static Document newSecret(RandomGenerator random, Instant now) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        return new SecretData(SystemObjects.create("v1", "Secret", SECRET, now))
                .with(Map.of("key", HexFormat.of().formatHex(key)));
    }

    public String sign(ClusterName member, List<?> statement) {
        return secret.map(data -> data.value("key").orElseThrow().getBytes(UTF_8))
                .map(Hashing::hmacSha256)
                .map(hmac -> hmac.hashString(member + " " + statement, UTF_8).toString())
                .orElse("");
    }

    /** A state without a key knows nothing of the members, and can only believe them. */
    public boolean verifies(ClusterName member, List<?> statement, String signature) {
        return secret.isEmpty()
                || MessageDigest.isEqual(
                        sign(member, statement).getBytes(UTF_8), signature.getBytes(UTF_8));
    }
}
