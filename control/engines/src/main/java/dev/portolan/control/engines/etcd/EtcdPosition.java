package dev.portolan.control.engines.etcd;

import dev.portolan.model.control.Term;

import java.time.Instant;
import java.util.Optional;

/**
 * A node's place in the log.
 *
 * @param entry the last entry that the node has applied
 * @param index the number of entries up to that one, which is the version of the head key
 * @param time the time in that entry
 * @param election the entry that began the term, unless it lies before the snapshot or a restore
 * @param segmentBytes the size of the entry's segment up to it
 */
record EtcdPosition(
        EntryId entry,
        long index,
        Instant time,
        Term term,
        Optional<EntryId> election,
        long segmentBytes) {
    /** The size at which writers begin the next segment. A segment is read in one request. */
    static final long SEGMENT_BYTES = 1 << 20;

    long segment() {
        return entry.segment();
    }

    /** Returns the segment for a new entry. */
    long writableSegment() {
        return segmentBytes < SEGMENT_BYTES ? segment() : segment() + 1;
    }
}
