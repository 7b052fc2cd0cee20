package dev.portolan.replication.bucket;

import com.google.common.collect.Streams;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The object that makes a backup exist. It names the data objects, which backups share.
 *
 * @param epoch the epoch of a volume group's snapshot; zero for the control cluster
 * @param size a measure of the content, which shows a loss of data
 * @param digest the SHA-256 of a volume group's manifest; empty for the control cluster
 * @param salt a part of each data object's name. It changes after damage, so that the same content
 *     gets a new object.
 * @param lockedUntil the time until which all objects of the backup are locked
 * @param content the objects whose concatenation is the manifest, or the control cluster's archive
 * @param extents the objects whose concatenation locates the manifest's pages in the packs
 */
public record BackupIndex(
        long epoch,
        long size,
        String digest,
        String salt,
        Optional<Instant> lockedUntil,
        List<String> content,
        List<String> extents,
        List<Pack> packs) {
    /**
     * An object with pages.
     *
     * @param usedPages the number of its pages that this backup needs
     */
    public record Pack(String name, int pages, int usedPages) {}

    public BackupIndex {
        content = List.copyOf(content);
        extents = List.copyOf(extents);
        packs = List.copyOf(packs);
    }

    /** Returns the names of all data objects. */
    public Stream<String> objects() {
        return Streams.concat(content.stream(), extents.stream(), packs.stream().map(Pack::name));
    }
}
