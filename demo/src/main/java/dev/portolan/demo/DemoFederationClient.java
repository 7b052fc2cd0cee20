package dev.portolan.demo;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.ProtectedApplication;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The demo's read-only view of the members and the sample shop. It uses only the control cluster's
 * public API.
 */
final class DemoFederationClient {
    static final Namespace SHOP = Namespace.of("boutique");

    private final ControlClient client;

    DemoFederationClient(ControlClient client) {
        this.client = client;
    }

    List<MemberCluster> members() {
        return client.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                .map(MemberCluster::read)
                .toList();
    }

    boolean isReady(ClusterName member) {
        return members().stream()
                .anyMatch(candidate -> candidate.name().equals(member) && candidate.isReady());
    }

    List<Placement> placements() {
        return client.list(ResourceType.PLACEMENTS, SHOP).stream().map(Placement::read).toList();
    }

    Optional<Placement> placement(String name) {
        return client.find(ResourceType.PLACEMENTS, SHOP, name).map(Placement::read);
    }

    Optional<ProtectedApplication> database() {
        return client.find(ResourceType.PROTECTED_APPLICATIONS, SHOP, "orders")
                .map(ProtectedApplication::read);
    }

    /**
     * Returns the reason and message of the latest ProtectedApplication event whose reason has this
     * prefix.
     */
    String latestDatabaseEvent(String reasonPrefix) {
        return client.list(ResourceType.EVENTS, SHOP).stream()
                .filter(event ->
                        event.text("involvedObject", "kind").equals(ProtectedApplication.KIND)
                                && event.text("reason").startsWith(reasonPrefix))
                .max(Comparator.comparing(event -> event.text("lastTimestamp")))
                .map(event -> event.text("reason") + ": " + event.text("message"))
                .orElse("no matching event was recorded");
    }

    /** Counts the shop's replicas that are ready on their assigned clusters. */
    ReplicaReadiness readiness() {
        return ReplicaReadiness.of(placements());
    }
}
