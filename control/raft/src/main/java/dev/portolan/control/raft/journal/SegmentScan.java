package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.disk.LogCorruption;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A read-only scan that verifies every record of a journal. The scan stops at the first invalid
 * header or record. The caller decides whether that is a harmless torn write or a loss of
 * acknowledged entries.
 */
final class SegmentScan implements AutoCloseable {
    static final String SUFFIX = ".log";

    private final Disk disk;
    private final long diskId;
    private final List<JournalSegmentFile> segments = new ArrayList<>();
    private final List<String> trailingFiles = new ArrayList<>();
    private LogPosition last = LogPosition.START;
    private TermIndex terms = new TermIndex(LogPosition.START);
    private int lastCrc;
    private long lastFileNumber;
    private String endReason = "no data follows";
    private boolean isTorn;

    private SegmentScan(Disk disk, long diskId) {
        this.disk = disk;
        this.diskId = diskId;
    }

    /**
     * Scans all segment files.
     *
     * @param diskId the node's disk ID
     * @throws IllegalStateException if a segment belongs to another node or has a newer format
     */
    static SegmentScan of(Disk disk, long diskId) throws IOException {
        SegmentScan scan = new SegmentScan(disk, diskId);
        try {
            scan.scanAll();
            return scan;
        } catch (IOException | RuntimeException e) {
            scan.close();
            throw e;
        }
    }

    private void scanAll() throws IOException {
        List<String> names =
                disk.listFiles().stream()
                        .filter(name -> NumberedFileNames.matches(name, SUFFIX))
                        .sorted(Comparator.comparingLong(NumberedFileNames::number))
                        .toList();
        for (String name : names) {
            lastFileNumber = NumberedFileNames.number(name);
            if (isTorn || !trailingFiles.isEmpty() || !scanFile(name)) {
                trailingFiles.add(name);
            }
        }
    }

    /** Returns the valid segments, still open, oldest first. */
    List<JournalSegmentFile> segments() {
        return segments;
    }

    /** Returns the names of the segment files after the end of the journal. */
    List<String> trailingFiles() {
        return trailingFiles;
    }

    /** Returns the highest number in any segment file name. */
    long lastFileNumber() {
        return lastFileNumber;
    }

    LogPosition last() {
        return last;
    }

    TermIndex terms() {
        return terms;
    }

    /** Returns the CRC of the last valid record. */
    int lastCrc() {
        return lastCrc;
    }

    /** Returns true if invalid data follows the last valid record. */
    boolean isTorn() {
        return isTorn;
    }

    /** Describes where and why the journal ends, for use at the start of a message. */
    String describeEnd() {
        return "the journal in %s ends at entry %d (%s)"
                .formatted(disk.describe(""), last.index(), endReason);
    }

    /**
     * Returns true if the journal connects to the snapshot's last entry. False is legitimate when a
     * power loss discarded unacknowledged entries that the snapshot already covers.
     *
     * @param durableIndex the last acknowledged index
     * @throws IllegalStateException if there is a gap after the snapshot, or it conflicts with an
     *     acknowledged entry
     */
    boolean continuesFrom(LogPosition snapshot, long durableIndex) {
        if (segments.isEmpty() || snapshot.index() > last.index()) {
            return false;
        }
        long first = segments.getFirst().base().index() + 1;
        if (snapshot.index() < first - 1) {
            throw LogCorruption.exception(
                    "the journal in %s starts at entry %d, and the snapshot of the earlier entries is missing or damaged"
                            .formatted(disk.describe(""), first));
        }
        boolean termMatches = terms.termAt(snapshot.index()) == snapshot.term();
        if (!termMatches && snapshot.index() <= durableIndex) {
            throw LogCorruption.exception(
                    "the journal in %s conflicts with its snapshot at entry %d"
                            .formatted(disk.describe(""), snapshot.index()));
        }
        return termMatches;
    }

    /** Loads a file if it continues the journal, and returns true if it does. */
    private boolean scanFile(String name) throws IOException {
        DiskFile file = disk.open(name);
        boolean belongsToJournal = false;
        try {
            Optional<JournalSegmentHeader> header = readHeader(name, file);
            belongsToJournal = header.isPresent() && continuesChain(name, header.get());
            if (belongsToJournal) {
                loadSegment(name, file, header.get());
            }
            return belongsToJournal;
        } finally {
            if (!belongsToJournal) {
                file.close();
            }
        }
    }

    /** Returns the header, or empty if it is corrupt or the file is preallocated but unused. */
    private Optional<JournalSegmentHeader> readHeader(String name, DiskFile file)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(JournalSegmentHeader.BYTES);
        if (file.size() >= JournalSegmentHeader.BYTES) {
            file.read(bytes, 0);
        }
        if (bytes.rewind().equals(ByteBuffer.allocate(JournalSegmentHeader.BYTES))) {
            endReason = name + " is empty";
            return Optional.empty();
        }
        Optional<JournalSegmentHeader> header =
                JournalSegmentHeader.read(bytes, disk.describe(name));
        if (header.isEmpty()) {
            markTorn(name + " has a damaged header");
        }
        return header;
    }

    private boolean continuesChain(String name, JournalSegmentHeader header) {
        if (header.diskId() != diskId) {
            throw LogCorruption.exception(
                    disk.describe(name) + " belongs to another node's journal");
        }
        if (segments.isEmpty()) {
            last = header.base();
            terms = new TermIndex(last);
            return true;
        }
        if (!header.base().equals(last) || header.previousCrc() != lastCrc) {
            markTorn(
                    name
                            + " does not continue the previous segment: it follows a different"
                            + " entry "
                            + header.base().index());
            return false;
        }
        return true;
    }

    private void loadSegment(String name, DiskFile file, JournalSegmentHeader header)
            throws IOException {
        JournalSegmentFile segment =
                new JournalSegmentFile(name, file, file.size(), last, header.crc());
        JournalRecordReader reader = segment.load(terms);
        segments.add(segment);
        last = new LogPosition(reader.index(), reader.term());
        lastCrc = reader.lastCrc();
        if (!reader.corruption().isEmpty()) {
            markTorn(name + " has " + reader.corruption());
        }
    }

    private void markTorn(String description) {
        endReason = description;
        isTorn = true;
    }

    @Override
    public void close() throws IOException {
        for (JournalSegmentFile file : segments) {
            file.close();
        }
    }
}
