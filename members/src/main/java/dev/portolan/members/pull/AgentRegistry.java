package dev.portolan.members.pull;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * The control cluster's registry of agents. It stores each agent's public key in the member's
 * credentials Secret, and authenticates later requests against that key. Thread-safe.
 */
public final class AgentRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(AgentRegistry.class);

    /** The port to the control cluster's certificate authority. */
    @FunctionalInterface
    public interface Signer {
        /** Returns a PEM client certificate that is accepted only on the pull-mode paths. */
        String sign(ClusterName member, PublicKey key);
    }

    /** An HTTP status with a plain text body. */
    record Reply(int status, String text) {}

    private final ResourceStore store;
    private final Signer signer;
    private final InstantSource clock;

    public AgentRegistry(ResourceStore store, Signer signer, InstantSource clock) {
        this.store = store;
        this.signer = signer;
        this.clock = clock;
    }

    /**
     * Returns true if the key is that of the member's registered agent. Reads only the local store,
     * so it does not block.
     */
    boolean isRegisteredAgent(ClusterName member, Optional<String> clientKey) {
        return find(member)
                .filter(found -> found.spec().mode() == ConnectionMode.Pull)
                .flatMap(this::credentialsSecret)
                .filter(secret ->
                        RegistrationRule.isRegisteredAgent(
                                new SecretData(secret.content()), clientKey))
                .isPresent();
    }

    /**
     * Blocks until the registration is durable. The write's precondition makes a token single-use.
     */
    Reply register(ClusterName name, byte[] body) {
        try {
            var request = Document.parse(body).read(PullProtocol.Registration.class);
            PublicKey key =
                    KeyFactory.getInstance("EC")
                            .generatePublic(
                                    new X509EncodedKeySpec(
                                            Base64.getDecoder().decode(request.publicKey())));
            String signed =
                    PullProtocol.Registration.signedText(
                            name, request.memberAuthority(), request.memberToken());
            Optional<String> provenKey =
                    AgentIdentity.verify(key, signed, request.signature()) && !isRevoked(key)
                            ? Optional.of(request.publicKey())
                            : Optional.empty();
            MemberCluster member = find(name).orElse(null);
            StoredObject stored = member == null ? null : credentialsSecret(member).orElse(null);
            if (member == null || stored == null) {
                return denied(RegistrationRule.INVALID_CREDENTIALS);
            }
            var secret = new SecretData(stored.content());
            boolean pulls = member.spec().mode() == ConnectionMode.Pull;
            return switch (pulls
                    ? RegistrationRule.decide(secret, request, provenKey, clock.instant())
                    : RegistrationRule.decideInPushMode(member, secret, request, provenKey)) {
                case RegistrationRule.Denied(String reason) -> denied(reason);
                case RegistrationRule.Accepted(Document changed) ->
                        commit(name, stored, changed, pulls ? signer.sign(name, key) : "");
            };
        } catch (DocumentException | IllegalArgumentException | GeneralSecurityException e) {
            return new Reply(400, "the registration does not parse: " + e.getMessage());
        } catch (StoreException e) {
            return new Reply(503, "the control cluster cannot write: " + e.getMessage());
        }
    }

    private boolean isRevoked(PublicKey key) {
        return RevocationList.of(store.localContent(RevocationList.KEY))
                .find(RevocationList.Subject.key(key.getEncoded(), ""))
                .isPresent();
    }

    private Reply commit(
            ClusterName member, StoredObject secret, Document changed, String certificate) {
        Document next =
                certificate.isEmpty()
                        ? changed
                        : new SecretData(changed)
                                .with(Map.of(JoinToken.AGENT_CERTIFICATE_KEY, certificate));
        if (!next.equals(secret.content())) {
            if (!(store.write(Write.replace(secret, next)) instanceof WriteOutcome.Written)) {
                return new Reply(409, "the member's Secret has just changed; try again");
            }
            LOG.info("event=agent-registered member={}", member);
        }
        return new Reply(200, certificate);
    }

    private static Reply denied(String reason) {
        return new Reply(
                403, reason + "; run `portolan join` again, or in pull mode `portolan join-token`");
    }

    private Optional<MemberCluster> find(ClusterName member) {
        return store.localContent(MemberCluster.key(member)).map(MemberCluster::read);
    }

    private Optional<StoredObject> credentialsSecret(MemberCluster member) {
        return member.spec().credentialsRef().flatMap(reference -> store.getLocal(reference.key()));
    }
}
