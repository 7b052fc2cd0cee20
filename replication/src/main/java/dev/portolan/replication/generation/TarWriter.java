package dev.portolan.replication.generation;

import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Streams a directory of a divergence as a GNU tar archive. Its names are a tenant's, and may be
 * any bytes. No symbolic link is followed, and no entry lies below one, so extracting the archive
 * writes only inside the target directory. A file with holes is a <a
 * href="https://www.gnu.org/software/tar/manual/html_node/Old-GNU-Format.html">sparse member</a>.
 * Use an instance once.
 */
final class TarWriter {
    private static final int BLOCK_BYTES = 512;
    private static final int NAME_BYTES = 100;
    private static final int BUFFER_BYTES = 1 << 18;

    /** The size of an entry in a sparse member's map: an offset and a length. */
    private static final int MAP_ENTRY_BYTES = 24;

    /** A run of data. An empty one at the end of the file follows the last. */
    private record Extent(long offset, long length) {
        static Extent from(OpenFile file, long offset) throws IOException {
            long start = file.nextData(offset);
            return start == Long.MAX_VALUE
                    ? new Extent(file.sizeBytes(), 0)
                    : new Extent(start, file.nextHole(start) - start);
        }

        Extent next(OpenFile file) throws IOException {
            return from(file, offset + length);
        }
    }

    private final OutputStream out;
    private final ByteBuffer direct = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final byte[] buffer = new byte[BUFFER_BYTES];

    public TarWriter(OutputStream out) {
        this.out = out;
    }

    /**
     * Writes the directories, files and symbolic links below a trusted path, and ends the archive.
     */
    public void write(Path root) throws IOException {
        try (Inode inode = Inode.ofTrusted(root)) {
            writeChildren(inode, "", 0);
        }
        out.write(new byte[2 * BLOCK_BYTES]);
    }

    private void writeChildren(Inode parent, String prefix, int depth) throws IOException {
        if (depth > GenerationLimits.MAX_DEPTH + 1) {
            throw new IOException(parent + " is nested too deeply");
        }
        try (OpenDirectory directory = parent.openDirectory()) {
            for (String name : directory.list(GenerationLimits.MAX_NAME_HEAP_BYTES)) {
                try (Inode inode = directory.find(name)) {
                    if (inode == null) {
                        throw new IOException(directory + " is being discarded");
                    }
                    writeEntry(inode, prefix + name, depth);
                }
            }
        }
    }

    private void writeEntry(Inode inode, String path, int depth) throws IOException {
        FileStatus status = inode.status();
        switch (status.type()) {
            case DIRECTORY -> {
                writeHeader(beginEntry(path + "/", '5', "", 0, status));
                writeChildren(inode, path + "/", depth + 1);
            }
            case SYMLINK -> writeHeader(beginEntry(path, '2', inode.readLink(), 0, status));
            case REGULAR -> {
                try (OpenFile file = inode.openForReading()) {
                    writeFile(file, path, status);
                }
            }
            case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
                    throw new IOException(
                            inode + " is a " + status.type() + ", which no divergence contains");
        }
    }

    /** Walks the extents once for each part of the entry, because a file can have millions. */
    private void writeFile(OpenFile file, String path, FileStatus status) throws IOException {
        Extent first = Extent.from(file, 0);
        long dataBytes = 0;
        for (Extent extent = first; extent.length() > 0; extent = extent.next(file)) {
            dataBytes += extent.length();
        }
        if (dataBytes == status.sizeBytes()) {
            writeHeader(beginEntry(path, '0', "", dataBytes, status));
        } else {
            ByteBuffer header = beginEntry(path, 'S', "", dataBytes, status);
            putNumber(header, 483, status.sizeBytes());
            Extent rest = putMap(header.position(386), 4, file, first);
            writeHeader(header);
            while (rest != null) {
                ByteBuffer extension = ByteBuffer.allocate(BLOCK_BYTES);
                rest = putMap(extension, 21, file, rest);
                out.write(extension.array());
            }
        }
        long writtenBytes = 0;
        for (Extent extent = first; extent.length() > 0; extent = extent.next(file)) {
            writeContent(file, extent);
            writtenBytes += extent.length();
        }
        if (writtenBytes != dataBytes) {
            throw new IOException(file + " has changed");
        }
        pad(dataBytes);
    }

    /** Lists extents from the block's position on, and returns the first that did not fit. */
    private static @Nullable Extent putMap(
            ByteBuffer block, int entries, OpenFile file, Extent first) throws IOException {
        int end = block.position() + entries * MAP_ENTRY_BYTES;
        Extent extent = first;
        for (int at = block.position(); at < end; at += MAP_ENTRY_BYTES) {
            putNumber(block, at, extent.offset());
            putNumber(block, at + MAP_ENTRY_BYTES / 2, extent.length());
            if (extent.length() == 0) {
                return null;
            }
            extent = extent.next(file);
        }
        block.put(end, (byte) 1); // Another block follows.
        return extent;
    }

    private void writeContent(OpenFile file, Extent extent) throws IOException {
        for (long done = 0; done < extent.length(); done += BUFFER_BYTES) {
            int length = (int) Math.min(BUFFER_BYTES, extent.length() - done);
            file.read(direct.clear().limit(length), extent.offset() + done);
            if (direct.hasRemaining()) {
                throw new IOException(file + " has shrunk");
            }
            direct.get(0, buffer, 0, length);
            out.write(buffer, 0, length);
        }
    }

    /** Writes the long names of an entry, and returns its header for {@link #writeHeader}. */
    private ByteBuffer beginEntry(
            String path, char type, String link, long sizeBytes, FileStatus status)
            throws IOException {
        writeIfLong('K', link, status);
        writeIfLong('L', path, status);
        return header(path, type, link, sizeBytes, status);
    }

    /** Writes a name that does not fit its header field as an entry of its own. */
    private void writeIfLong(char type, String text, FileStatus status) throws IOException {
        if (text.length() >= NAME_BYTES) {
            byte[] bytes = (text + "\0").getBytes(StandardCharsets.ISO_8859_1);
            writeHeader(header("././@LongLink", type, "", bytes.length, status));
            out.write(bytes);
            pad(bytes.length);
        }
    }

    private static ByteBuffer header(
            String path, char type, String link, long sizeBytes, FileStatus status) {
        ByteBuffer header = ByteBuffer.allocate(BLOCK_BYTES);
        putText(header, 0, path);
        putText(header, 100, "%07o\0%07o\0%07o".formatted(status.permissions() & 0755, 0, 0));
        putNumber(header, 124, sizeBytes);
        putNumber(header, 136, Math.max(0, status.modifiedSeconds()));
        putText(header, 148, " ".repeat(8) + type);
        putText(header, 157, link);
        putText(header, 257, "ustar  ");
        return header;
    }

    private void writeHeader(ByteBuffer header) throws IOException {
        int checksum = 0;
        for (int i = 0; i < BLOCK_BYTES; i++) {
            checksum += Byte.toUnsignedInt(header.get(i));
        }
        putText(header, 148, "%06o\0".formatted(checksum));
        header.get(0, buffer, 0, BLOCK_BYTES);
        out.write(buffer, 0, BLOCK_BYTES);
    }

    private static void putText(ByteBuffer header, int offset, String text) {
        header.put(
                offset,
                text.getBytes(StandardCharsets.ISO_8859_1),
                0,
                Math.min(text.length(), NAME_BYTES));
    }

    /** Fills a field of 12 bytes: in octal, or from 8 GiB on in GNU's binary form. */
    private static void putNumber(ByteBuffer header, int offset, long value) {
        if (value < 1L << 33) {
            putText(header, offset, "%011o".formatted(value));
        } else {
            header.put(offset, (byte) 0x80).putLong(offset + 4, value);
        }
    }

    private void pad(long sizeBytes) throws IOException {
        out.write(new byte[Math.floorMod(-sizeBytes, BLOCK_BYTES)]);
    }
}
