package dev.portolan.model.workload;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Set;

/**
 * The metadata of the rollout history that the control cluster keeps for workloads. Each member
 * numbers its own revisions.
 */
public final class RolloutHistory {
    /** The workloads that replace their pods in a rollout. */
    public static final Set<ResourceType> WORKLOAD_TYPES =
            Set.of(ResourceType.DEPLOYMENTS, ResourceType.STATEFUL_SETS, ResourceType.DAEMON_SETS);

    /** The annotation with the revision of a Deployment or ReplicaSet, as in Kubernetes. */
    public static final String DEPLOYMENT_REVISION = "deployment.kubernetes.io/revision";

    /**
     * The annotation with the current revision of a StatefulSet or DaemonSet. On a Deployment's
     * copy, it has the template's revision.
     */
    public static final String REVISION = "portolan.dev/rollout-revision";

    /** The label of a ReplicaSet or ControllerRevision that records a revision. */
    public static final String LABEL = "portolan.dev/rollout-history";

    private RolloutHistory() {}

    /** Returns the number of a stored Deployment's current revision. */
    public static long numberOfDeployment(Document deployment) {
        return deployment.at("metadata", "annotations", DEPLOYMENT_REVISION).asLong(1);
    }

    /** Returns true if the object records a revision, and so is not a template. */
    public static boolean isEntry(StoredObject object) {
        ResourceType type = object.key().type();
        return (type.equals(ResourceType.REPLICA_SETS)
                        || type.equals(ResourceType.CONTROLLER_REVISIONS))
                && object.content().has("metadata", "labels", LABEL);
    }
}
