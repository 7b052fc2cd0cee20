package dev.portolan.replication.mover;

import dev.portolan.replication.generation.GenerationLimits;
import dev.portolan.replication.generation.ManifestReader;
import dev.portolan.replication.generation.PageDigests;
import dev.portolan.replication.pages.PageDigest;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Transfers a manifest file as its differences from a base manifest that both sides have. The
 * instructions are {@code COPY u64 skip, u64 length}, which reads forward in the base, and {@code
 * LITERAL u64 length, bytes}. Without a base, there are only literals.
 */
final class ManifestDelta {
    private static final byte COPY = 1;
    private static final byte LITERAL = 2;
    private static final int MAX_INSTRUCTION_BYTES = 17;
    private static final int BUFFER_BYTES = 1 << 16;

    private final FrameChannel channel;
    private final ByteBuffer frame = ByteBuffer.allocate(FrameChannel.MAX_PAYLOAD_BYTES);

    /** The base offset up to which instructions were emitted. */
    private long baseOffset;

    /** The range of the base that is to be copied next. It grows while entries are unchanged. */
    private long copyStart;

    private long copyEnd;

    private ManifestDelta(FrameChannel channel) {
        this.channel = channel;
    }

    /** Sends MANIFEST frames and MANIFEST_END. */
    static void send(FrameChannel channel, Path manifest, Optional<Path> base) throws IOException {
        var delta = new ManifestDelta(channel);
        try (ManifestReader entries = ManifestReader.open(manifest);
                ManifestReader baseEntries = ManifestReader.open(base);
                InputStream file = Files.newInputStream(manifest)) {
            boolean hasEntry = entries.next();
            long headerBytes = entries.entryOffset();
            delta.literal(ByteBuffer.wrap(file.readNBytes((int) headerBytes)));
            for (; hasEntry; hasEntry = entries.next()) {
                delta.encodeEntry(entries, baseEntries);
            }
            file.skipNBytes(entries.entryOffset() - headerBytes);
            delta.literal(ByteBuffer.wrap(file.readNBytes(BUFFER_BYTES)));
        }
        delta.flush();
        channel.send(FrameType.MANIFEST_END);
    }

    private void encodeEntry(ManifestReader entry, ManifestReader base) throws IOException {
        ByteBuffer bytes = entry.encodedEntry();
        if (!base.advanceTo(entry.path())) {
            literal(bytes);
        } else if (bytes.equals(base.encodedEntry())) {
            copy(base.entryOffset(), bytes.limit());
        } else {
            PageDigests pages = entry.pages();
            PageDigests basePages = base.pages();
            int digestsStart = bytes.limit() - pages.digests().limit();
            long baseDigestsStart =
                    base.entryOffset() + base.encodedEntry().limit() - basePages.digests().limit();
            int literalStart = 0;
            if (pages.runs().equals(basePages.runs())) {
                int runsBytes = pages.runs().limit();
                literal(bytes.slice(0, digestsStart - runsBytes));
                copy(baseDigestsStart - runsBytes, runsBytes);
                literalStart = digestsStart;
            }
            for (int index = 0; index < pages.count(); index++) {
                int baseIndex = basePages.indexOf(pages.pageNumber(index));
                if (baseIndex >= 0 && pages.digest(index).equals(basePages.digest(baseIndex))) {
                    int position = digestsStart + index * PageDigest.BYTES;
                    literal(bytes.slice(literalStart, position - literalStart));
                    copy(baseDigestsStart + (long) baseIndex * PageDigest.BYTES, PageDigest.BYTES);
                    literalStart = position + PageDigest.BYTES;
                }
            }
            literal(bytes.position(literalStart));
        }
    }

    private void copy(long offset, int length) throws IOException {
        if (offset != copyEnd) {
            emitCopy();
            copyStart = offset;
        }
        copyEnd = offset + length;
    }

    private void emitCopy() throws IOException {
        if (copyEnd > copyStart) {
            makeRoom();
            frame.put(COPY).putLong(copyStart - baseOffset).putLong(copyEnd - copyStart);
            baseOffset = copyEnd;
            copyStart = copyEnd;
        }
    }

    private void literal(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            emitCopy();
            makeRoom();
            int length = Math.min(bytes.remaining(), frame.remaining() - MAX_INSTRUCTION_BYTES);
            frame.put(LITERAL).putLong(length).put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
        }
    }

    private void makeRoom() throws IOException {
        if (frame.remaining() <= MAX_INSTRUCTION_BYTES) {
            flush();
        }
    }

    private void flush() throws IOException {
        channel.send(FrameType.MANIFEST, frame.flip());
        frame.clear();
    }

    /** Receives the frames of {@link #send} into a file, which the caller must then validate. */
    static void receive(FrameChannel channel, Path manifest, Optional<Path> base)
            throws IOException {
        try (OutputStream out =
                        new BufferedOutputStream(Files.newOutputStream(manifest), BUFFER_BYTES);
                var baseFile =
                        new DataInputStream(
                                base.isPresent()
                                        ? new BufferedInputStream(
                                                Files.newInputStream(base.get()), BUFFER_BYTES)
                                        : InputStream.nullInputStream())) {
            byte[] buffer = new byte[BUFFER_BYTES];
            long totalBytes = 0;
            while (true) {
                FrameChannel.Frame frame =
                        channel.expect(FrameType.MANIFEST, FrameType.MANIFEST_END);
                if (frame.type() == FrameType.MANIFEST_END) {
                    return;
                }
                ByteBuffer in = frame.payload();
                while (in.hasRemaining()) {
                    boolean isCopy = in.get() == COPY;
                    if (isCopy) {
                        baseFile.skipNBytes(in.getLong());
                    }
                    long length =
                            Math.clamp(in.getLong(), 0, GenerationLimits.MAX_MANIFEST_BYTES + 1);
                    totalBytes += length;
                    ManifestReader.checkFileSize(totalBytes);
                    for (long done = 0; done < length; done += buffer.length) {
                        int count = (int) Math.min(buffer.length, length - done);
                        if (isCopy) {
                            baseFile.readFully(buffer, 0, count);
                        } else {
                            in.get(buffer, 0, count);
                        }
                        out.write(buffer, 0, count);
                    }
                }
            }
        }
    }
}
