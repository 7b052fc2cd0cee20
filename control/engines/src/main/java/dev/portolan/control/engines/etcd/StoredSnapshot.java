package dev.portolan.control.engines.etcd;

import com.google.common.collect.Iterators;
import com.google.common.io.CountingOutputStream;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.Term;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The snapshot of the state in etcd: a gzip stream in chunks, and a manifest that names them. One
 * transaction switches the manifest and deletes what the new snapshot replaces. Thread-safe, also
 * between nodes.
 */
record StoredSnapshot(EtcdConnection etcd, EtcdKeys keys) {
    private static final int CHUNK_BYTES = EtcdEntry.MAX_PAYLOAD_BYTES;
    private static final int BUFFER_BYTES = 64 << 10;

    /**
     * The description of a snapshot, stored as JSON.
     *
     * @param entry the last entry included, with its index, term and time
     * @param stateBytes the size of the state before compression
     */
    record Manifest(
            String id,
            int chunks,
            long stateBytes,
            String entry,
            long index,
            long term,
            long timeMillis) {
        EtcdPosition position() {
            return new EtcdPosition(
                    new EntryId(entry),
                    index,
                    Instant.ofEpochMilli(timeMillis),
                    new Term(term),
                    Optional.empty(),
                    0);
        }
    }

    /** A manifest, and the revision of etcd that wrote it. */
    record Current(Manifest manifest, long modRevision) {}

    Current current() {
        EtcdValue value =
                etcd.get(keys.manifest())
                        .first()
                        .orElseThrow(() -> EtcdException.damaged(keys.manifest(), "is missing"));
        return new Current(value.json(Manifest.class), value.modRevision());
    }

    FederationState read(Current snapshot) {
        Iterator<InputStream> chunks =
                IntStream.range(0, snapshot.manifest().chunks())
                        .mapToObj(number -> readChunk(snapshot, number))
                        .iterator();
        try (var in =
                new GZIPInputStream(
                        new SequenceInputStream(Iterators.asEnumeration(chunks)), BUFFER_BYTES)) {
            return SnapshotCodec.read(new BufferedInputStream(in, BUFFER_BYTES));
        } catch (IOException | UncheckedIOException e) {
            throw EtcdException.damaged(
                    keys.chunks(snapshot.manifest().id()),
                    "cannot be unpacked (" + e.getMessage() + ")");
        }
    }

    /**
     * Explains a missing part of a snapshot or of the log after it, which a newer snapshot may have
     * deleted.
     */
    EtcdException missing(Current snapshot, String key) {
        return current().equals(snapshot)
                ? EtcdException.damaged(key, "is missing")
                : EtcdException.unavailable("a newer snapshot replaced the one being read");
    }

    /**
     * Replaces a snapshot with a later one, and trims the log. The position's own segment stays,
     * because nodes that are slightly behind still refer to it.
     *
     * @return etcd's revision afterwards, or empty if another node's snapshot came between
     */
    OptionalLong replace(Current previous, EtcdPosition position, FederationState state) {
        Supplier<EtcdTransaction> guard =
                () ->
                        new EtcdTransaction()
                                .ifUnchanged(keys.manifest(), previous.modRevision())
                                .ifPresent(keys.entry(position.entry()));
        // Interrupted attempts leave chunks behind.
        return etcd.commit(deleteChunksExcept(previous.manifest().id(), guard.get()))
                .flatMap(_ -> stage(position, state, guard))
                .flatMap(last ->
                        etcd.commit(last.delete(keys.log(), keys.segment(position.segment()))))
                .map(result -> OptionalLong.of(result.revision()))
                .orElseGet(OptionalLong::empty);
    }

    /**
     * Writes all chunks but the last, and returns the transaction that completes the snapshot.
     * Returns empty if the guard fails.
     *
     * @param guard supplies a transaction with the conditions for each write
     */
    Optional<EtcdTransaction> stage(
            EtcdPosition position, FederationState state, Supplier<EtcdTransaction> guard) {
        ChunkWriter chunks = new ChunkWriter(guard);
        long stateBytes;
        try (var out =
                new CountingOutputStream(
                        new BufferedOutputStream(fastGzip(chunks), BUFFER_BYTES))) {
            SnapshotCodec.write(state, out);
            stateBytes = out.getCount();
        } catch (IOException | UncheckedIOException e) {
            if (chunks.refused) {
                return Optional.empty();
            }
            throw new IllegalStateException("cannot encode the state", e);
        }
        var manifest =
                new Manifest(
                        chunks.id,
                        chunks.written + 1,
                        stateBytes,
                        position.entry().value(),
                        position.index(),
                        position.term().value(),
                        position.time().toEpochMilli());
        return Optional.of(
                deleteChunksExcept(chunks.id, chunks.putBuffered())
                        .put(keys.manifest(), EtcdValue.toJson(manifest)));
    }

    private InputStream readChunk(Current snapshot, int number) {
        String key = keys.chunk(snapshot.manifest().id(), number);
        return new ByteArrayInputStream(
                etcd.getPatiently(key).first().orElseThrow(() -> missing(snapshot, key)).bytes());
    }

    private EtcdTransaction deleteChunksExcept(String id, EtcdTransaction transaction) {
        return transaction
                .delete(keys.chunks(), keys.chunks(id))
                .delete(EtcdKeys.endOf(keys.chunks(id)), EtcdKeys.endOf(keys.chunks()));
    }

    private static OutputStream fastGzip(OutputStream target) throws IOException {
        return new GZIPOutputStream(target, BUFFER_BYTES) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        };
    }

    /** A stream that writes a chunk once it is full and more bytes follow. */
    private final class ChunkWriter extends OutputStream {
        private final String id = UUID.randomUUID().toString();
        private final Supplier<EtcdTransaction> guard;
        private final ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
        private int written;
        private boolean refused;

        ChunkWriter(Supplier<EtcdTransaction> guard) {
            this.guard = guard;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                if (!buffer.hasRemaining()) {
                    commitBuffered();
                }
                int count = Math.min(buffer.remaining(), length - done);
                buffer.put(source, offset + done, count);
                done += count;
            }
        }

        private void commitBuffered() throws IOException {
            refused = refused || etcd.commit(putBuffered()).isEmpty();
            if (refused) {
                throw new IOException("another node is writing a snapshot");
            }
            written++;
            buffer.clear();
        }

        /** Another node deletes unfinished chunks all at once, so the first stands for all. */
        EtcdTransaction putBuffered() {
            EtcdTransaction transaction =
                    written == 0 ? guard.get() : guard.get().ifPresent(keys.chunk(id, 0));
            return transaction.put(
                    keys.chunk(id, written), Arrays.copyOf(buffer.array(), buffer.position()));
        }
    }
}
