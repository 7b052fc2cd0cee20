package dev.portolan.chaos.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A record in the preloaded library's undo log. {@code position} is the record's byte offset in the
 * log, by which other records refer to it. Files and directories are identified by inode numbers,
 * which are not reused while the log exists.
 */
sealed interface UndoRecord {
    long position();

    /**
     * A write, with the bytes that it replaced. {@code oldBytes} omits trailing zeros and anything
     * past the old end of the file.
     */
    record Write(
            long position,
            long inode,
            long offset,
            long sizeBefore,
            long length,
            ByteBuffer oldBytes)
            implements UndoRecord {}

    /** A change of the file size, with the truncated bytes except for trailing zeros. */
    record Resize(long position, long inode, long size, long sizeBefore, ByteBuffer truncatedBytes)
            implements UndoRecord {}

    /** A sync: all changes to this file logged before {@code upTo} are durable. */
    record Sync(long position, long inode, long upTo) implements UndoRecord {}

    /** A sync of a byte range: changes to the range logged before {@code upTo} are durable. */
    record SyncRange(long position, long inode, long upTo, long offset, long length)
            implements UndoRecord {}

    /**
     * A failed sync: changes to this file logged before {@code upTo} do not become durable unless
     * their pages are written again.
     */
    record SyncFailed(long position, long inode, long upTo) implements UndoRecord {}

    record Create(long position, long directoryInode, String name) implements UndoRecord {}

    record Remove(long position, long directoryInode, String name, long inode, boolean isDirectory)
            implements UndoRecord {}

    /**
     * A rename.
     *
     * @param replacedInode the inode of the file that previously had the new name, or 0
     */
    record Rename(
            long position,
            long fromDirectory,
            String from,
            long toDirectory,
            String to,
            long inode,
            long replacedInode)
            implements UndoRecord {}

    /** A directory sync: all changes to its entries logged before {@code upTo} are durable. */
    record SyncDirectory(long position, long directoryInode, long upTo) implements UndoRecord {}

    /** Cancels an earlier record whose system call failed. */
    record Cancel(long position, long cancelledPosition) implements UndoRecord {}

    /**
     * Reads the whole log. A truncated last record is ignored, because its change was never made.
     */
    static List<UndoRecord> readLog(Path file) throws IOException {
        List<UndoRecord> log = new ArrayList<>();
        if (!Files.exists(file)) {
            return log;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long position = 0;
            while (position + HEADER_BYTES <= channel.size()) {
                ByteBuffer header = read(channel, position, HEADER_BYTES);
                if (header.getInt() != MAGIC) {
                    throw new IOException(file + " has no valid record at offset " + position);
                }
                int kind = header.getInt();
                long[] fields = {
                    header.getLong(), header.getLong(), header.getLong(), header.getLong()
                };
                int length = Math.toIntExact(header.getLong());
                if (position + HEADER_BYTES + length > channel.size()) {
                    break;
                }
                ByteBuffer payload = read(channel, position + HEADER_BYTES, length);
                log.add(decode(position, kind, fields, payload));
                position += HEADER_BYTES + length;
            }
        }
        return log;
    }

    int MAGIC = 0x54554350;
    int HEADER_BYTES = 2 * Integer.BYTES + 5 * Long.BYTES;

    private static UndoRecord decode(long position, int kind, long[] fields, ByteBuffer payload)
            throws IOException {
        return switch (kind) {
            case 1 -> new Write(position, fields[0], fields[1], fields[2], fields[3], payload);
            case 2 -> new Resize(position, fields[0], fields[1], fields[2], payload);
            case 3 -> new Sync(position, fields[0], fields[1]);
            case 4 -> new SyncRange(position, fields[0], fields[1], fields[2], fields[3]);
            case 5 -> new SyncFailed(position, fields[0], fields[1]);
            case 6 -> new Create(position, fields[0], text(payload));
            case 7 -> new Remove(position, fields[0], text(payload), fields[1], fields[2] == 1);
            case 8 -> {
                String[] names = text(payload).split("\0", 2);
                yield new Rename(
                        position, fields[0], names[0], fields[1], names[1], fields[3], fields[2]);
            }
            case 9 -> new SyncDirectory(position, fields[0], fields[1]);
            case 10 -> new Cancel(position, fields[1]);
            default ->
                    throw new IOException("unknown record kind " + kind + " at offset " + position);
        };
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    private static ByteBuffer read(FileChannel channel, long position, int length)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, position + bytes.position()) < 0) {
                throw new EOFException("the undo log shrank while it was read");
            }
        }
        return bytes.flip();
    }
}
