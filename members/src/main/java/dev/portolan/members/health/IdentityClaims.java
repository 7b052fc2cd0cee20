package dev.portolan.members.health;

import dev.portolan.model.cluster.ClusterName;

/** The port through which a member claims its cluster's identity; see {@link ClusterIdentities}. */
@FunctionalInterface
public interface IdentityClaims {
    /** Grants the identity to the member unless another one holds it, and returns the holder. */
    ClusterName claim(ClusterName member, String id) throws InterruptedException;
}
