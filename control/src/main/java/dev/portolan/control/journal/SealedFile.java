package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.peer.MalformedException;
import dev.portolan.control.peer.WireCodec;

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
 * @param kind eight ASCII characters that identify the file type
 * @param format the format version to write, and the highest that can be read
 */
record SealedFile<T>(Disk disk, String name, String kind, int format, WireCodec<T> codec) {
    private static final int KIND = 8;
    private static final int HEADER = KIND + 2 * Integer.BYTES;
    private static final int LARGEST = 1 << 30;

    boolean exists() throws IOException {
        return disk.names().contains(name);
    }

    /**
 * Replaces the value and blocks until it is durable.
 */
    void write(T value) throws IOException {
        byte[] content = codec.encode(value);
        ByteBuffer bytes =
                ByteBuffer.allocate(HEADER + content.length + Integer.BYTES)
                        .put(kind.getBytes(StandardCharsets.US_ASCII))
                        .putInt(format)
                        .putInt(content.length)
                        .put(content);
        disk.replace(name, bytes.putInt(checksum(bytes)).flip());
    }

    /**
 * Reads and validates the value.
 * @throws DamagedException if the file is corrupt
 * @throws IllegalStateException if the format is newer than this release supports
 */
    T read() throws IOException {
        ByteBuffer bytes = bytes();
        int end = bytes.limit() - Integer.BYTES;
        if (bytes.getInt(end) != checksum(bytes.position(end))) {
            throw damaged("its checksum is wrong");
        }
        byte[] begin = new byte[KIND];
        bytes.rewind().get(begin);
        if (!kind.equals(new String(begin, StandardCharsets.US_ASCII))) {
            throw damaged("its magic number is wrong");
        }
        Formats.check(toString(), bytes.getInt(), format);
        byte[] content = new byte[end - HEADER];
        if (bytes.getInt() != content.length) {
            throw damaged("its length is wrong");
        }
        bytes.get(content);
        try {
            return codec.decode(content);
        } catch (MalformedException e) {
            throw damaged(String.valueOf(e.getMessage()));
        }
    }

    private ByteBuffer bytes() throws IOException {
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            if (size < HEADER + Integer.BYTES || size > LARGEST) {
                throw damaged("it has " + size + " bytes");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) size);
            file.read(bytes, 0);
            return bytes;
        }
    }

    /**
 * Returns the CRC of the bytes before the buffer's position.
 */
    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().flip());
        return (int) crc.getValue();
    }

    private DamagedException damaged(String how) {
        return new DamagedException(this + " is damaged: " + how);
    }

    @Override
    public String toString() {
        return disk.describe(name);
    }
}
