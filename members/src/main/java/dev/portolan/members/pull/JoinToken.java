package dev.portolan.members.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;

/**
 * A secret that lets one agent register as one member. The control cluster stores only its digest.
 */
public record JoinToken(String value) {
    /** The Secret in the member from which the agent reads the token. */
    public static final ResourceKey SECRET =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "portolan-join-token");

    static final String VALUE_KEY = "token";
    static final String DIGEST_KEY = "join-token.sha256";
    static final String EXPIRY_KEY = "join-token.expires";

    /** The public key of the agent that used the token; empty while it is unused. */
    static final String USED_BY_KEY = "join-token.used-by";

    /** The public key of the member's registered agent, in Base64. */
    public static final String AGENT_KEY = "agent.pub";

    /** The certificate that the agent has last received, as PEM. */
    public static final String AGENT_CERTIFICATE_KEY = "agent.crt";

    public static JoinToken generate(SecureRandom random) {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return new JoinToken(HexFormat.of().formatHex(bytes));
    }

    /**
     * Returns the data for the member's credentials Secret in the control cluster. It replaces any
     * earlier join token.
     */
    public Map<String, String> controlSecretValues(Instant expiry) {
        return Map.of(DIGEST_KEY, digest(), EXPIRY_KEY, expiry.toString(), USED_BY_KEY, "");
    }

    /** Returns the Secret to apply in the member. */
    public Document memberSecret() {
        return SecretData.create(SECRET, Map.of(VALUE_KEY, value));
    }

    String digest() {
        return Hashing.sha256().hashString(value, UTF_8).toString();
    }

    @Override
    public String toString() {
        return "JoinToken[not shown]";
    }
}
