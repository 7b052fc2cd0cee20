package dev.portolan.members.pull;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Json;

import java.util.List;

/** The HTTP requests that a pull-mode agent sends to the control cluster's API port. */
public final class PullProtocol {
    /** The paths are {@code PREFIX MEMBER/registration} and {@code PREFIX MEMBER/tunnel}. */
    public static final String PREFIX = "/portolan/v1/agents/";

    /**
     * A POST of a {@link Registration}, answered in pull mode with the agent's certificate as PEM.
     */
    static final String REGISTRATION = "registration";

    /** A WebSocket that carries one TCP connection. It is idle until the control node sends. */
    static final String TUNNEL = "tunnel";

    /** A WebSocket from a follower, which the leader joins to a tunnel of the member. */
    static final String RELAY = "relay";

    private PullProtocol() {}

    static String path(ClusterName member, String request) {
        return PREFIX + member + "/" + request;
    }

    /**
     * An agent's first registration, or a renewal.
     *
     * @param joinToken empty once the control cluster knows the agent's key
     * @param publicKey the agent's key as a base64 SubjectPublicKeyInfo (RFC 5280)
     * @param memberAuthority the certificate authority of the member's API server, PEM
     * @param memberToken the token with which the control cluster acts in the member
     * @param signature the agent's signature of {@link #signedText}, in Base64. Unlike a
     *     certificate, it proves the key after any outage or rotation.
     */
    record Registration(
            String joinToken,
            String publicKey,
            String memberAuthority,
            String memberToken,
            String signature) {
        Registration {
            if (publicKey.isEmpty() || memberAuthority.isEmpty() || memberToken.isEmpty()) {
                throw new IllegalArgumentException(
                        "a registration needs publicKey, memberAuthority and memberToken");
            }
        }

        static String signedText(ClusterName member, String memberAuthority, String memberToken) {
            return Json.array(List.of(path(member, REGISTRATION), memberAuthority, memberToken))
                    .toString();
        }

        @Override
        public String toString() {
            return "Registration[not shown]";
        }
    }
}
