package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFailure;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Position;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The sequence of segment files that make up a journal, linked by one CRC chain. Unusable after an exception. Not thread-safe.
 */
final class JournalFiles implements AutoCloseable {
    private static final int BUFFER = 1024 * 1024;

    /**
 * The first segment is small, because a new node must wait for its preallocation.
 */
    private static final int FIRST = 1024 * 1024;

    private final Disk disk;
    private final long id;
    private final int size;
    private final Executor background;
    private final Records records = new Records();

    /**
 * Oldest first. Appends go to the last segment.
 */
    private final List<JournalFile> files = new ArrayList<>();

    private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    private NextFile next;
    private long number;
    private Position last;
    private int chain;

    /**
 * The list position of the first segment that may have unsynced writes.
 */
    private int unforced;

    private boolean isForced;

    private JournalFiles(Disk disk, long id, int size, Executor background, Survey found) {
        this.disk = disk;
        this.id = id;
        this.size = size;
        this.background = background;
        this.files.addAll(found.files());
        this.last = found.last();
        this.chain = found.chain();
        this.number = found.number();
        this.next = prepare();
    }

    /**
 * Prepares a scanned journal for appending, and erases everything after its last valid record.
 * @param id the node's disk ID
 * @param size the size of a new segment
 * @param background creates and deletes files, in submission order
 * @param confirmed the last index known to be durable
 */
    static JournalFiles of(
            Disk disk, long id, int size, Executor background, Survey found, long confirmed)
            throws IOException {
        for (String name : found.rest().reversed()) {
            disk.delete(name);
        }
        disk.forceNames();
        JournalFiles all = new JournalFiles(disk, id, size, background, found);
        for (int file = all.files.size() - 1; file >= 0; file--) {
            all.files.get(file).renew(confirmed);
            if (all.files.get(file).base().index() < confirmed) {
                break;
            }
        }
        return all;
    }

    Position base() {
        return files.getFirst().base();
    }

    Position last() {
        return last;
    }

    /**
 * Appends entries, with a single write if they fit in the buffer and the current segment.
 */
    void append(List<Entry> entries) throws IOException {
        for (Entry entry : entries) {
            if (entry.index() != last.index() + 1) {
                throw new IllegalArgumentException(entry + " cannot follow " + last);
            }
            int bytes = Records.bytes(entry);
            if (!files.getLast().hasRoom(buffer.position() + bytes)) {
                write();
                begin();
            }
            if (buffer.remaining() < bytes) {
                write();
                if (buffer.remaining() < bytes) {
                    buffer = ByteBuffer.allocateDirect(bytes);
                }
            }
            files.getLast().pass(entry.index(), buffer.position(), chain);
            chain = records.put(buffer, entry, chain);
            last = entry.position();
        }
        write();
    }

    /**
 * Starts a new segment.
 */
    private void begin() throws IOException {
        chain = new FileHeader(id, last, chain).put(buffer, records);
        files.add(new JournalFile(next.name(), next.take(), next.size(), last, chain));
        next = prepare();
    }

    private NextFile prepare() {
        number++;
        return new NextFile(
                disk,
                number + Survey.SUFFIX,
                files.isEmpty() ? Math.min(FIRST, size) : size,
                background);
    }

    private void write() throws IOException {
        if (buffer.position() > 0) {
            isForced = false;
            files.getLast().write(buffer.flip());
            buffer.clear();
        }
    }

    /**
 * Syncs all modified segments.
 * @return false if there was nothing to sync
 */
    boolean force() throws IOException {
        if (isForced) {
            return false;
        }
        for (int file = unforced; file < files.size(); file++) {
            files.get(file).force();
        }
        unforced = files.size() - 1;
        isForced = true;
        return true;
    }

    /**
 * See {@link dev.portolan.control.raft.Log#read}.
 */
    List<Entry> read(long from, int bytes) throws IOException {
        int file = files.size() - 1;
        while (files.get(file).base().index() >= from) {
            file--;
        }
        return files.get(file).read(from, bytes);
    }

    /**
 * Removes all entries after {@code end}.
 */
    void cut(Position end) throws IOException {
        int before = files.size();
        while (files.getLast().base().index() > end.index()) {
            removeLast();
        }
        if (files.size() < before) {
            disk.forceNames();
        }
        isForced = false;
        unforced = Math.min(unforced, files.size() - 1);
        chain = files.getLast().cut(end.index());
        last = end;
    }

    /**
 * Deletes all segments and durably starts an empty one that follows {@code base}.
 */
    void restart(Position base) throws IOException {
        while (!files.isEmpty()) {
            removeLast();
        }
        disk.forceNames();
        unforced = 0;
        last = base;
        chain = 0;
        begin();
        write();
        force();
    }

    /**
 * Deletes the newest segment. Deleting from the end means that a crash leaves no gap.
 */
    private void removeLast() throws IOException {
        JournalFile file = files.removeLast();
        file.close();
        disk.delete(file.name());
    }

    /**
 * Deletes whole segments in the background, oldest first.
 * @param covered the last index that may be discarded
 * @param kept the minimum amount of log to keep
 */
    void drop(long covered, long kept, DiskFailure failure) {
        long newer = files.stream().mapToLong(JournalFile::end).sum();
        while (files.size() > 1
                && files.get(1).base().index() <= covered
                && files.get(1).isOnDisk()) {
            newer -= files.getFirst().end();
            if (newer < kept) {
                return;
            }
            JournalFile file = files.removeFirst();
            unforced = Math.max(0, unforced - 1);
            background.execute(() -> remove(file, failure));
        }
    }

    /**
 * Deletes a segment and syncs the directory before the next deletion, so that a crash leaves no gap.
 */
    private void remove(JournalFile file, DiskFailure failure) {
        try {
            file.close();
            disk.delete(file.name());
            disk.forceNames();
        } catch (IOException e) {
            throw failure.stop(disk.describe(file.name()) + " cannot be removed", e);
        }
    }

    @Override
    public void close() throws IOException {
        for (JournalFile file : files) {
            file.close();
        }
        next.close();
    }
}
