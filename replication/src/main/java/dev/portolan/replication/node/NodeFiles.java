package dev.portolan.replication.node;

import java.nio.file.Path;

/**
 * The node's file system as the agent's container sees it.
 *
 * @param root the node's root directory
 * @param cgroupDirectory the mount point of the cgroups on the node
 * @param kubeletDirectory the kubelet's {@code --root-dir} on the node
 */
public record NodeFiles(Path root, String cgroupDirectory, String kubeletDirectory) {
    /** Returns the node of a privileged pod with {@code hostPID}. */
    public static NodeFiles ofHost(String kubeletDirectory) {
        return new NodeFiles(Path.of("/proc/1/root"), "/sys/fs/cgroup", kubeletDirectory);
    }

    /** Returns the agent's path for an absolute path of the node. */
    Path resolve(String nodePath) {
        return root.resolve(nodePath.replaceFirst("^/+", ""));
    }

    /** Returns the node's absolute path for a path below {@link #root}. */
    String onNode(Path path) {
        return "/" + root.relativize(path);
    }
}
