package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.members.connect.SecretData;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.mover.PeerAuthority;

import java.util.Map;

/**
 * Issues the certificates with which the volume agents of different members authenticate each
 * other. The first join creates their authority, as a Secret of the control cluster.
 */
final class VolumeCertificates {
    static final ResourceKey MEMBER_SECRET =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "portolan-volumes");
    private static final ResourceKey AUTHORITY =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "volume-authority");

    private VolumeCertificates() {}

    /** Returns the Secret for a member's volume agents, with a new key. */
    static Document issue(MemberRegistry registry, ClusterName member) {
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
                        .issue(member);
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
