package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.snapshot.SnapshotMessages.Message;

import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A {@link SnapshotSource} that reads a peer's snapshots, with one request per manifest or chunk.
 */
public final class SnapshotClient implements SnapshotSource {
    private final String node;
    private final UnaryOperator<byte[]> rpc;

    /**
     * @param node the peer's name, for error messages
     * @param rpc sends a request to the peer's {@link SnapshotServer} and returns the response;
     *     must time out and throw {@link SnapshotException} if none arrives
     */
    public SnapshotClient(String node, UnaryOperator<byte[]> rpc) {
        this.node = node;
        this.rpc = rpc;
    }

    @Override
    public Optional<SnapshotManifest> newestManifest(LogIndex minIndex) {
        return switch (send(new SnapshotMessages.ManifestRequest(minIndex))) {
            case SnapshotMessages.ManifestResponse found -> Optional.of(found.manifest());
            case SnapshotMessages.NotFoundResponse notFound -> Optional.empty();
            case Message other -> throw failure(other);
        };
    }

    @Override
    public byte[] readChunk(LogIndex index, int number) {
        return switch (send(new SnapshotMessages.ChunkRequest(index, number))) {
            case SnapshotMessages.ChunkResponse chunkResponse -> chunkResponse.bytes();
            case Message other -> throw failure(other);
        };
    }

    private Message send(Message request) {
        return SnapshotMessages.decode(rpc.apply(SnapshotMessages.encode(request)));
    }

    private SnapshotException failure(Message response) {
        return new SnapshotException(
                "cannot fetch a snapshot from node "
                        + node
                        + ": "
                        + (response instanceof SnapshotMessages.ErrorResponse errorResponse
                                ? errorResponse.reason()
                                : response));
    }
}
