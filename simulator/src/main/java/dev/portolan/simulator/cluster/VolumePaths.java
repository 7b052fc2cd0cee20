package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Namespace;

import java.nio.file.Path;

/**
 * The directory layout of a simulated member: {@code volumes/NAMESPACE/CLAIM} and {@code
 * snapshots/NAMESPACE/NAME} under {@code root}. The path depends only on the claim's name, so a
 * recreated claim finds existing data, such as a restored replica.
 */
public record VolumePaths(Path root) {
    /** Returns a claim's directory, which may not exist. */
    public Path claim(Namespace namespace, String claim) {
        return resolve("volumes", namespace, claim);
    }

    /** Returns a VolumeSnapshot's directory, which may not exist. */
    public Path snapshot(Namespace namespace, String snapshot) {
        return resolve("snapshots", namespace, snapshot);
    }

    private Path resolve(String directory, Namespace namespace, String name) {
        Path base = root.resolve(directory);
        Path path = base.resolve(namespace.name()).resolve(name).normalize();
        if (!path.startsWith(base.resolve(namespace.name()))
                || path.getNameCount() != base.getNameCount() + 2) {
            throw new IllegalArgumentException(
                    "\"" + namespace + "/" + name + "\" is not a valid volume name");
        }
        return path;
    }
}
