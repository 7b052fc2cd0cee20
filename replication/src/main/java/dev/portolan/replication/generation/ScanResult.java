package dev.portolan.replication.generation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The outcome of one pass over a group's volumes, with which the next pass compares them.
 *
 * @param manifestFile empty before the first pass
 * @param unsure the positions of the entries that a later pass must visit even if they have not
 *     changed since: those without a stamp, except directories, and all names of a file that has
 *     several
 */
record ScanResult(
        Optional<Path> manifestFile,
        List<ManifestReader.Checkpoint> checkpoints,
        ChangeStamps stamps,
        BitSet unsure) {
    /** Returns a stored generation, or none, as the base of a first pass. */
    static ScanResult of(Optional<Path> manifestFile, ChangeStamps stamps) {
        return new ScanResult(manifestFile, List.of(), stamps, new BitSet());
    }

    ManifestReader open() throws IOException {
        return ManifestReader.open(manifestFile, checkpoints);
    }

    long heapBytes() {
        return stamps.heapBytes()
                + checkpoints.stream().mapToLong(each -> each.path().heapBytes()).sum();
    }
}
