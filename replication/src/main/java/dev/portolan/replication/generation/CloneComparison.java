package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.GenerationStore.FULL_READ_PERIOD;
import static dev.portolan.replication.generation.ManifestEntry.SEGMENT_BYTES;
import static dev.portolan.replication.generation.ManifestEntry.SEGMENT_PAGES;
import static dev.portolan.replication.pages.PageDigest.PAGE_BYTES;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import dev.portolan.replication.linux.OpenFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.BitSet;

/**
 * Finds the pages that a file's new clone shares with its kept one. Nothing writes to a clone, and
 * a write to the file moves a shared block elsewhere. If both clones have the same disk address at
 * the same offset, they therefore have the same bytes, whatever happened to the file or its name.
 *
 * <p>The previous manifest has the digests of such pages only if it has those that the kept clone
 * was read as. A fingerprint proves that. Not thread-safe.
 */
final class CloneComparison {
    private static final int BLOCKS_PER_PAGE = PAGE_BYTES / OpenFile.BLOCK_BYTES;

    private final KeptClones kept;
    private final FileDigester.Source clone;
    private final Hasher fingerprint = Hashing.sha256().newHasher();
    private final KeptClones.@Nullable Clone old;
    private final boolean skips;
    private final long fullReadDue;
    private final BitSet shared = new BitSet();
    private long wrongPages;

    /**
     * @param previous a reader of the previous manifest, which this may move past the file
     */
    CloneComparison(
            KeptClones kept, FileDigester.Source clone, ManifestReader previous, long generation)
            throws IOException {
        this.kept = kept;
        this.clone = clone;
        KeptClones.Clone found = kept.find(clone.path());
        boolean comparable =
                found != null
                        && found.status().fileSystem() == clone.file().status().fileSystem()
                        && found.fingerprint().equals(fingerprintIn(previous, clone.path()));
        old = comparable ? found : null;
        skips = old != null && generation < old.fullReadDue();
        // The path's hash spreads the full reads of a volume's files over the period.
        long delay = Math.floorMod(clone.path().hashCode() - generation - 1, FULL_READ_PERIOD);
        fullReadDue = (skips && old != null) ? old.fullReadDue() : generation + 1 + delay;
    }

    private static HashCode fingerprintIn(ManifestReader entries, EntryPath path)
            throws IOException {
        Hasher hasher = Hashing.sha256().newHasher();
        boolean more = entries.advanceTo(path);
        // A directory in the file's place may hold that very file.
        while (more && path.contains(entries.path()) && entries.path().depth() == path.depth()) {
            add(hasher, entries.pages());
            more = entries.next();
        }
        return hasher.hash();
    }

    /** Leaves out a segment of zeros, which may have no entry. */
    private static void add(Hasher hasher, PageDigests pages) {
        if (pages.count() > 0) {
            hasher.putInt(pages.count())
                    .putInt(pages.runs().limit())
                    .putBytes(pages.runs().duplicate())
                    .putBytes(pages.digests().duplicate());
        }
    }

    /** Returns the pages of a segment, counted from its start, that need not be read. */
    BitSet unchangedPages(long segment) {
        shared.clear();
        if (old != null) {
            long start = segment * SEGMENT_BYTES;
            long commonBytes = Math.min(clone.sizeBytes(), old.status().sizeBytes());
            int bytes = Math.clamp(commonBytes - start, 0, (int) SEGMENT_BYTES);
            long[] before = kept.sharedBlocks(old, start, bytes);
            long[] after = clone.file().sharedBlocks(start, bytes);
            shared.set(0, before.length / BLOCKS_PER_PAGE);
            for (int block = 0; block < before.length; block++) {
                if (before[block] == 0 || before[block] != after[block]) {
                    shared.clear(block / BLOCKS_PER_PAGE);
                }
            }
        }
        return skips ? shared : new BitSet();
    }

    /** Takes the result for the segment of the last {@link #unchangedPages}. */
    void onSegment(long segment, PageDigests before, PageDigests after) {
        add(fingerprint, after);
        if (!skips) {
            wrongPages +=
                    shared.stream()
                            .mapToLong(page -> segment * SEGMENT_PAGES + page)
                            .filter(page -> !before.digestOf(page).equals(after.digestOf(page)))
                            .count();
        }
    }

    /** Returns the number of the generation that has to read the file in full next. */
    long fullReadDue() {
        return fullReadDue;
    }

    /** Returns the number of shared pages in which a full read has found other bytes. */
    long wrongPages() {
        return wrongPages;
    }

    /** Returns the fingerprint of the new clone. Call it once, after the last segment. */
    HashCode fingerprint() {
        return fingerprint.hash();
    }
}
