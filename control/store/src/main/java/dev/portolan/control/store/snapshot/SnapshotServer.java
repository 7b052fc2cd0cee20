package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.snapshot.SnapshotMessages.Message;

/** Serves this node's snapshot manifests and chunks to its peers. Thread-safe. */
public final class SnapshotServer {
    private final SnapshotSource source;

    public SnapshotServer(SnapshotSource source) {
        this.source = source;
    }

    /**
     * Handles one request from a {@link SnapshotClient}. Blocks on disk reads, and returns failures
     * as error responses.
     */
    public byte[] handle(byte[] request) {
        return SnapshotMessages.encode(reply(request));
    }

    private Message reply(byte[] request) {
        try {
            return switch (SnapshotMessages.decode(request)) {
                case SnapshotMessages.ManifestRequest manifestRequest ->
                        source.newestManifest(manifestRequest.minIndex())
                                .<Message>map(SnapshotMessages.ManifestResponse::new)
                                .orElseGet(SnapshotMessages.NotFoundResponse::new);
                case SnapshotMessages.ChunkRequest chunk ->
                        new SnapshotMessages.ChunkResponse(
                                source.readChunk(chunk.index(), chunk.number()));
                case Message other ->
                        new SnapshotMessages.ErrorResponse(
                                other.getClass().getSimpleName() + " is not a request");
            };
        } catch (SnapshotException e) {
            return new SnapshotMessages.ErrorResponse(String.valueOf(e.getMessage()));
        }
    }
}
