package dev.portolan.scheduler.loop.step;

import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.Optional;

/**
 * An input to the scheduling loop: data from the store, a change of leadership, a timer, or the
 * result of a {@link SchedulingEffect}.
 */
public sealed interface SchedulingInput {
    /** A full listing of the store at one revision. Replaces the loop's cached state. */
    record Listed(Revision revision, List<StoredObject> objects) implements SchedulingInput {
        public Listed {
            objects = List.copyOf(objects);
        }
    }

    /** Watch events, in revision order. */
    record Changed(List<WatchEvent> events) implements SchedulingInput {
        public Changed {
            events = List.copyOf(events);
        }
    }

    /**
     * This node gained or lost the leadership.
     *
     * @param term the term in which this node leads, or empty on a follower
     */
    record LeadershipChanged(Optional<Term> term) implements SchedulingInput {}

    /** The wake-up time that the previous step requested has arrived. */
    record TimerFired() implements SchedulingInput {}

    /** The state machine accepted or refused a commit. */
    record CommitCompleted(SchedulingEffect.Commit effect, PlanCommitter.Outcome outcome)
            implements SchedulingInput {}

    /**
     * A plugin call ended with a response or an error.
     *
     * @param templateRevision the revision of the template that was sent to the plugin
     */
    record PluginResponded(
            ResourceKey placement, Revision templateRevision, PluginResponse response)
            implements SchedulingInput {}

    /** A commit or deletion failed, or its outcome is unknown. */
    record WriteFailed(ResourceKey key, String reason) implements SchedulingInput {}
}
