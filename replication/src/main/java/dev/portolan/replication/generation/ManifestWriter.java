package dev.portolan.replication.generation;

import dev.portolan.replication.generation.ManifestReader.Checkpoint;
import dev.portolan.replication.pages.NamespaceShares;
import dev.portolan.replication.pages.PageDigest;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a manifest file: the header, the entries in path order, and a checksum. Not thread-safe.
 */
final class ManifestWriter implements AutoCloseable {
    private static final int ENTRIES_PER_CHECKPOINT = 64;
    private static final int BYTES_PER_CHECKPOINT = 256 << 10;

    private final List<Checkpoint> checkpoints = new ArrayList<>();
    private final NamespaceShares.Account heap;
    private final FileChannel file;
    private final DataOutputStream out;
    private long writtenBytes;
    private int entryCount;
    private long pageCount;

    /** Opens an existing, empty file. */
    ManifestWriter(Path path, NamespaceShares.Account heap) throws IOException {
        this.heap = heap;
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        out =
                new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(file), 1 << 16));
    }

    void writeHeader(ManifestReader.Header header) throws IOException {
        out.writeInt(ManifestReader.MAGIC);
        out.writeByte(ManifestReader.VERSION);
        out.writeUTF(header.group().toString());
        out.writeLong(header.id().epoch().value());
        out.writeLong(header.id().number().value());
        out.writeLong(header.snapshotTime().toEpochMilli());
        out.writeBoolean(header.applicationConsistent());
        writtenBytes = out.size();
    }

    /** Checks that a further file with this much data is within the limits, before it is read. */
    void checkRoomFor(long sizeBytes) throws IOException {
        ManifestReader.checkFileSize(
                writtenBytes + PageDigests.pageCount(sizeBytes) * PageDigest.BYTES);
    }

    /** Returns the position of the next entry. */
    int nextOrdinal() {
        return entryCount;
    }

    List<Checkpoint> checkpoints() {
        return List.copyOf(checkpoints);
    }

    void write(ManifestEntry entry) throws IOException {
        write(ByteBuffer.wrap(ManifestEntryCodec.encode(entry)), entry);
    }

    /** Appends the entry at which a reader stands. */
    void copy(ManifestReader reader) throws IOException {
        write(reader.encodedEntry(), reader.entry());
    }

    private void write(ByteBuffer encoded, ManifestEntry entry) throws IOException {
        if (entryCount % ENTRIES_PER_CHECKPOINT == 0
                || writtenBytes - checkpoints.getLast().offset() >= BYTES_PER_CHECKPOINT) {
            heap.take(entry.path().heapBytes());
            checkpoints.add(new Checkpoint(entry.path(), entryCount, writtenBytes));
        }
        entryCount++;
        pageCount += entry.pages().count();
        writtenBytes += encoded.limit();
        ManifestReader.checkFileSize(writtenBytes + Integer.BYTES + PageDigest.BYTES);
        out.write(encoded.array(), encoded.arrayOffset(), encoded.limit());
    }

    /** Ends the entries. The file can then be read, but has no checksum. */
    void endEntries() throws IOException {
        out.writeInt(0);
        out.flush();
    }

    /** Appends the checksum after {@link #endEntries}, and returns the manifest's summary. */
    GenerationManifest finish(ManifestReader.Header header) throws IOException {
        byte[] checksum = ManifestReader.checksum(file, file.size());
        out.write(checksum);
        out.flush();
        return header.summary(pageCount, checksum);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
