package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.log.LogIndex;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The wire protocol for snapshot downloads. A message is a tag and big-endian fields. It has no
 * version of its own: any change needs a new version of the Raft protocol, which each connection
 * between control nodes negotiates.
 */
final class SnapshotMessages {
    private static final byte MANIFEST_REQUEST = 1;
    private static final byte CHUNK_REQUEST = 2;
    private static final byte MANIFEST_RESPONSE = 3;
    private static final byte NOT_FOUND_RESPONSE = 4;
    private static final byte CHUNK_RESPONSE = 5;
    private static final byte ERROR_RESPONSE = 6;

    sealed interface Message {}

    /** The request for {@link SnapshotSource#newestManifest}. */
    record ManifestRequest(LogIndex minIndex) implements Message {}

    /** The request for {@link SnapshotSource#readChunk}. */
    record ChunkRequest(LogIndex index, int number) implements Message {}

    record ManifestResponse(SnapshotManifest manifest) implements Message {}

    record NotFoundResponse() implements Message {}

    @SuppressWarnings("ArrayRecordComponent")
    record ChunkResponse(byte[] bytes) implements Message {}

    record ErrorResponse(String reason) implements Message {}

    private SnapshotMessages() {}

    static byte[] encode(Message message) {
        ByteBuffer bytes =
                switch (message) {
                    case ManifestRequest manifestRequest ->
                            buffer(MANIFEST_REQUEST, Long.BYTES)
                                    .putLong(manifestRequest.minIndex().value());
                    case ChunkRequest chunk ->
                            buffer(CHUNK_REQUEST, Long.BYTES + Integer.BYTES)
                                    .putLong(chunk.index().value())
                                    .putInt(chunk.number());
                    case ManifestResponse manifestResponse -> manifest(manifestResponse.manifest());
                    case NotFoundResponse notFound -> buffer(NOT_FOUND_RESPONSE, 0);
                    case ChunkResponse chunkResponse ->
                            buffer(CHUNK_RESPONSE, chunkResponse.bytes().length)
                                    .put(chunkResponse.bytes());
                    case ErrorResponse errorResponse -> {
                        byte[] reason = errorResponse.reason().getBytes(StandardCharsets.UTF_8);
                        yield buffer(ERROR_RESPONSE, reason.length).put(reason);
                    }
                };
        return remainingBytes(bytes.flip());
    }

    /**
     * Decodes a message.
     *
     * @throws SnapshotException if it is malformed or unknown to this version
     */
    static Message decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            byte tag = in.get();
            return switch (tag) {
                case MANIFEST_REQUEST -> new ManifestRequest(new LogIndex(in.getLong()));
                case CHUNK_REQUEST -> new ChunkRequest(new LogIndex(in.getLong()), in.getInt());
                case MANIFEST_RESPONSE -> new ManifestResponse(manifest(in));
                case NOT_FOUND_RESPONSE -> new NotFoundResponse();
                case CHUNK_RESPONSE -> new ChunkResponse(remainingBytes(in));
                case ERROR_RESPONSE ->
                        new ErrorResponse(new String(remainingBytes(in), StandardCharsets.UTF_8));
                default -> throw new SnapshotException("unknown snapshot message tag " + tag);
            };
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new SnapshotException("malformed snapshot message", e);
        }
    }

    private static ByteBuffer manifest(SnapshotManifest manifest) {
        return buffer(
                        MANIFEST_RESPONSE,
                        2 * Long.BYTES + 2 * Integer.BYTES + SnapshotFormat.DIGEST_BYTES)
                .putLong(manifest.index().value())
                .putInt(manifest.chunkBytes())
                .putInt(manifest.chunks())
                .putLong(manifest.bytes())
                .put(HexFormat.of().parseHex(manifest.digest()));
    }

    private static SnapshotManifest manifest(ByteBuffer in) {
        LogIndex index = new LogIndex(in.getLong());
        int chunkBytes = in.getInt();
        int chunks = in.getInt();
        long bytes = in.getLong();
        return new SnapshotManifest(
                index, chunkBytes, chunks, bytes, HexFormat.of().formatHex(remainingBytes(in)));
    }

    private static ByteBuffer buffer(byte tag, int length) {
        return ByteBuffer.allocate(1 + length).put(tag);
    }

    private static byte[] remainingBytes(ByteBuffer in) {
        byte[] remaining = new byte[in.remaining()];
        in.get(remaining);
        return remaining;
    }
}
