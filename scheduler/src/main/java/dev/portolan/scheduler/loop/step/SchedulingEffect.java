package dev.portolan.scheduler.loop.step;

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
 * A side effect that the scheduling loop requests. The loop does no I/O itself: its driver executes
 * the effects and feeds the results back as {@link SchedulingInput}s.
 */
public sealed interface SchedulingEffect {
    /**
     * Commits a decision. The result is {@link SchedulingInput.CommitCompleted} or {@link
     * SchedulingInput.WriteFailed}.
     *
     * @param event the event to record if the commit succeeds
     * @param isRepeat whether the event says nothing new, and is only logged
     */
    record Commit(PlanCommitter.Commit commit, RecordEvent event, boolean isRepeat)
            implements SchedulingEffect {}

    /**
     * Deletes a Placement or an expired template. Only a failure is reported back, as {@link
     * SchedulingInput.WriteFailed}.
     */
    record Delete(ResourceKey key, Revision expectedRevision) implements SchedulingEffect {}

    /**
     * Updates the status of a policy, quota or Placement. Conflicts are not reported back, because
     * the conflicting change arrives through the watch.
     */
    record WriteStatus(ResourceKey key, Document content, Revision expectedRevision)
            implements SchedulingEffect {}

    /**
     * Calls a placement plugin for a workload. The result is always {@link
     * SchedulingInput.PluginResponded}, even if the call fails.
     */
    record CallPlugin(
            ResourceKey placement,
            PlacementPlugin plugin,
            StoredObject template,
            List<MemberCluster> clusters)
            implements SchedulingEffect {}

    /** Records a Kubernetes Event. */
    record RecordEvent(
            StoredObject involvedObject, EventSink.Severity severity, String reason, String message)
            implements SchedulingEffect {}
}
