package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireFormatException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A small, atomically replaced file that holds one checksummed value. Numbers are big-endian:
 *
 * <pre>
 * magic:8  format:4  length:4  value  crc32c:4 (of all preceding bytes)
 * </pre>
 *
 * @param magic eight ASCII characters that identify the file type
 * @param format the format version to write, and the highest that can be read
 */
record ChecksummedFile<T>(Disk disk, String name, String magic, int format, WireCodec<T> codec) {
    private static final int MAGIC_BYTES = 8;
    private static final int HEADER_BYTES = MAGIC_BYTES + 2 * Integer.BYTES;
    private static final int MAX_FILE_BYTES = 1 << 30;

    boolean exists() throws IOException {
        return disk.listFiles().contains(name);
    }

    /** Replaces the value and blocks until it is durable. */
    void write(T value) throws IOException {
        byte[] content = codec.encode(value);
        ByteBuffer bytes =
                ByteBuffer.allocate(HEADER_BYTES + content.length + Integer.BYTES)
                        .put(magic.getBytes(StandardCharsets.US_ASCII))
                        .putInt(format)
                        .putInt(content.length)
                        .put(content);
        disk.writeAtomically(name, bytes.putInt(checksum(bytes)).flip());
    }

    /**
     * Reads and validates the value.
     *
     * @throws CorruptFileException if the file is corrupt
     * @throws IllegalStateException if the format is newer than this release supports
     */
    T read() throws IOException {
        ByteBuffer bytes = readAllBytes();
        int end = bytes.limit() - Integer.BYTES;
        if (bytes.getInt(end) != checksum(bytes.position(end))) {
            throw corrupt("its checksum is wrong");
        }
        byte[] actualMagic = new byte[MAGIC_BYTES];
        bytes.rewind().get(actualMagic);
        if (!magic.equals(new String(actualMagic, StandardCharsets.US_ASCII))) {
            throw corrupt("its magic number is wrong");
        }
        FormatVersions.checkSupported(toString(), bytes.getInt(), format);
        byte[] content = new byte[end - HEADER_BYTES];
        if (bytes.getInt() != content.length) {
            throw corrupt("its length is wrong");
        }
        bytes.get(content);
        try {
            return codec.decode(content);
        } catch (WireFormatException e) {
            throw corrupt(String.valueOf(e.getMessage()));
        }
    }

    private ByteBuffer readAllBytes() throws IOException {
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            if (size < HEADER_BYTES + Integer.BYTES || size > MAX_FILE_BYTES) {
                throw corrupt("it has " + size + " bytes");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) size);
            file.read(bytes, 0);
            return bytes;
        }
    }

    /** Returns the CRC of the bytes before the buffer's position. */
    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().flip());
        return (int) crc.getValue();
    }

    private CorruptFileException corrupt(String problem) {
        return new CorruptFileException(this + " is damaged: " + problem);
    }

    @Override
    public String toString() {
        return disk.describe(name);
    }
}
