package dev.portolan.replication.pages;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.BitSet;

/**
 * A pack file, which has pages back to back and then a {@link PackTable}, and what this process
 * knows about its pages.
 *
 * <p>The pack's own lock guards its path, and the {@link PageStore}'s lock everything else.
 */
final class Pack {
    /** A pack is sealed at this size, which bounds what a crash loses of a transfer. */
    static final int TARGET_BYTES = 32 << 20;

    static final int MAX_PAGES = 1 << 16;

    /** The heap that a pack takes besides its bit sets. */
    private static final int FIXED_HEAP_BYTES = 640;

    /** The pages that turned out to be damaged. */
    final BitSet lost = new BitSet();

    /** The pages that this process wrote or has checked since the file last changed. */
    final BitSet verified = new BitSet();

    /** The pages that a garbage collection in progress has found in use. */
    final BitSet marked = new BitSet();

    /** The pages of which a later pack has a copy. */
    final BitSet superseded = new BitSet();

    long markedBytes;

    /** The row of the first page in the {@link PageIndex}. */
    long firstRow = -1;

    private int count;
    private int dataBytes;
    private Path path;

    /** The file's identity, size and time when it was last seen; empty until it is sealed. */
    private String fingerprint = "";

    Pack(Path path) {
        this.path = path;
    }

    static Pack sealed(Path path) throws IOException {
        var pack = new Pack(path);
        pack.fingerprint = fingerprint(path);
        return pack;
    }

    /** Fills the buffer, whose position is zero. Returns false if the file ends first. */
    static boolean readFully(FileChannel file, ByteBuffer buffer, long offset) throws IOException {
        while (buffer.hasRemaining()) {
            if (file.read(buffer, offset + buffer.position()) < 0) {
                return false;
            }
        }
        return true;
    }

    void grow(int pageBytes) {
        count++;
        dataBytes += pageBytes;
    }

    int count() {
        return count;
    }

    int dataBytes() {
        return dataBytes;
    }

    /** Returns the heap that the pack takes, with two bits for each page. */
    long heapBytes() {
        return FIXED_HEAP_BYTES + count / 4L;
    }

    synchronized FileChannel open() throws IOException {
        return FileChannel.open(path);
    }

    /** Gives the synced file its final name. */
    synchronized void publish(Path target) throws IOException {
        path = Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        fingerprint = fingerprint(path);
    }

    synchronized void delete() throws IOException {
        Files.deleteIfExists(path);
    }

    /** Returns true if the sealed file was edited, replaced or deleted since the last call. */
    synchronized boolean noticeChange() throws IOException {
        if (fingerprint.isEmpty()) {
            return false;
        }
        String previous = fingerprint;
        fingerprint = Files.exists(path) ? fingerprint(path) : "deleted";
        return !fingerprint.equals(previous);
    }

    private static String fingerprint(Path path) throws IOException {
        BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
        return file.fileKey() + " " + file.size() + " " + file.lastModifiedTime().toMillis();
    }

    @Override
    public synchronized String toString() {
        return path.toString();
    }
}
