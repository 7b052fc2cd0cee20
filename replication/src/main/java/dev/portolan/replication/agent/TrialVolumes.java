package dev.portolan.replication.agent;

import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Mounts a member's storage on this node for trial restores. Calls block, and throw {@link
 * dev.portolan.replication.ReplicationException} if they fail. Thread-safe for different groups.
 */
public interface TrialVolumes {
    /**
     * Mounts each claim that is bound, and a temporary volume of the same class in place of any
     * other. Leaves out a claim for which neither is possible. Call {@link #cleanUp} afterwards.
     *
     * @return the directories that are mounted at the time of each call, by claim name
     */
    Supplier<Map<String, Path>> mount(
            GroupName group,
            List<VolumeGroup.ClaimStorage> claims,
            StorageSnapshots.Deadline deadline);

    /** Deletes the temporary objects of a group's trials, whichever agent made them. */
    void cleanUp(GroupName group);
}
