package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.disk.LostLog;
import dev.portolan.control.raft.Position;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A read-only scan that verifies every record of a journal. The scan stops at the first invalid header or record. The caller decides whether that is a harmless torn write or a loss of acknowledged entries.
 */
final class Survey implements AutoCloseable {
    static final String SUFFIX = ".log";

    private final Disk disk;
    private final long id;
    private final List<JournalFile> files = new ArrayList<>();
    private final List<String> rest = new ArrayList<>();
    private Position last = Position.START;
    private Terms terms = new Terms(Position.START);
    private int chain;
    private long number;
    private String behind = "no data follows";
    private boolean isTorn;

    private Survey(Disk disk, long id) {
        this.disk = disk;
        this.id = id;
    }

    /**
 * Scans all segment files.
 * @param id the node's disk ID
 * @throws IllegalStateException if a segment belongs to another node or has a newer format
 */
    static Survey of(Disk disk, long id) throws IOException {
        Survey survey = new Survey(disk, id);
        try {
            survey.read();
            return survey;
        } catch (IOException | RuntimeException e) {
            survey.close();
            throw e;
        }
    }

    private void read() throws IOException {
        List<String> names =
                disk.names().stream()
                        .filter(name -> Numbered.is(name, SUFFIX))
                        .sorted(Comparator.comparingLong(Numbered::number))
                        .toList();
        for (String name : names) {
            number = Numbered.number(name);
            if (isTorn || !rest.isEmpty() || !read(name)) {
                rest.add(name);
            }
        }
    }

    /**
 * Returns the valid segments, still open, oldest first.
 */
    List<JournalFile> files() {
        return files;
    }

    /**
 * Returns the names of the segment files after the end of the journal.
 */
    List<String> rest() {
        return rest;
    }

    /**
 * Returns the highest number in any segment file name.
 */
    long number() {
        return number;
    }

    Position last() {
        return last;
    }

    Terms terms() {
        return terms;
    }

    /**
 * Returns the CRC of the last valid record.
 */
    int chain() {
        return chain;
    }

    /**
 * Returns true if invalid data follows the last valid record.
 */
    boolean isTorn() {
        return isTorn;
    }

    /**
 * Describes where and why the journal ends, for use at the start of a message.
 */
    String end() {
        return "the journal in %s ends at entry %d (%s)"
                .formatted(disk.describe(""), last.index(), behind);
    }

    /**
 * Returns true if the journal connects to the snapshot's last entry. False is legitimate when a power loss discarded unacknowledged entries that the snapshot already covers.
 * @param confirmed the last acknowledged index
 * @throws IllegalStateException if there is a gap after the snapshot, or it conflicts with an acknowledged entry
 */
    boolean goesOnFrom(Position snapshot, long confirmed) {
        if (files.isEmpty() || snapshot.index() > last.index()) {
            return false;
        }
        long first = files.getFirst().base().index() + 1;
        if (snapshot.index() < first - 1) {
            throw LostLog.because(
                    "the journal in %s begins with entry %d, and the snapshot of what came before is missing or damaged"
                            .formatted(disk.describe(""), first));
        }
        boolean isSame = terms.at(snapshot.index()) == snapshot.term();
        if (!isSame && snapshot.index() <= confirmed) {
            throw LostLog.because(
                    "the journal in %s conflicts with its snapshot at entry %d"
                            .formatted(disk.describe(""), snapshot.index()));
        }
        return isSame;
    }

    /**
 * Loads a file if it continues the journal, and returns true if it does.
 */
    private boolean read(String name) throws IOException {
        DiskFile file = disk.open(name);
        boolean isPart = false;
        try {
            Optional<FileHeader> header = header(name, file);
            isPart = header.isPresent() && continues(name, header.get());
            if (isPart) {
                read(name, file, header.get());
            }
            return isPart;
        } finally {
            if (!isPart) {
                file.close();
            }
        }
    }

    /**
 * Returns the header, or empty if it is corrupt or the file is preallocated but unused.
 */
    private Optional<FileHeader> header(String name, DiskFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(FileHeader.BYTES);
        if (file.size() >= FileHeader.BYTES) {
            file.read(bytes, 0);
        }
        if (bytes.rewind().equals(ByteBuffer.allocate(FileHeader.BYTES))) {
            behind = name + " is empty";
            return Optional.empty();
        }
        Optional<FileHeader> header = FileHeader.read(bytes, disk.describe(name));
        if (header.isEmpty()) {
            tornBy(name + " has a damaged header");
        }
        return header;
    }

    private boolean continues(String name, FileHeader header) {
        if (header.disk() != id) {
            throw LostLog.because(disk.describe(name) + " belongs to another node's journal");
        }
        if (files.isEmpty()) {
            last = header.base();
            terms = new Terms(last);
            return true;
        }
        if (!header.base().equals(last) || header.chain() != chain) {
            tornBy(name + " does not continue the previous segment: it follows a different entry " + header.base().index());
            return false;
        }
        return true;
    }

    private void read(String name, DiskFile file, FileHeader header) throws IOException {
        JournalFile part = new JournalFile(name, file, file.size(), last, header.seal());
        RecordReader reader = part.load(terms);
        files.add(part);
        last = new Position(reader.index(), reader.term());
        chain = reader.chain();
        if (!reader.damage().isEmpty()) {
            tornBy(name + " has " + reader.damage());
        }
    }

    private void tornBy(String what) {
        behind = what;
        isTorn = true;
    }

    @Override
    public void close() throws IOException {
        for (JournalFile file : files) {
            file.close();
        }
    }
}
