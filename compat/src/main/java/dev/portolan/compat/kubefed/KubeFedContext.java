package dev.portolan.compat.kubefed;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Optional;

/** The other objects on which the translation of a KubeFed object depends. */
public interface KubeFedContext {
    /** Returns a FederatedNamespace, ReplicaSchedulingPreference, KubeFedConfig or Secret. */
    Optional<Document> get(ResourceKey key);

    /** Returns the FederatedTypeConfigs that are in effect. */
    List<Document> typeConfigs();

    /**
     * Returns true if an object that is not found does not exist. A directory of manifests is not
     * complete: the object may have been applied from elsewhere.
     */
    boolean isComplete();
}
