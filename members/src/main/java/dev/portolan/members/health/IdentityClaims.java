package dev.portolan.members.health;

import dev.portolan.model.cluster.ClusterName;

import java.util.Optional;

/** The port through which a member claims its cluster's identity; see {@link ClusterIdentities}. */
@FunctionalInterface
public interface IdentityClaims {
    /**
     * Grants the identity to the member unless another one holds it, and returns the holder; empty
     * if the claim could not be stored.
     */
    Optional<ClusterName> tryClaim(ClusterName member, String id);
}
