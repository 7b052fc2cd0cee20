package dev.portolan.replication.node;

import dev.portolan.replication.ReplicationException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The node's file system as the agent's container sees it.
 *
 * @param root the node's root directory
 * @param cgroupDirectory the mount point of the cgroups on the node
 * @param kubeletDirectory the kubelet's {@code --root-dir} on the node
 */
public record NodeFiles(Path root, String cgroupDirectory, String kubeletDirectory) {
    private static final int MAX_LINKS = 8;

    /** Returns the node of a privileged pod with {@code hostPID}. */
    public static NodeFiles ofHost(String kubeletDirectory) {
        return new NodeFiles(Path.of("/proc/1/root"), "/sys/fs/cgroup", kubeletDirectory);
    }

    /** Returns the agent's path for an absolute path of the node. */
    Path resolve(String nodePath) {
        return root.resolve(nodePath.replaceFirst("^/+", ""));
    }

    /**
     * Follows the symbolic links at the end of a path. The kernel would resolve an absolute one in
     * the agent's container, and not on the node.
     *
     * @throws ReplicationException if a link is unreadable or part of a loop
     */
    Path followLinks(Path path) {
        Path current = path;
        try {
            for (int i = 0; i < MAX_LINKS; i++) {
                if (!Files.isSymbolicLink(current)) {
                    return current;
                }
                Path target = Files.readSymbolicLink(current);
                current =
                        target.isAbsolute()
                                ? resolve(target.toString())
                                : current.resolveSibling(target);
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot read the link " + onNode(current), e);
        }
        throw new ReplicationException(onNode(path) + " leads through too many links");
    }

    /** Returns the node's absolute path for a path below {@link #root}. */
    String onNode(Path path) {
        return "/" + root.relativize(path);
    }
}
