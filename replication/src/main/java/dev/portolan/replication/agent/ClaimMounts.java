package dev.portolan.replication.agent;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves PersistentVolumeClaims to the directories at which the agent can access their volumes.
 */
@FunctionalInterface
public interface ClaimMounts {
    /** Returns the claim's directory, or empty if it is not mounted on this node. */
    Optional<Path> directory(Namespace namespace, String claim);

    /**
     * Returns the directories of a group's claims, by claim name.
     *
     * @throws ReplicationException if a claim is not mounted
     */
    default Map<String, Path> forGroup(VolumeGroup group) {
        Map<String, Path> directories = new HashMap<>();
        for (String claim : group.spec().claims()) {
            directories.put(
                    claim,
                    directory(group.namespace(), claim)
                            .orElseThrow(() ->
                                    new ReplicationException(
                                            "claim "
                                                    + group.namespace()
                                                    + "/"
                                                    + claim
                                                    + " is not mounted by any pod")));
        }
        return directories;
    }
}
