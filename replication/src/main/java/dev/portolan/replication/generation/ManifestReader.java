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
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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
            (long) ManifestEntry.SEGMENT_PAGES * (PageDigest.BYTES + PageDigests.RUN_BYTES)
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

    private final @Nullable SeekableByteChannel file;
    private final List<Checkpoint> checkpoints;
    private DataInputStream in;
    private final List<EntryPath> directories = new ArrayList<>();
    private @Nullable Header header;
    private @Nullable ManifestEntry entry;
    private byte[] encoded = new byte[0];
    private long entryOffset;
    private int ordinal = -1;
    private long pageCount;
    private boolean ended;

    /** The start of an entry, to which a reader can jump. */
    record Checkpoint(EntryPath path, int ordinal, long offset) {}

    /** An action on a page of a manifest. */
    @FunctionalInterface
    public interface PageVisitor {
        /**
         * @param index the page's index among the entry's pages
         * @param number its position among all listed pages of the manifest
         */
        void visit(ManifestReader entry, int index, int number) throws IOException;
    }

    private ManifestReader(@Nullable SeekableByteChannel file, List<Checkpoint> checkpoints) {
        this.file = file;
        this.checkpoints = checkpoints;
        ended = file == null;
        in = streamOf(file);
    }

    private static DataInputStream streamOf(@Nullable SeekableByteChannel file) {
        return new DataInputStream(
                file == null
                        ? InputStream.nullInputStream()
                        : new BufferedInputStream(Channels.newInputStream(file), 1 << 14));
    }

    /** Returns a cursor before the first entry. Does not check the file's checksum. */
    public static ManifestReader open(Path file) throws IOException {
        return open(Optional.of(file));
    }

    /** Returns a cursor over a base to compare with. It has no entries if there is no base. */
    public static ManifestReader open(Optional<Path> base) throws IOException {
        return open(base, List.of());
    }

    /** Returns a cursor that skips long stretches, with the checkpoints of the file's writer. */
    static ManifestReader open(Optional<Path> base, List<Checkpoint> checkpoints)
            throws IOException {
        return new ManifestReader(
                base.isPresent() ? Files.newByteChannel(base.get()) : null, checkpoints);
    }

    /** Visits the pages of a manifest, except those that a base has at the same place. */
    public static void forEachNewPage(Path manifest, Optional<Path> base, PageVisitor visitor)
            throws IOException {
        try (ManifestReader entry = open(manifest);
                ManifestReader baseEntry = open(base)) {
            while (entry.next()) {
                PageDigests pages = entry.pages();
                PageDigests before = baseEntry.pagesAt(entry.path());
                int count = pages.equals(before) ? 0 : pages.count();
                for (int index = 0; index < count; index++) {
                    int old = before.indexOf(pages.pageNumber(index));
                    if (old < 0 || !before.digest(old).equals(pages.digest(index))) {
                        visitor.visit(entry, index, (int) entry.pagesBefore() + index);
                    }
                }
            }
        } catch (NoSuchFileException e) {
            throw new DamagedGenerationException("the manifest is missing", e);
        }
    }

    /**
     * Checks a whole manifest file, and returns its summary.
     *
     * @throws DamagedGenerationException if it is missing, corrupt or of another version
     */
    public static GenerationManifest summarize(Path file) throws IOException {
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
                    "the manifest exceeds "
                            + (GenerationLimits.MAX_MANIFEST_BYTES >> 30)
                            + " GiB, which is enough for 4 TiB of data");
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
        if (length < Integer.BYTES || length > MAX_ENTRY_BYTES) {
            throw new DamagedGenerationException("a manifest entry has the length " + length);
        }

        encoded = ByteBuffer.allocate(length).putInt(length).array();
        in.readFully(encoded, Integer.BYTES, length - Integer.BYTES);
        ManifestEntry decoded = ManifestEntryCodec.decode(encoded, directories);
        if (entry != null && entry.path().compareTo(decoded.path()) >= 0) {
            throw new DamagedGenerationException(
                    decoded.path() + " is listed twice or out of order");
        }
        if (entry != null
                && decoded.path().segment() > 0
                && !(entry.content() instanceof ManifestEntry.Data
                        && entry.path().contains(decoded.path())
                        && entry.pages().sizeBytes() >= decoded.pages().sizeBytes())) {
            throw new DamagedGenerationException(
                    decoded.path() + " has a segment that does not continue it");
        }
        if (ordinal < 0 && decoded.path().segment() > 0) {
            throw new DamagedGenerationException(decoded.path() + " lacks its first segment");
        }
        while (directories.size() > decoded.path().depth()) {
            directories.removeLast();
        }
        if (decoded.content() instanceof ManifestEntry.Directory) {
            directories.add(decoded.path());
        }
        entry = decoded;
        pageCount += decoded.pages().count();
        ordinal++;
    }

    /** Moves forward to {@code path} or beyond, and returns true if an entry has that path. */
    public boolean advanceTo(EntryPath path) throws IOException {
        if (isBefore(path) && next() && isBefore(path)) {
            jumpTowards(new Checkpoint(path, 0, 0), Comparator.comparing(Checkpoint::path));
        }
        while (isBefore(path)) {
            next();
        }
        return !ended && path().equals(path);
    }

    private boolean isBefore(EntryPath path) {
        return !ended && (entry == null || entry.path().compareTo(path) < 0);
    }

    /** Moves forward to an existing entry by its position, and returns its path. */
    EntryPath advanceTo(int wanted) throws IOException {
        if (ordinal < wanted && next()) {
            jumpTowards(
                    new Checkpoint(path(), wanted, 0),
                    Comparator.comparingInt(Checkpoint::ordinal));
        }
        while (!ended && ordinal < wanted) {
            next();
        }
        return path();
    }

    private void jumpTowards(Checkpoint goal, Comparator<Checkpoint> order) throws IOException {
        int found = Collections.binarySearch(checkpoints, goal, order);
        int last = found >= 0 ? found : -found - 2;
        if (last >= 0 && checkpoints.get(last).ordinal() > ordinal + 1) {
            Checkpoint start = checkpoints.get(last);
            in = streamOf(Objects.requireNonNull(file).position(start.offset()));
            directories.clear();
            for (EntryPath path = start.path(); path.depth() > 0; path = path.parent()) {
                directories.addFirst(path.parent());
            }
            entry = null;
            encoded = new byte[0];
            entryOffset = start.offset();
            ordinal = start.ordinal() - 1;
        }
    }

    /** Moves forward to {@code path} or beyond, and returns its pages, if it has any. */
    public PageDigests pagesAt(EntryPath path) throws IOException {
        return advanceTo(path) ? pages() : PageDigests.EMPTY;
    }

    ManifestEntry entry() {
        return Objects.requireNonNull(entry);
    }

    /** Returns the number of entries before the current one. */
    int ordinal() {
        return ordinal;
    }

    /**
     * Returns the number of listed pages before the current entry. Only for a reader without
     * checkpoints.
     */
    public long pagesBefore() {
        return pageCount - pages().count();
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
