package dev.portolan.replication.pages;

import java.nio.file.Path;

/**
 * The resources that the stores of one volume agent share.
 *
 * @param heap for what grows with a volume: the state of its packs, and the names and stamps of its
 *     files
 * @param disk for the stored pages, and the copies of unreplicated writes
 */
public record StoreBudget(NamespaceShares heap, NamespaceShares disk) {
    /** Returns half of this JVM's heap, and the file system of an existing directory. */
    public static StoreBudget of(Path directory) {
        return of(Runtime.getRuntime().maxMemory() / 2, _ -> directory.toFile().getUsableSpace());
    }

    public static StoreBudget of(long heapBytes, NamespaceShares.Capacity disk) {
        return new StoreBudget(
                new NamespaceShares(
                        used -> heapBytes - used,
                        "the volume agent's memory; protect fewer files, or give the agent more"
                                + " memory"),
                new NamespaceShares(
                        disk,
                        "the disk; lower the policy's retention, purge retained copies, discard"
                                + " unreplicated writes, or free space on the node"));
    }
}
