package dev.portolan.control.atomix;

import dev.portolan.control.disk.LostLog;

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
 * The range of intact entries in an Atomix journal, found by reading the files directly. The scan must run first: Atomix treats the first corrupt entry as the end of the log and silently deletes all later segments.
 * @param first the index of the first entry
 * @param last the index of the last entry, or {@code firstIndex - 1} if the journal is empty
 */
record JournalScan(long first, long last) {
    private static final Pattern SEGMENT = Pattern.compile("control-(\\d+)\\.log");
    private static final Pattern SNAPSHOT = Pattern.compile("control-(\\d+)\\.snapshot");

    /**
 * The segment header starts with the version, the segment ID and the first index.
 */
    private static final int HEADER = 64;

    private static final int INDEX_AT = Integer.BYTES + Long.BYTES;

    /**
 * An entry header holds the length and the checksum.
 */
    private static final int ENTRY_HEADER = 2 * Integer.BYTES;

    private record Segment(Path file, long first, long last) {}

    /**
 * Scans all segments and verifies the checksum of every entry.
 * @param directory the journal directory, which need not exist
 * @throws IllegalStateException if entries are missing between two segments, or between the snapshot and the first segment
 */
    static JournalScan of(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return new JournalScan(1, 0);
        }
        TreeMap<Long, Segment> segments = new TreeMap<>();
        for (Path file : files(directory, SEGMENT)) {
            Segment segment = read(file);
            segments.put(segment.first(), segment);
        }
        if (segments.isEmpty()) {
            return new JournalScan(1, 0);
        }
        Segment before = null;
        for (Segment segment : segments.values()) {
            if (before != null && before.last() != segment.first() - 1) {
                throw LostLog.because(
                        before.file() + " is damaged after entry " + before.last() + ": " + segment.file().getFileName() + " starts at entry " + segment.first());
            }
            before = segment;
        }
        JournalScan scan =
                new JournalScan(
                        segments.firstEntry().getValue().first(),
                        segments.lastEntry().getValue().last());
        scan.checkSnapshot(directory);
        return scan;
    }

    boolean isEmpty() {
        return last < first;
    }

    private void checkSnapshot(Path directory) throws IOException {
        long newest = 0;
        for (Path file : files(directory, SNAPSHOT)) {
            newest = Math.max(newest, number(file, SNAPSHOT));
        }
        if (newest < first - 1) {
            throw LostLog.because(
                    "the journal in " + directory + " starts at entry " + first + ", but the snapshot of the earlier entries is missing");
        }
    }

    private static Segment read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.remaining() < HEADER || bytes.getLong(INDEX_AT) < 1) {
            throw new IllegalStateException(
                    file + " has no valid header: the machine crashed while creating it. Remove the file and restart; the node then checks for missing entries");
        }
        long first = bytes.getLong(INDEX_AT);
        bytes.position(HEADER);
        long next = first;
        while (skipEntry(bytes)) {
            next++;
        }
        return new Segment(file, first, next - 1);
    }

    private static boolean skipEntry(ByteBuffer bytes) {
        if (bytes.remaining() < ENTRY_HEADER) {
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

    private static List<Path> files(Path directory, Pattern named) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> named.matcher(file.getFileName().toString()).matches())
                    .toList();
        }
    }

    private static long number(Path file, Pattern named) {
        Matcher matcher = named.matcher(file.getFileName().toString());
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }
}
