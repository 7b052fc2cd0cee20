package dev.portolan.propagation.pause;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.WriteAuthority.Request;
import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.members.gateway.GatewaySecret;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

final class PauseGateTest {
    private static final ClusterName FRA = new ClusterName("fra");

    @ParameterizedTest
    @CsvSource({
        "ams, Silent, true",
        "ams, OtherLeader, false",
        "ams, LeaseNotExpired, false",
        "ams, NotJoined, false",
        "fra, NoLease, false"
    })
    void aStaleControlClusterLeadsAloneOnlyWithProof(
            String member, Blocker.Reason reason, boolean expected) {
        var preview =
                ControlState.Preview.EMPTY.withBlockers(
                        List.of(new Blocker(new ClusterName(member), reason, "")));
        ControlState control =
                ControlState.INITIAL.withStatus(
                        ControlState.INITIAL.status().withPreview(Optional.of(preview)));

        assertThat(PauseGate.leadsAlone(control, FRA)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"current, true", "revoked, false"})
    void aRenewedCertificateMustNotUndoARevocation(String identity, boolean expected) {
        var write =
                new Request(
                        FRA,
                        GatewayObjects.SECRET,
                        secret("current", "old"),
                        secret(identity, "renewed"));

        assertThat(PauseGate.servesTraffic(write)).isEqualTo(expected);
    }

    private static Optional<Document> secret(String identity, String certificate) {
        var peers = new GatewayPeers(FRA, List.of(new GatewayPeers.Peer(FRA, identity, List.of())));
        return Optional.of(new GatewaySecret(peers, "authority", certificate).toSecret());
    }
}
