package dev.portolan.model.placement;

import com.google.common.primitives.Longs;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The reason why a Placement keeps members that no policy asks for.
 *
 * @param removal the removal that waits; empty if no policy selects the object
 */
public record PlacementHold(Reason reason, Optional<PendingRemoval> removal) {
    public static final PlacementHold NOT_SELECTED =
            new PlacementHold(Reason.NotSelected, Optional.empty());

    /** The time for which an indirect removal waits for the next edit. */
    public static final Duration EDIT_DELAY = Duration.ofSeconds(10);

    /**
     * The most replicas that an indirect removal stops, without replacement, unless it is approved.
     */
    public static final int MAX_UNAPPROVED_REPLICAS = 10;

    /** The annotation of a policy that approves its pending removals up to a revision. */
    public static final String APPROVAL_ANNOTATION = "portolan.dev/approve-removals";

    /** The kind of hold, which is also the reason of the event and of {@code Scheduled=False}. */
    public enum Reason {
        NotSelected,
        RemovalDelayed,
        RemovalNeedsApproval
    }

    /** The edit that has led to a removal. */
    public enum Trigger {
        PolicyEdit,
        MemberEdit
    }

    /**
     * A removal that the scheduler has decided on, but not committed.
     *
     * @param policy the policy that now selects the object, as in {@link Placement.Spec#policy}
     * @param members the members that would lose their copy, or replicas of it
     * @param stoppedReplicas the replicas that would start nowhere else
     * @param revision the store revision that an approval must have reached
     */
    public record PendingRemoval(
            Trigger trigger,
            String policy,
            List<ClusterName> members,
            int stoppedReplicas,
            Revision revision) {
        public PendingRemoval {
            members = List.copyOf(members);
        }

        /**
         * Returns true if a policy's annotation covers the removal. Any text but a revision covers
         * none.
         */
        public boolean isApprovedBy(Document stored) {
            Long approved =
                    Longs.tryParse(stored.text("metadata", "annotations", APPROVAL_ANNOTATION));
            return approved != null && approved >= revision.value();
        }

        public String describe() {
            return "an edit of %s %s %s"
                    .formatted(
                            trigger == Trigger.PolicyEdit ? policy : "a member",
                            stoppedReplicas == 0
                                    ? "removes it from"
                                    : "stops "
                                            + MessageText.count(stoppedReplicas, "replica")
                                            + " in",
                            MessageText.list(members));
        }
    }

    public PlacementHold {
        if (removal.isEmpty() != (reason == Reason.NotSelected)) {
            throw new IllegalArgumentException(
                    "a hold has a removal unless its reason is NotSelected");
        }
    }

    /** Returns the message of the condition and the event. */
    public String describe() {
        return switch (reason) {
            case NotSelected ->
                    "no policy selects it any more, so its copies stay as they are and do not fail"
                            + " over; select it again, or delete it";
            case RemovalDelayed ->
                    removal.orElseThrow().describe()
                            + "; this waits "
                            + EDIT_DELAY.toSeconds()
                            + " s for further edits";
            case RemovalNeedsApproval ->
                    removal.orElseThrow().describe() + "; undo the edit, or run `portolan approve`";
        };
    }
}
