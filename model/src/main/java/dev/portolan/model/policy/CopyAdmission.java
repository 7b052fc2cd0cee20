package dev.portolan.model.policy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The control cluster's admission of a copy that tenants' overrides have changed. A member that
 * joins or a policy that goes can yield a copy that no write has shown to admission. Thread-safe.
 */
@FunctionalInterface
public interface CopyAdmission {
    CopyAdmission NONE = (_, _, _) -> Optional.empty();

    /**
     * Returns the reason why the authors of the rules could not write the member's copy themselves.
     * May block on webhooks.
     */
    Optional<String> denial(Document template, Overrides overrides, MemberCluster member);

    /**
     * Returns those denials that are known without a call to any server, by member. A protected
     * workload must not fail over to these members.
     */
    default Map<ClusterName, String> knownDenials(
            Document template, Supplier<Overrides> overrides, Collection<MemberCluster> members) {
        return Map.of();
    }
}
