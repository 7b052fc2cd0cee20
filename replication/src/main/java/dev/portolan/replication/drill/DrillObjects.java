package dev.portolan.replication.drill;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/**
 * The objects in a member that concern one drill.
 *
 * @param owner the drill's VolumeDrill
 * @param policies all NetworkPolicies of the namespace
 * @param awaited the first of the pods' Namespace and configuration that has not been propagated to
 *     the member yet
 */
public record DrillObjects(
        Optional<Document> owner,
        List<Document> policies,
        List<Document> claims,
        List<Document> pods,
        Optional<ResourceKey> awaited) {
    public static final ResourceType NETWORK_POLICIES =
            new ResourceType("networking.k8s.io", "networkpolicies");

    public DrillObjects {
        policies = List.copyOf(policies);
        claims = List.copyOf(claims);
        pods = List.copyOf(pods);
    }
}
