package dev.portolan.control.snapshot;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.snapshot.SnapshotMessages.Message;

import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A {@link SnapshotSource} that reads a peer's snapshots, with one request per manifest or chunk.
 */
public final class RemoteSnapshots implements SnapshotSource {
    private final String node;
    private final UnaryOperator<byte[]> call;

    /**
 * @param node the peer's name, for error messages
 * @param call sends a request to the peer's {@link SnapshotServer} and returns the response; must time out and throw {@link SnapshotException} if none arrives
 */
    public RemoteSnapshots(String node, UnaryOperator<byte[]> call) {
        this.node = node;
        this.call = call;
    }

    @Override
    public Optional<SnapshotManifest> newest(LogIndex atLeast) {
        return switch (ask(new SnapshotMessages.Newest(atLeast))) {
            case SnapshotMessages.Has has -> Optional.of(has.manifest());
            case SnapshotMessages.HasNone none -> Optional.empty();
            case Message other -> throw refused(other);
        };
    }

    @Override
    public byte[] chunk(LogIndex index, int number) {
        return switch (ask(new SnapshotMessages.Chunk(index, number))) {
            case SnapshotMessages.Content content -> content.bytes();
            case Message other -> throw refused(other);
        };
    }

    private Message ask(Message question) {
        return SnapshotMessages.decode(call.apply(SnapshotMessages.encode(question)));
    }

    private SnapshotException refused(Message answer) {
        return new SnapshotException(
                "cannot fetch a snapshot from node " + node + ": " + (answer instanceof SnapshotMessages.Failed failed ? failed.why() : answer));
    }
}
