package dev.portolan.replication.pages;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A pack file and its table of contents. The file has the pages back to back; then for each page
 * its digest and its u32 end offset; then the u32 page count and a CRC-32C of the table.
 *
 * <p>The {@link PageStore}'s lock guards the table and the bit sets. The pack's own lock guards its
 * path.
 */
@SuppressWarnings("ByteBufferBackingArray") // The table is never a slice.
final class Pack {
    /** A pack is sealed at this size, which bounds what a crash loses of a transfer. */
    static final int TARGET_BYTES = 32 << 20;

    static final int MAX_PAGES = 1 << 16;

    private static final int ROW_BYTES = PageDigest.BYTES + Integer.BYTES;
    private static final int FOOTER_BYTES = 8;

    /** The pages that turned out to be damaged. */
    final BitSet lost = new BitSet();

    /** The pages that this process wrote or has checked since the file last changed. */
    final BitSet verified = new BitSet();

    /** The pages that a garbage collection in progress has found in use. */
    final BitSet marked = new BitSet();

    private ByteBuffer table;
    private int count;
    private Path path;

    /** The file's identity, size and time when it was last seen; empty until it is sealed. */
    private String fingerprint = "";

    Pack(Path path) {
        this.path = path;
        table = ByteBuffer.allocate(16 * ROW_BYTES);
    }

    /** Reads a sealed pack's table, or returns empty if that is damaged. */
    static Optional<Pack> load(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES);
            long footerOffset = file.size() - FOOTER_BYTES;
            if (footerOffset < 0 || !readFully(file, footer, footerOffset)) {
                return Optional.empty();
            }
            int count = footer.getInt(0);
            long tableOffset = footerOffset - (long) count * ROW_BYTES;
            if (count < 1 || count > MAX_PAGES || tableOffset < 0) {
                return Optional.empty();
            }
            var pack = new Pack(path);
            pack.count = count;
            pack.table = ByteBuffer.allocate(count * ROW_BYTES);
            pack.fingerprint = fingerprint(path);
            return (readFully(file, pack.table, tableOffset) && pack.checksum() == footer.getInt(4))
                    ? Optional.of(pack)
                    : Optional.empty();
        }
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

    /** Adds a page to the table, and returns its slot. */
    int append(PageDigest digest, int length) {
        int row = count * ROW_BYTES;
        if (row == table.capacity()) {
            table = ByteBuffer.wrap(Arrays.copyOf(table.array(), 2 * row));
        }
        digest.write(table, row);
        table.putInt(row + PageDigest.BYTES, dataBytes() + length);
        verified.set(count);
        return count++;
    }

    /** Returns the bytes that follow the pages in the file. */
    ByteBuffer trailer() {
        table = ByteBuffer.wrap(Arrays.copyOf(table.array(), count * ROW_BYTES));
        return ByteBuffer.allocate(table.capacity() + FOOTER_BYTES)
                .put(table.array())
                .putInt(count)
                .putInt(checksum())
                .flip();
    }

    private int checksum() {
        var crc = new CRC32C();
        crc.update(table.array(), 0, count * ROW_BYTES);
        return (int) crc.getValue();
    }

    int count() {
        return count;
    }

    int dataBytes() {
        return offset(count);
    }

    PageDigest digest(int slot) {
        return PageDigest.read(table, slot * ROW_BYTES);
    }

    boolean holds(int slot, PageDigest digest) {
        return table.getLong(slot * ROW_BYTES) == digest.first() && digest(slot).equals(digest);
    }

    int offset(int slot) {
        return slot == 0 ? 0 : table.getInt(slot * ROW_BYTES - Integer.BYTES);
    }

    int length(int slot) {
        return offset(slot + 1) - offset(slot);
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
