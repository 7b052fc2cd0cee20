package dev.portolan.members.pull;

import dev.portolan.members.connect.MemberToken;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides whether an agent may register as a member. The member's Secret pins the public key of its
 * one agent, so deleting the Secret or registering another key revokes a certificate. Pure.
 */
final class RegistrationRule {
    /**
     * The message for every unauthenticated client. It does not reveal whether the member exists.
     */
    static final String INVALID_CREDENTIALS =
            "the join token or certificate is not valid for this member";

    private RegistrationRule() {}

    sealed interface Decision {}

    /**
     * @param secret the member's Secret after the registration
     */
    record Accepted(Document secret) implements Decision {}

    record Denied(String reason) implements Decision {}

    /**
     * @param clientKey the public key that the client has proven to hold, if any
     */
    static boolean isRegisteredAgent(SecretData secret, Optional<String> clientKey) {
        return clientKey.isPresent() && clientKey.equals(secret.value(JoinToken.AGENT_KEY));
    }

    static Decision decide(
            SecretData secret,
            PullProtocol.Registration request,
            Optional<String> clientKey,
            Instant now) {
        // The signature of an old registration is still valid, so its token must not be.
        if (MemberToken.datesOf(request.memberToken())
                .filter(token -> now.isAfter(token.expires()))
                .isPresent()) {
            return new Denied("the member's token has expired; check the clocks");
        }
        Map<String, String> values = new TreeMap<>();
        values.put(MemberToken.TOKEN_KEY, request.memberToken());
        values.put(MemberToken.CA_CERTIFICATE_KEY, request.memberAuthority());
        if (request.joinToken().isEmpty()) {
            boolean isRenewal =
                    isRegisteredAgent(secret, clientKey)
                            && clientKey.equals(Optional.of(request.publicKey()));
            return isRenewal ? new Accepted(secret.with(values)) : new Denied(INVALID_CREDENTIALS);
        }
        if (!secret.value(JoinToken.DIGEST_KEY)
                .orElse("")
                .equals(new JoinToken(request.joinToken()).digest())) {
            return new Denied(INVALID_CREDENTIALS);
        }
        Instant expiry =
                secret.value(JoinToken.EXPIRY_KEY).map(Instant::parse).orElse(Instant.EPOCH);
        if (!now.isBefore(expiry)) {
            return new Denied("the join token expired at " + expiry);
        }
        String usedBy = secret.value(JoinToken.USED_BY_KEY).orElse("");
        if (!usedBy.isEmpty()) {
            // Accept a retry after a lost response. It changes no token, and its certificate is
            // useless without the same private key.
            return usedBy.equals(request.publicKey())
                    ? new Accepted(secret.secret())
                    : new Denied("the join token has been used by another agent");
        }
        values.put(JoinToken.USED_BY_KEY, request.publicKey());
        values.put(JoinToken.AGENT_KEY, request.publicKey());
        return new Accepted(secret.with(values));
    }

    /**
     * Decides on the token that an agent in push mode offers. It replaces only one that the leader
     * renews and the member refuses. The leader then exchanges it for a lasting one.
     */
    static Decision decideInPushMode(
            MemberCluster member,
            SecretData secret,
            PullProtocol.Registration request,
            Optional<String> clientKey) {
        if (!isRegisteredAgent(secret, clientKey)) {
            return new Denied(INVALID_CREDENTIALS);
        }
        boolean isLockedOut =
                member.condition(MemberCluster.READY)
                        .filter(ready ->
                                ready.reason()
                                        .equals(ProbeFailure.Reason.CredentialsInvalid.name()))
                        .isPresent();
        return new Accepted(
                isLockedOut && MemberToken.isRenewed(secret)
                        ? secret.with(
                                new MemberToken(request.memberToken(), Instant.EPOCH, Instant.EPOCH)
                                        .secretValues())
                        : secret.secret());
    }
}
