package dev.portolan.replication.agent;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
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
     * Returns the UID of the PersistentVolume in the claim's directory. Empty if the claim is not
     * mounted on this node, and in a simulated member, whose volumes have no identity.
     */
    default Optional<String> volumeUid(Namespace namespace, String claim) {
        return Optional.empty();
    }

    /** Makes the node forget the file content that it has cached. A simulated member has none. */
    default void dropPageCache() {}

    /**
     * Returns true if a directory of the node exists, on another file system than a local one. A
     * simulated member has none.
     */
    default boolean hasSharedDirectory(String path) {
        return false;
    }

    /**
     * Returns the directories of a group's claims, by claim name.
     *
     * @throws ReplicationException if a claim is not mounted
     */
    default Map<String, Path> forGroup(VolumeGroup group) {
        return forClaims(group.namespace(), group.spec().claims());
    }

    /** Like {@link #forGroup}, for some claims. */
    default Map<String, Path> forClaims(Namespace namespace, List<String> claims) {
        Map<String, Path> directories = new HashMap<>();
        for (String claim : claims) {
            directories.put(
                    claim,
                    directory(namespace, claim)
                            .orElseThrow(() ->
                                    new ReplicationException(
                                            "claim "
                                                    + namespace
                                                    + "/"
                                                    + claim
                                                    + " is not mounted by any pod")));
        }
        return directories;
    }

    /**
     * Returns the directories of those claims that are mounted, under the keys of {@code claims}.
     */
    default Map<String, Path> mounted(Namespace namespace, Map<String, String> claims) {
        Map<String, Path> directories = new HashMap<>();
        claims.forEach((key, claim) ->
                directory(namespace, claim).ifPresent(path -> directories.put(key, path)));
        return directories;
    }
}
