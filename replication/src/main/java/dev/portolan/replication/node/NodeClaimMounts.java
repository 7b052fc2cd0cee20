package dev.portolan.replication.node;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.ClaimMounts;
import dev.portolan.replication.linux.FileSystemMagic;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the directory or block device at which the kubelet has mounted a claim on this node. A
 * claim counts as mounted only while a pod that uses it has a sandbox: before and after, the same
 * path may be an empty directory of the node. Thread-safe.
 */
public final class NodeClaimMounts implements ClaimMounts {
    private record Mount(PodCgroup pod, String claim) {}

    private record Volume(String uid, Path directory) {}

    private final NodeApi api;
    private final NodeFiles node;
    private final LocalPods pods;

    /** Lets snapshots go on while the API server is down. A pod's claims cannot be rebound. */
    private final Map<Mount, Volume> resolved = new ConcurrentHashMap<>();

    public NodeClaimMounts(NodeApi api, NodeFiles node, LocalPods pods) {
        this.api = api;
        this.node = node;
        this.pods = pods;
    }

    @Override
    public Optional<Path> directory(Namespace namespace, String claim) {
        return mounted(namespace, claim).map(Volume::directory);
    }

    @Override
    public Optional<String> volumeUid(Namespace namespace, String claim) {
        return mounted(namespace, claim).map(Volume::uid);
    }

    @Override
    public boolean hasSharedDirectory(String path) {
        try (Inode directory = Inode.ofTrusted(node.followLinks(node.resolve(path)))) {
            return directory.status().type() == FileType.DIRECTORY
                    && !FileSystemMagic.isLocal(directory.fileSystemType());
        } catch (IOException _) {
            return false; // It is missing, or the storage refuses this node.
        }
    }

    @Override
    public void dropPageCache() {
        try {
            Files.writeString(Path.of("/proc/sys/vm/drop_caches"), "1");
        } catch (IOException e) {
            throw new ReplicationException("cannot drop the node's page cache", e);
        }
    }

    private Optional<Volume> mounted(Namespace namespace, String claim) {
        resolved.keySet().removeIf(mount -> !mount.pod().exists());
        return pods.using(namespace, List.of(claim)).stream()
                .filter(pod -> pod.hasSandbox() && !pod.isTerminating())
                .findFirst()
                .map(pod -> {
                    var mount = new Mount(pod.cgroup().orElseThrow(), claim);
                    Volume volume = resolved.get(mount);
                    if (volume == null) {
                        volume = resolve(pod.object(), claim);
                        resolved.put(mount, volume);
                    }
                    return volume;
                });
    }

    private Volume resolve(Document pod, String claim) {
        Document claimObject =
                require(new ResourceKey(ResourceType.VOLUME_CLAIMS, pod.namespace(), claim));
        String name = claimObject.text("spec", "volumeName");
        // A tenant can name any volume in a claim. Only the volume's own reference proves the
        // binding.
        Document volume =
                Optional.of(name)
                        .filter(text -> claimObject.text("status", "phase").equals("Bound"))
                        .map(bound -> require(ResourceKey.of(ResourceType.VOLUMES, bound)))
                        .filter(found ->
                                found.text("spec", "claimRef", "uid").equals(claimObject.uid()))
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "claim " + claim + " is not bound to a volume"));
        return new Volume(volume.uid(), locate(pod, claim, name, volume));
    }

    private Path locate(Document pod, String claim, String name, Document volume) {
        boolean isBlock = volume.text("spec", "volumeMode").equals("Block");
        if (volume.has("spec", "hostPath")) {
            return hostPath(claim, volume);
        }
        Path plugins =
                node.resolve(
                        node.kubeletDirectory()
                                + "/pods/"
                                + pod.uid()
                                + (isBlock ? "/volumeDevices" : "/volumes"));
        // The other directories hold ConfigMaps and the like, under names that the tenant chooses.
        for (String plugin : List.of("csi", "local-volume", "nfs", "iscsi", "fc")) {
            Path directory = plugins.resolve("kubernetes.io~" + plugin).resolve(name);
            if (isBlock && Files.isSymbolicLink(directory)) {
                return node.followLinks(directory);
            }
            if (Files.isDirectory(directory)) {
                return plugin.equals("csi") ? directory.resolve("mount") : directory;
            }
        }
        throw new ReplicationException(
                "the volume of claim %s is not below %s; join the member with --kubelet-dir"
                        .formatted(claim, node.onNode(plugins)));
    }

    /**
     * Without a type, the runtime creates the directory for the first container that mounts it,
     * which is after the gate.
     */
    private Path hostPath(String claim, Document volume) {
        Path path = node.resolve(volume.text("spec", "hostPath", "path"));
        try {
            return volume.text("spec", "hostPath", "type").isEmpty()
                            && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)
                    ? Files.createDirectories(path)
                    : path;
        } catch (IOException e) {
            throw new ReplicationException("cannot create the directory of claim " + claim, e);
        }
    }

    private Document require(ResourceKey key) {
        return api.get(key).orElseThrow(() -> new ReplicationException(key + " does not exist"));
    }
}
