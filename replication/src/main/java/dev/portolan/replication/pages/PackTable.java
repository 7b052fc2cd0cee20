package dev.portolan.replication.pages;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The table of contents at the end of a pack file: for each page its digest and its u32 end offset;
 * then the u32 page count and a CRC-32C of the rows. Not thread-safe.
 */
@SuppressWarnings("ByteBufferBackingArray") // The rows are never a slice.
final class PackTable {
    private static final int ROW_BYTES = PageDigest.BYTES + Integer.BYTES;
    private static final int FOOTER_BYTES = 8;

    private ByteBuffer rows = ByteBuffer.allocate(16 * ROW_BYTES);
    private int count;

    /** Reads a sealed pack's table, or returns empty if that is damaged. */
    static Optional<PackTable> read(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES);
            long footerOffset = file.size() - FOOTER_BYTES;
            if (footerOffset < 0 || !Pack.readFully(file, footer, footerOffset)) {
                return Optional.empty();
            }
            int count = footer.getInt(0);
            long tableOffset = footerOffset - (long) count * ROW_BYTES;
            if (count < 1 || count > Pack.MAX_PAGES || tableOffset < 0) {
                return Optional.empty();
            }
            var table = new PackTable();
            table.count = count;
            table.rows = ByteBuffer.allocate(count * ROW_BYTES);
            return (Pack.readFully(file, table.rows, tableOffset)
                            && table.checksum() == footer.getInt(4))
                    ? Optional.of(table)
                    : Optional.empty();
        }
    }

    void append(PageDigest digest, int length) {
        int row = count * ROW_BYTES;
        if (row == rows.capacity()) {
            rows = ByteBuffer.wrap(Arrays.copyOf(rows.array(), 2 * row));
        }
        digest.write(rows, row);
        rows.putInt(row + PageDigest.BYTES, offset(count++) + length);
    }

    /** Returns the bytes that follow the pages in the file. */
    ByteBuffer encode() {
        return ByteBuffer.allocate(count * ROW_BYTES + FOOTER_BYTES)
                .put(rows.array(), 0, count * ROW_BYTES)
                .putInt(count)
                .putInt(checksum())
                .flip();
    }

    private int checksum() {
        var crc = new CRC32C();
        crc.update(rows.array(), 0, count * ROW_BYTES);
        return (int) crc.getValue();
    }

    int count() {
        return count;
    }

    PageDigest digest(int slot) {
        return PageDigest.read(rows, slot * ROW_BYTES);
    }

    int length(int slot) {
        return offset(slot + 1) - offset(slot);
    }

    private int offset(int slot) {
        return slot == 0 ? 0 : rows.getInt(slot * ROW_BYTES - Integer.BYTES);
    }
}
