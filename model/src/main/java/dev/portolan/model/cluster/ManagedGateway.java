package dev.portolan.model.cluster;

/**
 * The settings of the HAProxy gateway that Portolan runs in a member ({@code
 * MemberCluster.spec.managedGateway}).
 *
 * @param image the image of HAProxy
 * @param address {@code HOST:PORT} at which other members reach the gateway; empty for the
 *     addresses of its load balancer
 */
public record ManagedGateway(String image, String address) {
    public ManagedGateway {
        if (!address.isEmpty()) {
            GatewayStatus.requireAddress(address);
        }
    }
}
