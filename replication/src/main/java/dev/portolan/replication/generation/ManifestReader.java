package dev.portolan.replication.generation;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.pages.PageDigest;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A cursor over the entries of a manifest file, in path order. It holds one entry at a time. It
 * rejects what a hostile peer could use to write outside a volume: an entry below anything but a
 * directory, and a path that is listed twice. Not thread-safe.
 */
public final class ManifestReader implements AutoCloseable {
    static final int MAGIC = 0x50_47_45_4e; // PGEN
    static final int VERSION = 1;

    private static final long MAX_ENTRY_BYTES =
            (long) GenerationLimits.MAX_PAGES * (PageDigest.BYTES + PageDigests.RUN_BYTES)
                    + 2L * GenerationLimits.MAX_ATTRIBUTE_BYTES;

    /** The size of the header without the group's name. */
    private static final int FIXED_HEADER_BYTES = 32;

    /** The fields at the start of a manifest. */
    record Header(
            GroupName group, GenerationId id, Instant snapshotTime, boolean applicationConsistent) {
        GenerationManifest summary(long pageCount, byte[] checksum) {
            return new GenerationManifest(
                    group,
                    id,
                    Instant.ofEpochMilli(snapshotTime.toEpochMilli()),
                    applicationConsistent,
                    pageCount,
                    HexFormat.of().formatHex(checksum));
        }
    }

    private final DataInputStream in;
    private final List<EntryPath> directories = new ArrayList<>();
    private @Nullable Header header;
    private @Nullable ManifestEntry entry;
    private byte[] encoded = new byte[0];
    private long entryOffset;
    private int ordinal = -1;
    private long pageCount;
    private boolean ended;

    private ManifestReader(DataInputStream in) {
        this.in = in;
    }

    /** Returns a cursor before the first entry. Does not check the file's checksum. */
    public static ManifestReader open(Path file) throws IOException {
        return new ManifestReader(
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16)));
    }

    /** Returns a cursor over a base to compare with. It has no entries if there is no base. */
    public static ManifestReader open(Optional<Path> base) throws IOException {
        if (base.isPresent()) {
            return open(base.get());
        }
        var reader = new ManifestReader(new DataInputStream(InputStream.nullInputStream()));
        reader.ended = true;
        return reader;
    }

    /**
     * Checks a whole manifest file, and returns its summary.
     *
     * @throws DamagedGenerationException if it is missing, corrupt or of another version
     */
    static GenerationManifest summarize(Path file) throws IOException {
        byte[] checksum = verifyChecksum(file);
        try (ManifestReader reader = open(file)) {
            while (reader.next()) {
                // The reader checks and counts each entry.
            }
            return Objects.requireNonNull(reader.header).summary(reader.pageCount, checksum);
        }
    }

    /** Returns the checksum at the end of a manifest file, after checking it. */
    static byte[] verifyChecksum(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            long length = file.size() - PageDigest.BYTES;
            ByteBuffer stored = ByteBuffer.allocate(PageDigest.BYTES);
            if (length < 0
                    || file.read(stored, length) != PageDigest.BYTES
                    || !MessageDigest.isEqual(stored.array(), checksum(file, length))) {
                throw new DamagedGenerationException("the manifest does not match its checksum");
            }
            return stored.array();
        } catch (NoSuchFileException e) {
            throw new DamagedGenerationException("the manifest is missing", e);
        }
    }

    static byte[] checksum(FileChannel file, long length) throws IOException {
        MessageDigest sha256 = PageDigest.newSha256();
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        for (long offset = 0; offset < length; offset += buffer.limit()) {
            if (file.read(
                            buffer.clear()
                                    .limit((int) Math.min(buffer.capacity(), length - offset)),
                            offset)
                    < 0) {
                throw new DamagedGenerationException("the manifest is truncated");
            }
            sha256.update(buffer.flip());
        }
        return sha256.digest();
    }

    /** Checks the size of a manifest that is being written. */
    public static void checkFileSize(long bytes) throws IOException {
        if (bytes > GenerationLimits.MAX_MANIFEST_BYTES) {
            throw new IOException(
                    "the manifest exceeds " + (GenerationLimits.MAX_MANIFEST_BYTES >> 20) + " MiB");
        }
    }

    /** Moves to the next entry. Returns false after the last. */
    public boolean next() throws IOException {
        if (ended) {
            return false;
        }
        try {
            if (header == null) {
                header = readHeader();
            }
            entryOffset += encoded.length;
            int length = in.readInt();
            ended = length == 0;
            if (!ended) {
                readEntry(length);
            }
            return !ended;
        } catch (IllegalArgumentException | BufferUnderflowException | EOFException e) {
            throw new DamagedGenerationException(
                    "invalid manifest: " + Objects.toString(e.getMessage(), "it is truncated"), e);
        }
    }

    private Header readHeader() throws IOException {
        if (in.readInt() != MAGIC || in.readUnsignedByte() != VERSION) {
            throw new DamagedGenerationException(
                    "the file is not a manifest of version " + VERSION);
        }
        String group = in.readUTF();
        entryOffset = FIXED_HEADER_BYTES + (long) group.length();
        return new Header(
                GroupName.parse(group),
                new GenerationId(new Epoch(in.readLong()), new Generation(in.readLong())),
                Instant.ofEpochMilli(in.readLong()),
                in.readBoolean());
    }

    private void readEntry(int length) throws IOException {
        if (length < Integer.BYTES) {
            throw new DamagedGenerationException("a manifest entry has the length " + length);
        }
        if (length > MAX_ENTRY_BYTES) {
            GenerationLimits.checkSize(0, length / PageDigest.BYTES);
        }
        encoded = ByteBuffer.allocate(length).putInt(length).array();
        in.readFully(encoded, Integer.BYTES, length - Integer.BYTES);
        ManifestEntry decoded = ManifestEntryCodec.decode(encoded, directories);
        if (entry != null && entry.path().compareTo(decoded.path()) >= 0) {
            throw new DamagedGenerationException(
                    decoded.path() + " is listed twice or out of order");
        }
        while (directories.size() > decoded.path().depth()) {
            directories.removeLast();
        }
        if (decoded.content() instanceof ManifestEntry.Directory) {
            directories.add(decoded.path());
        }
        entry = decoded;
        pageCount += decoded.pages().count();
        GenerationLimits.checkSize(++ordinal + 1L, pageCount);
    }

    /** Moves forward to {@code path} or beyond, and returns true if an entry has that path. */
    public boolean advanceTo(EntryPath path) throws IOException {
        while (!ended && (entry == null || entry.path().compareTo(path) < 0)) {
            next();
        }
        return !ended && path().equals(path);
    }

    ManifestEntry entry() {
        return Objects.requireNonNull(entry);
    }

    /** Returns the number of entries before the current one. */
    int ordinal() {
        return ordinal;
    }

    public EntryPath path() {
        return entry().path();
    }

    public PageDigests pages() {
        return entry().pages();
    }

    /** Returns the entry's bytes in the file, which end with its page digests. */
    public ByteBuffer encodedEntry() {
        return ByteBuffer.wrap(encoded);
    }

    /** Returns the file offset of the current entry or, after the last, of the end marker. */
    public long entryOffset() {
        return entryOffset;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
