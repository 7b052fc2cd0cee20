package dev.portolan.members;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/**
 * The unique identity of a federation: the UID of its namespace {@code portolan-system}. Every
 * object propagated to a member cluster has it in the label {@code portolan.dev/federation}.
 */
public record FederationUid(String value) {
    public FederationUid {
        if (!value.matches("[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?")) {
            throw new IllegalArgumentException(
                    "federation UID \"" + value + "\" is not a valid label value");
        }
    }

    @Override
    public String toString() {
        return value;
    }

    /** Returns the key of the Lease that this federation's leader renews in each member. */
    public ResourceKey leaderLease() {
        return new ResourceKey(ResourceType.LEASES, Namespace.SYSTEM, "portolan-leader-" + value);
    }
}
