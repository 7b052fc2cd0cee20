package dev.portolan.control.engines.leader;

import dev.portolan.control.raft.peer.MessageKind;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;
import dev.portolan.control.store.log.CommandLog;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The {@link LeaderEndpoint} that forwards requests to another node over the peer transport. */
public final class RemoteLeader implements LeaderEndpoint {
    private static final int OK = 0;
    private static final int NOT_LEADER = 1;
    private static final int OUTCOME_UNKNOWN = 2;
    private static final int RESPONSE_BYTES = 1 + Long.BYTES;
    private static final MessageKind PROPOSE =
            new MessageKind(64, "propose", CommandLog.MAX_COMMAND_BYTES, RESPONSE_BYTES);
    private static final MessageKind READ_INDEX =
            new MessageKind(65, "read index", 0, RESPONSE_BYTES);
    private static final WireCodec<Response> RESPONSE_CODEC =
            new WireCodec<>("leader's response", Response::write, Response::read);

    private final PeerTransport transport;
    private final Supplier<@Nullable NodeName> leader;

    /**
     * Creates the endpoint.
     *
     * @param leader supplies the known leader, or null if there is none or it is this node
     */
    public RemoteLeader(PeerTransport transport, Supplier<@Nullable NodeName> leader) {
        this.transport = transport;
        this.leader = leader;
    }

    /** Registers the handlers for requests that peers forward to this node. */
    public static void serve(
            PeerTransport transport, LeaderEndpoint localLeader, Duration timeout) {
        transport.handle(PROPOSE, command -> encodeResponse(localLeader.propose(command, timeout)));
        transport.handle(
                READ_INDEX, emptyRequest -> encodeResponse(localLeader.readIndex(timeout)));
    }

    @Override
    public CompletableFuture<Long> propose(byte[] command, Duration timeout) {
        return forward(PROPOSE, command, timeout);
    }

    @Override
    public CompletableFuture<Long> readIndex(Duration timeout) {
        return forward(READ_INDEX, new byte[0], timeout);
    }

    private CompletableFuture<Long> forward(MessageKind kind, byte[] payload, Duration timeout) {
        NodeName target = leader.get();
        if (target == null) {
            return CompletableFuture.failedFuture(new NotLeaderException());
        }
        return transport
                .call(target, kind, payload, RESPONSE_CODEC::decode, timeout)
                .thenApply(Response::index);
    }

    private static CompletableFuture<byte[]> encodeResponse(CompletableFuture<Long> result) {
        return result.handle(Response::of).thenApply(RESPONSE_CODEC::encode);
    }

    private record Response(int status, long value) {
        static Response of(@Nullable Long index, @Nullable Throwable error) {
            if (index != null) {
                return new Response(OK, index);
            }
            boolean hadNoEffect =
                    error != null && LeaderEndpoint.unwrap(error) instanceof NotLeaderException;
            return new Response(hadNoEffect ? NOT_LEADER : OUTCOME_UNKNOWN, 0);
        }

        static void write(WireWriter out, Response response) {
            out.writeByte(response.status);
            out.writeLong(response.value);
        }

        static Response read(WireReader in) {
            int status = in.readByte();
            if (status > OUTCOME_UNKNOWN) {
                throw in.malformed("unknown status " + status);
            }
            return new Response(status, in.readNonNegativeLong());
        }

        long index() {
            return switch (status) {
                case OK -> value;
                case NOT_LEADER -> throw new NotLeaderException();
                default ->
                        throw new IllegalStateException(
                                "the leader stepped down or did not reach a quorum in time");
            };
        }
    }
}
