package dev.portolan.model.gateway;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.GatewayStatus;

import java.util.List;

/**
 * The federation as one member's gateway sees it.
 *
 * @param members all members, including {@code self}
 */
public record GatewayPeers(ClusterName self, List<Peer> members) {
    public GatewayPeers {
        members = List.copyOf(members);
    }

    /**
     * One member.
     *
     * @param identity the common name in its gateway's certificate; empty without a gateway. A
     *     member that joins again gets another, which revokes the earlier certificates.
     * @param addresses each {@code HOST:PORT} of its gateway
     */
    public record Peer(ClusterName name, String identity, List<String> addresses) {
        public Peer {
            if (!identity.matches("[a-z0-9-]{0,63}")) {
                throw new IllegalArgumentException(
                        "the identity of " + name + " is not a DNS label");
            }
            addresses = List.copyOf(addresses);
            addresses.forEach(GatewayStatus::requireAddress);
        }
    }

    /**
     * Returns the domain of a gateway. A caller puts a route's ID before it, as the TLS server
     * name.
     */
    public static String domainOf(String identity) {
        return identity + ".gateway.portolan.internal";
    }

    /** Returns the other members whose gateways take calls. */
    public List<Peer> callable() {
        return members.stream()
                .filter(peer ->
                        !peer.name().equals(self)
                                && !peer.identity().isEmpty()
                                && !peer.addresses().isEmpty())
                .toList();
    }
}
