package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.mover.PeerAuthority;

import java.time.Instant;
import java.util.Map;

/**
 * Issues and revokes the certificates with which the volume agents of different members
 * authenticate each other. The first join creates their authority, as a Secret of the control
 * cluster.
 */
final class VolumeCertificates {
    static final ResourceKey MEMBER_SECRET =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "portolan-volumes");
    private static final ResourceKey AUTHORITY =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "volume-authority");

    private VolumeCertificates() {}

    /** Returns the Secret for a member's volume agents, with a new key. */
    static Document issue(MemberRegistry registry, ClusterName member, Instant issueTime) {
        var stored =
                new SecretData(
                        registry.findOrCreate(
                                AUTHORITY,
                                () -> {
                                    PeerAuthority created = PeerAuthority.create(registry.now());
                                    return SecretData.create(
                                            AUTHORITY,
                                            Map.of(
                                                    "tls.crt",
                                                    created.certificatePem(),
                                                    "tls.key",
                                                    created.keyPem()));
                                }));
        PeerAuthority.MemberCredentials issued =
                PeerAuthority.fromPem(require(stored, "tls.crt"), require(stored, "tls.key"))
                        .issue(member, issueTime);
        return SecretData.create(
                MEMBER_SECRET,
                Map.of(
                        "ca.crt",
                        issued.authority(),
                        "tls.crt",
                        issued.certificate(),
                        "tls.key",
                        issued.key()));
    }

    /** Returns the current time, or a later one if a certificate of that time would be revoked. */
    static Instant issueTime(MemberRegistry registry, ClusterName member) {
        Instant now = registry.now();
        return registry.find(AgentObjects.REVOCATIONS)
                .flatMap(list -> list.optionalText("data", AgentObjects.revocationKey(member)))
                .map(Instant::parse)
                .filter(now::isBefore)
                .orElse(now);
    }

    /** Returns a time after that of every certificate that the member has. */
    static Instant rotationTime(MemberRegistry registry, ClusterName member) {
        return issueTime(registry, member).plusSeconds(1);
    }

    /** Revokes all certificates of a member, if the federation has ever issued one. */
    static void revokeAll(MemberRegistry registry, ClusterName member) {
        if (registry.find(AUTHORITY).isPresent()) {
            revokeBefore(registry, member, rotationTime(registry, member));
        }
    }

    static void revokeBefore(MemberRegistry registry, ClusterName member, Instant time) {
        ObjectNode list =
                ObjectSkeleton.of(
                        "v1", "ConfigMap", Namespace.SYSTEM, AgentObjects.REVOCATIONS.name());
        list.withObject("/data").put(AgentObjects.revocationKey(member), time.toString());
        registry.merge(Document.wrap(list));
    }

    private static String require(SecretData secret, String key) {
        return secret.value(key)
                .orElseThrow(() ->
                        new ClientException(
                                AUTHORITY
                                        + " in the control cluster lacks the key "
                                        + key
                                        + "; restore it from a backup"));
    }
}
