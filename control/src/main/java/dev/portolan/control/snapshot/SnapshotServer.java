package dev.portolan.control.snapshot;

import dev.portolan.control.snapshot.SnapshotMessages.Message;

/**
 * Serves this node's snapshot manifests and chunks to its peers. Thread-safe.
 */
public final class SnapshotServer {
    private final SnapshotSource source;

    public SnapshotServer(SnapshotSource source) {
        this.source = source;
    }

    /**
 * Handles one request from a {@link RemoteSnapshots}. Blocks on disk reads, and returns failures as error responses.
 */
    public byte[] answer(byte[] request) {
        return SnapshotMessages.encode(reply(request));
    }

    private Message reply(byte[] request) {
        try {
            return switch (SnapshotMessages.decode(request)) {
                case SnapshotMessages.Newest newest ->
                        source.newest(newest.atLeast())
                                .<Message>map(SnapshotMessages.Has::new)
                                .orElseGet(SnapshotMessages.HasNone::new);
                case SnapshotMessages.Chunk chunk ->
                        new SnapshotMessages.Content(source.chunk(chunk.index(), chunk.number()));
                case Message other ->
                        new SnapshotMessages.Failed(
                                other.getClass().getSimpleName() + " is not a request");
            };
        } catch (SnapshotException e) {
            return new SnapshotMessages.Failed(String.valueOf(e.getMessage()));
        }
    }
}
