package dev.portolan.control.engines.atomix;

import dev.portolan.control.raft.disk.LogCorruption;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The range of intact entries in an Atomix journal, found by reading the files directly. The scan
 * must run first: Atomix treats the first corrupt entry as the end of the log and silently deletes
 * all later segments.
 *
 * @param firstIndex the index of the first entry
 * @param lastIndex the index of the last entry, or {@code firstIndex - 1} if the journal is empty
 */
record AtomixJournalScan(long firstIndex, long lastIndex) {
    private static final Pattern SEGMENT_NAME = Pattern.compile("control-(\\d+)\\.log");
    private static final Pattern SNAPSHOT_NAME = Pattern.compile("control-(\\d+)\\.snapshot");

    /** The segment header starts with the version, the segment ID and the first index. */
    private static final int SEGMENT_HEADER_BYTES = 64;

    private static final int FIRST_INDEX_OFFSET = Integer.BYTES + Long.BYTES;

    /** An entry header holds the length and the checksum. */
    private static final int ENTRY_HEADER_BYTES = 2 * Integer.BYTES;

    private record Segment(Path file, long firstIndex, long lastIndex) {}

    /**
     * Scans all segments and verifies the checksum of every entry.
     *
     * @param directory the journal directory, which need not exist
     * @throws IllegalStateException if entries are missing between two segments, or between the
     *     snapshot and the first segment
     */
    static AtomixJournalScan of(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return new AtomixJournalScan(1, 0);
        }
        TreeMap<Long, Segment> segments = new TreeMap<>();
        for (Path file : files(directory, SEGMENT_NAME)) {
            Segment segment = read(file);
            segments.put(segment.firstIndex(), segment);
        }
        if (segments.isEmpty()) {
            return new AtomixJournalScan(1, 0);
        }
        Segment previous = null;
        for (Segment segment : segments.values()) {
            if (previous != null && previous.lastIndex() != segment.firstIndex() - 1) {
                throw LogCorruption.exception(
                        previous.file()
                                + " is damaged after entry "
                                + previous.lastIndex()
                                + ": "
                                + segment.file().getFileName()
                                + " starts at entry "
                                + segment.firstIndex());
            }
            previous = segment;
        }
        AtomixJournalScan scan =
                new AtomixJournalScan(
                        segments.firstEntry().getValue().firstIndex(),
                        segments.lastEntry().getValue().lastIndex());
        scan.checkSnapshot(directory);
        return scan;
    }

    boolean isEmpty() {
        return lastIndex < firstIndex;
    }

    private void checkSnapshot(Path directory) throws IOException {
        long newest = 0;
        for (Path file : files(directory, SNAPSHOT_NAME)) {
            newest = Math.max(newest, numberInName(file, SNAPSHOT_NAME));
        }
        if (newest < firstIndex - 1) {
            throw LogCorruption.exception(
                    "the journal in "
                            + directory
                            + " starts at entry "
                            + firstIndex
                            + ", but the snapshot of the earlier entries is missing");
        }
    }

    private static Segment read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.remaining() < SEGMENT_HEADER_BYTES || bytes.getLong(FIRST_INDEX_OFFSET) < 1) {
            throw new IllegalStateException(
                    file
                            + " has no valid header: the machine crashed while creating it. Remove"
                            + " the file and restart; the node then checks for missing entries");
        }
        long firstIndex = bytes.getLong(FIRST_INDEX_OFFSET);
        bytes.position(SEGMENT_HEADER_BYTES);
        long nextIndex = firstIndex;
        while (skipValidEntry(bytes)) {
            nextIndex++;
        }
        return new Segment(file, firstIndex, nextIndex - 1);
    }

    private static boolean skipValidEntry(ByteBuffer bytes) {
        if (bytes.remaining() < ENTRY_HEADER_BYTES) {
            return false;
        }
        int length = bytes.getInt();
        int checksum = bytes.getInt();
        if (length <= 0 || length > bytes.remaining()) {
            return false;
        }
        CRC32 crc = new CRC32();
        crc.update(bytes.slice(bytes.position(), length));
        bytes.position(bytes.position() + length);
        return (int) crc.getValue() == checksum;
    }

    private static List<Path> files(Path directory, Pattern namePattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> namePattern.matcher(file.getFileName().toString()).matches())
                    .toList();
        }
    }

    private static long numberInName(Path file, Pattern namePattern) {
        Matcher matcher = namePattern.matcher(file.getFileName().toString());
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }
}
