package dev.portolan.chaos.e2e;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Local PersistentVolumes on loop devices. Unlike the lab's hostPath volumes, they belong to one
 * node, bind late, and are formatted and mounted by the kubelet.
 */
final class LocalVolumes implements AutoCloseable {
    private static final long DEVICE_BYTES = 32 << 20;

    private final LabFederation federation;
    private final Path directory;
    private final List<String> devices = new ArrayList<>();

    LocalVolumes(LabFederation federation, Path directory) {
        this.federation = federation;
        this.directory = directory;
    }

    /** Gives a node one volume with a file system and one raw volume for each of {@code pods}. */
    void add(String member, String node, String storageClass, int pods) throws IOException {
        var manifests =
                new StringBuilder(
                        """
                        apiVersion: storage.k8s.io/v1
                        kind: StorageClass
                        metadata: {name: %s, labels: {test: local}}
                        provisioner: kubernetes.io/no-provisioner
                        volumeBindingMode: WaitForFirstConsumer
                        allowVolumeExpansion: true
                        """
                                .formatted(storageClass));
        for (int i = 0; i < pods; i++) {
            for (String mode : List.of("Filesystem", "Block")) {
                String device = attach();
                manifests.append(
                        """
                        ---
                        apiVersion: v1
                        kind: PersistentVolume
                        metadata: {name: local-%d, labels: {test: local}}
                        spec:
                          capacity: {storage: 32Mi}
                          accessModes: [ReadWriteOnce]
                          storageClassName: %s
                          volumeMode: %s
                          local: {path: %s}
                          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}
                        """
                                .formatted(devices.size(), storageClass, mode, device, node));
            }
        }
        federation.member(member).apply(manifests.toString());
    }

    private String attach() throws IOException {
        Path image = Files.createTempFile(directory, "disk", ".img");
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(DEVICE_BYTES);
        }
        devices.add(losetup("--find", "--show", image.toString()));
        return devices.getLast();
    }

    /** Deletes the volumes, which waits until their claims are gone, and detaches the devices. */
    @Override
    public void close() {
        LabFederation.inEachMember(member ->
                federation
                        .member(member)
                        .run("delete", "pv,storageclass", "-l", "test=local", "--timeout=120s"));
        for (String device : devices) {
            // The kubelet holds a raw volume open with a second loop device, which a power cut
            // leaves behind.
            losetup("--noheadings", "--output=NAME", "--associated", device)
                    .lines()
                    .forEach(lock -> losetup("--detach", lock));
            losetup("--detach", device);
        }
    }

    private static String losetup(String... arguments) {
        return CommandResult.run(
                        Stream.concat(Stream.of("losetup"), Stream.of(arguments)).toList(), "")
                .success();
    }
}
