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
 * A record in the preloaded library's undo log. {@code position} is the record's byte offset in the log, by which other records refer to it. Files and directories are identified by inode numbers, which are not reused while the log exists.
 */
sealed interface Undo {
    long position();

    /**
 * A write, with the bytes that it replaced. {@code oldBytes} omits trailing zeros and anything past the old end of the file.
 */
    record Write(
            long position, long inode, long offset, long sizeBefore, long length, ByteBuffer old)
            implements Undo {}

    /**
 * A change of the file size, with the truncated bytes except for trailing zeros.
 */
    record Resize(long position, long inode, long size, long sizeBefore, ByteBuffer cut)
            implements Undo {}

    /**
 * A sync: all changes to this file logged before {@code upTo} are durable.
 */
    record Sync(long position, long inode, long upTo) implements Undo {}

    /**
 * A sync of a byte range: changes to the range logged before {@code upTo} are durable.
 */
    record SyncRange(long position, long inode, long upTo, long offset, long length)
            implements Undo {}

    /**
 * A failed sync: changes to this file logged before {@code upTo} do not become durable unless their pages are written again.
 */
    record SyncFailed(long position, long inode, long upTo) implements Undo {}

    record Create(long position, long directory, String name) implements Undo {}

    record Remove(long position, long directory, String name, long inode, boolean isDirectory)
            implements Undo {}

    /**
 * A rename.
 * @param replaced the inode of the file that previously had the new name, or 0
 */
    record Rename(
            long position,
            long fromDirectory,
            String from,
            long toDirectory,
            String to,
            long inode,
            long replaced)
            implements Undo {}

    /**
 * A directory sync: all changes to its entries logged before {@code upTo} are durable.
 */
    record SyncDirectory(long position, long directory, long upTo) implements Undo {}

    /**
 * Cancels an earlier record whose system call failed.
 */
    record Cancel(long position, long which) implements Undo {}

    /**
 * Reads the whole log. A truncated last record is ignored, because its change was never made.
 */
    static List<Undo> readLog(Path file) throws IOException {
        List<Undo> log = new ArrayList<>();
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
                log.add(of(position, kind, fields, payload));
                position += HEADER_BYTES + length;
            }
        }
        return log;
    }

    int MAGIC = 0x54554350;
    int HEADER_BYTES = 2 * Integer.BYTES + 5 * Long.BYTES;

    private static Undo of(long position, int kind, long[] field, ByteBuffer payload)
            throws IOException {
        return switch (kind) {
            case 1 -> new Write(position, field[0], field[1], field[2], field[3], payload);
            case 2 -> new Resize(position, field[0], field[1], field[2], payload);
            case 3 -> new Sync(position, field[0], field[1]);
            case 4 -> new SyncRange(position, field[0], field[1], field[2], field[3]);
            case 5 -> new SyncFailed(position, field[0], field[1]);
            case 6 -> new Create(position, field[0], text(payload));
            case 7 -> new Remove(position, field[0], text(payload), field[1], field[2] == 1);
            case 8 -> {
                String[] names = text(payload).split("\0", 2);
                yield new Rename(
                        position, field[0], names[0], field[1], names[1], field[3], field[2]);
            }
            case 9 -> new SyncDirectory(position, field[0], field[1]);
            case 10 -> new Cancel(position, field[1]);
            default -> throw new IOException("unknown record kind " + kind + " at offset " + position);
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
