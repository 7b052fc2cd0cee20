package dev.portolan.model.policy;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;

import java.util.Optional;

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
}
