package dev.portolan.chaos.federation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.RecoveryOperation;

/**
 * One thing that the operator does, or that happens to the federation. Any list of acts is a valid
 * story: an act whose object or backup is missing does nothing.
 */
sealed interface Act {
    /** Applies the manifests of a member or an application, and so undoes all edits to them. */
    record Apply(String name) implements Act {}

    record Create(Document object) implements Act {}

    /** Sets the field at a JSON pointer. The value {@code null} removes it. */
    record Edit(ResourceKey key, String pointer, String json) implements Act {}

    record Delete(ResourceKey key) implements Act {}

    /**
     * Deletes all objects of a type in the applications' namespace, and at once creates them again.
     */
    record Recreate(ResourceType type) implements Act {}

    /** Runs {@code kubectl label memberclusters --all tier-}. */
    record UnlabelMembers() implements Act {}

    /** Moves the protected application. */
    record Recover(RecoveryOperation.Type type, String target) implements Act {}

    record BackUp() implements Act {}

    /** Replaces the control cluster with one from a backup; the newest has the age 0. */
    record Restore(int age) implements Act {}

    /**
     * Starts the control cluster from the disks that it had at the time of a backup, without
     * telling it.
     */
    record RollBackDisks(int age) implements Act {}

    /** Approves the removals that wait for it. */
    record Approve() implements Act {}

    record Pause() implements Act {}

    /** Makes templates of all copies that are newer than a restored state. */
    record TakeOver() implements Act {}

    /** Asks to end a pause, and waits for the answer. */
    record Resume() implements Act {}

    /** Runs a second control cluster from a backup, beside the first. */
    record Rehearse(int age, int seconds) implements Act {}

    /** Elects a new leader after a time without one. The old one runs on for a moment. */
    record ChangeLeader(int secondsWithout) implements Act {}

    record Outage(String member, VirtualMember.Fault fault, int seconds) implements Act {}

    record Wait(int seconds) implements Act {}

    static Act drain(String member) {
        return new Edit(
                MemberCluster.key(new ClusterName(member)),
                "/spec/taints",
                "[{\"key\": \"portolan.dev/drained\", \"effect\": \"NoExecute\"}]");
    }
}
