package dev.portolan.control.placement;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.PlacementPlugin;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.List;

/**
 * A side effect that the scheduling loop requests. The loop does no I/O itself: its driver executes the effects and feeds the results back as {@link Input}s.
 */
public sealed interface Effect {
    /**
 * Commits a decision. The result is {@link Input.Answered} or {@link Input.Failed}.
 * @param news the event to record if the commit succeeds
 */
    record Commit(PlanCommitter.Commit commit, Tell news) implements Effect {}

    /**
 * Deletes a Placement or an expired template. Only a failure is reported back, as {@link Input.Failed}.
 */
    record Remove(ResourceKey placement, Revision expected) implements Effect {}

    /**
 * Updates the status of a policy, quota or Placement. Conflicts are not reported back, because the conflicting change arrives through the watch.
 */
    record WriteStatus(ResourceKey policy, Document content, Revision expected) implements Effect {}

    /**
 * Calls a placement plugin for a workload. The result is always {@link Input.Opined}, even if the call fails.
 */
    record Ask(
            ResourceKey placement,
            PlacementPlugin plugin,
            StoredObject template,
            List<MemberCluster> clusters)
            implements Effect {}

    /**
 * Records a Kubernetes Event.
 */
    record Tell(StoredObject about, EventSink.Severity severity, String reason, String message)
            implements Effect {}
}
