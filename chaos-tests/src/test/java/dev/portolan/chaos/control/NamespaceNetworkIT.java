package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.net.DatagramSocket;
import java.net.InetAddress;

@Tag("long")
class NamespaceNetworkIT {
    @Test
    void skipsARangeThatAnotherProcessHasReserved() throws Exception {
        ExternalPrograms.require("ip");
        assumeTrue(NamespaceNetwork.isAvailable(), "network namespaces need root");
        try (var first = NamespaceNetwork.create()) {
            int next = (subnetOf(first) + 1) % 40;
            try (var _ = new DatagramSocket(7_200 + next, InetAddress.getLoopbackAddress());
                    var second = NamespaceNetwork.create()) {
                assertThat(subnetOf(second)).isNotIn(subnetOf(first), next);
            }
        }
    }

    private static int subnetOf(NamespaceNetwork network) {
        return Byte.toUnsignedInt(
                        InetAddress.ofLiteral(network.raftAddress(1).host()).getAddress()[1])
                - 200;
    }
}
