package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageDigest;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes a manifest file: the header, the entries in path order, and a checksum. Not thread-safe.
 */
final class ManifestWriter implements AutoCloseable {
    private final FileChannel file;
    private final DataOutputStream out;
    private long writtenBytes;
    private long entryCount;
    private long pageCount;
    private long contentBytes;

    /** Opens an existing, empty file. */
    ManifestWriter(Path path) throws IOException {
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

    /** Checks that a further file of this size is within the limits, before it is read. */
    void checkRoomFor(long sizeBytes) throws IOException {
        GenerationLimits.checkSize(entryCount + 1, pageCount + PageDigests.pageCount(sizeBytes));
    }

    void write(ManifestEntry entry) throws IOException {
        write(ByteBuffer.wrap(ManifestEntryCodec.encode(entry)), entry.pages());
    }

    /**
     * Appends the entry of an empty file as that of a file of {@code sizeBytes}, and returns the
     * offset of its end. The digests are a hole until {@link #replaceDigests}, which spares the
     * pause writing 2 MiB for each GiB.
     */
    long writeWithoutDigests(ManifestEntry emptyFile, long sizeBytes) throws IOException {
        byte[] encoded = ManifestEntryCodec.encode(emptyFile);
        int length =
                Math.toIntExact(
                        encoded.length + PageDigests.pageCount(sizeBytes) * PageDigest.BYTES);
        // An entry starts with its length, and that of an empty file ends with its size.
        ByteBuffer.wrap(encoded).putInt(0, length).putLong(encoded.length - Long.BYTES, sizeBytes);
        count(length, sizeBytes);
        out.write(encoded);
        out.flush();
        file.position(writtenBytes);
        return writtenBytes;
    }

    /** Appends the entry at which a reader stands. */
    void copy(ManifestReader reader) throws IOException {
        write(reader.encodedEntry(), reader.pages());
    }

    private void write(ByteBuffer encoded, PageDigests pages) throws IOException {
        count(encoded.limit(), pages.sizeBytes());
        out.write(encoded.array(), encoded.arrayOffset(), encoded.limit());
    }

    private void count(int entryBytes, long sizeBytes) throws IOException {
        checkRoomFor(sizeBytes);
        entryCount++;
        pageCount += PageDigests.pageCount(sizeBytes);
        contentBytes += sizeBytes;
        writtenBytes += entryBytes;
        ManifestReader.checkFileSize(writtenBytes + Integer.BYTES + PageDigest.BYTES);
    }

    /** Replaces the digests of the entry that ends at {@code end} with as many others. */
    void replaceDigests(long end, PageDigests pages) throws IOException {
        out.flush();
        ByteBuffer digests = pages.digests().duplicate();
        while (digests.hasRemaining()) {
            file.write(digests, end - digests.remaining());
        }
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
        return header.summary(contentBytes, checksum);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
