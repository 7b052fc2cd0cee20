package dev.portolan.replication.generation;

import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Streams a directory of a divergence as a GNU tar archive. Its names are a tenant's, and may be
 * any bytes. No symbolic link is followed, and no entry lies below one, so extracting the archive
 * writes only inside the target directory. Use an instance once.
 */
public final class TarWriter {
    private static final int BLOCK_BYTES = 512;
    private static final int NAME_BYTES = 100;
    private static final int BUFFER_BYTES = 1 << 18;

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
                writeHeaders(path + "/", '5', "", 0, status);
                writeChildren(inode, path + "/", depth + 1);
            }
            case SYMLINK -> writeHeaders(path, '2', inode.readLink(), 0, status);
            case REGULAR -> {
                writeHeaders(path, '0', "", status.sizeBytes(), status);
                writeContent(inode, status.sizeBytes());
            }
            case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
                    throw new IOException(
                            inode + " is a " + status.type() + ", which no divergence contains");
        }
    }

    private void writeContent(Inode inode, long sizeBytes) throws IOException {
        try (OpenFile file = inode.openForReading()) {
            for (long offset = 0; offset < sizeBytes; offset += BUFFER_BYTES) {
                int length = (int) Math.min(BUFFER_BYTES, sizeBytes - offset);
                file.read(direct.clear().limit(length), offset);
                if (direct.hasRemaining()) {
                    throw new IOException(file + " has shrunk");
                }
                direct.get(0, buffer, 0, length);
                out.write(buffer, 0, length);
            }
        }
        pad(sizeBytes);
    }

    private void writeHeaders(
            String path, char type, String link, long sizeBytes, FileStatus status)
            throws IOException {
        writeIfLong('K', link, status);
        writeIfLong('L', path, status);
        writeHeader(path, type, link, sizeBytes, status);
    }

    /** Writes a name that does not fit its header field as an entry of its own. */
    private void writeIfLong(char type, String text, FileStatus status) throws IOException {
        if (text.length() >= NAME_BYTES) {
            byte[] bytes = (text + "\0").getBytes(StandardCharsets.ISO_8859_1);
            writeHeader("././@LongLink", type, "", bytes.length, status);
            out.write(bytes);
            pad(bytes.length);
        }
    }

    private void writeHeader(String path, char type, String link, long sizeBytes, FileStatus status)
            throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BLOCK_BYTES);
        putText(header, 0, path);
        putText(header, 100, "%07o\0%07o\0%07o".formatted(status.permissions() & 0755, 0, 0));
        putNumber(header, 124, sizeBytes);
        putNumber(header, 136, Math.max(0, status.modifiedSeconds()));
        putText(header, 148, " ".repeat(8) + type);
        putText(header, 157, link);
        putText(header, 257, "ustar  ");
        int checksum = 0;
        for (byte value : header.array()) {
            checksum += Byte.toUnsignedInt(value);
        }
        putText(header, 148, "%06o\0".formatted(checksum));
        out.write(header.array());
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
