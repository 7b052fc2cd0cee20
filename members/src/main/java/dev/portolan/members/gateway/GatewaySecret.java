package dev.portolan.members.gateway;

import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The part of a gateway's configuration that does not depend on services.
 *
 * @param authority the certificate that signs those of all gateways, as PEM
 * @param certificate the gateway's own certificate and its key, as PEM
 */
public record GatewaySecret(GatewayPeers peers, String authority, String certificate) {
    private static final String KEY = "gateway.json";

    /**
     * Returns a member's configuration; empty until the leader has issued its certificate.
     *
     * @param objects looks up the control cluster's objects
     */
    public static Optional<GatewaySecret> of(
            ClusterName self,
            Collection<MemberCluster> members,
            Function<ResourceKey, Optional<Document>> objects) {
        Function<ClusterName, Optional<Document>> secrets =
                objects.compose(MemberAuthority.GATEWAYS::secretOf);
        return secrets.apply(self)
                .map(SecretData::new)
                .map(own -> {
                    List<GatewayPeers.Peer> peers =
                            members.stream()
                                    .map(member ->
                                            new GatewayPeers.Peer(
                                                    member.name(),
                                                    secrets.apply(member.name())
                                                            .map(Document::uid)
                                                            .orElse(""),
                                                    member.managedGatewayAddresses()))
                                    .toList();
                    return new GatewaySecret(
                            new GatewayPeers(self, peers),
                            own.value("ca.crt").orElse(""),
                            own.value("tls.crt").orElse("") + own.value("tls.key").orElse(""));
                });
    }

    /** Reverses {@link #toSecret}. */
    static GatewaySecret read(Document secret) {
        return secret.decodeCached(
                GatewaySecret.class,
                _ ->
                        Document.parse(new SecretData(secret).value(KEY).orElse(""))
                                .read(GatewaySecret.class));
    }

    /** Returns true if one Secret can replace the other without undoing a revocation. */
    public static boolean trustSamePeers(Document one, Document other) {
        try {
            return read(one).peers.equals(read(other).peers)
                    && read(one).authority.equals(read(other).authority);
        } catch (DocumentException _) {
            return false; // The resume repairs an edited Secret.
        }
    }

    public Document toSecret() {
        return SecretData.create(GatewayObjects.SECRET, Map.of(KEY, Json.tree(this).toString()));
    }

    /** Omits the private key, so that it cannot reach a log. */
    @Override
    public String toString() {
        return "GatewaySecret[" + peers + "]";
    }
}
