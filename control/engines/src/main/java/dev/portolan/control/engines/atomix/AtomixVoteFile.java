package dev.portolan.control.engines.atomix;

import dev.portolan.control.raft.disk.LocalDisk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;

/**
 * The durable record of this node's latest vote (Raft's {@code votedFor}) and its term. Atomix
 * forgets its vote when it finds or loses a leader, and could otherwise vote twice in one term.
 * Thread-safe.
 */
final class AtomixVoteFile {
    private static final int FORMAT = 1;

    /** The size of the checksum, format and term. */
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

    private final Path file;
    private long term;
    private String votedFor;

    /**
     * Loads the vote if the file exists.
     *
     * @throws IllegalStateException if the file is damaged
     */
    AtomixVoteFile(Path file) {
        this.file = file;
        this.votedFor = "";
        if (Files.exists(file)) {
            read();
        }
    }

    /**
     * Records a vote on disk. Returns false if this node has voted for another candidate in that
     * term, or in a later term.
     */
    synchronized boolean tryVote(long requestTerm, String requestCandidate) {
        if (requestTerm < term || (requestTerm == term && !requestCandidate.equals(votedFor))) {
            return false;
        }
        if (requestTerm > term) {
            write(requestTerm, requestCandidate);
            term = requestTerm;
            votedFor = requestCandidate;
        }
        return true;
    }

    private void read() {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            if (bytes.remaining() < HEADER_BYTES
                    || bytes.getLong() != checksum(bytes.slice())
                    || bytes.getInt() != FORMAT) {
                throw new IllegalStateException(
                        file
                                + " is damaged or has an unsupported format; remove this node from"
                                + " the control cluster and add it again with an empty data"
                                + " directory");
            }
            term = bytes.getLong();
            byte[] name = new byte[bytes.remaining()];
            bytes.get(name);
            votedFor = new String(name, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(long newTerm, String newCandidate) {
        byte[] name = newCandidate.getBytes(StandardCharsets.UTF_8);
        ByteBuffer content =
                ByteBuffer.allocate(Integer.BYTES + Long.BYTES + name.length)
                        .putInt(FORMAT)
                        .putLong(newTerm)
                        .put(name)
                        .flip();
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + content.remaining());
        bytes.putLong(checksum(content.duplicate())).put(content).flip();
        try {
            LocalDisk.at(file.resolveSibling(""))
                    .writeAtomically(file.getFileName().toString(), bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long checksum(ByteBuffer bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return crc.getValue();
    }
}
