package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.control.kv.PutRequest;
import dev.portolan.benchmarks.control.kv.StatusRequest;
import dev.portolan.benchmarks.control.kv.StatusResponse;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A blocking client for both etcd and Portolan's benchmark nodes. It uses plaintext gRPC and
 * spreads callers over several connections.
 */
public final class KeyValueClient implements AutoCloseable {
    private static final long DEADLINE_SECONDS = 20;

    private final List<ManagedChannel> connections;

    private KeyValueClient(List<ManagedChannel> connections) {
        this.connections = connections;
    }

    /** Connects to a loopback port. */
    public static KeyValueClient connect(int port, int connections) {
        return new KeyValueClient(
                IntStream.range(0, connections)
                        .mapToObj(i ->
                                ManagedChannelBuilder.forAddress("127.0.0.1", port)
                                        .usePlaintext()
                                        .build())
                        .toList());
    }

    /**
     * Writes a value and waits for the acknowledgement.
     *
     * @return the store's revision, which each write increments
     */
    public long put(int caller, String key, ByteString value) {
        var request =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(value)
                        .build();
        return call(caller, KeyValueMethods.PUT, request).getHeader().getRevision();
    }

    /** Returns a load in which each caller overwrites a key of its own. */
    LoadGenerator.Operation writes(ByteString value) {
        return (caller, _) -> put(caller, "k" + caller, value);
    }

    /**
     * Returns the status of a Portolan node, or empty if the node is not reachable yet.
     *
     * @param collectGarbage true to run a garbage collection before the heap is measured
     */
    Optional<StatusResponse> status(boolean collectGarbage) {
        try {
            var request = StatusRequest.newBuilder().setCollect(collectGarbage).build();
            return Optional.of(call(0, KeyValueMethods.STATUS, request));
        } catch (StatusRuntimeException e) {
            return Optional.empty(); // The caller retries until its timeout.
        }
    }

    /** Makes a Portolan node start a snapshot. */
    void triggerSnapshot() {
        var request = StatusRequest.newBuilder().setSnapshot(true).build();
        var _ = call(0, KeyValueMethods.STATUS, request);
    }

    @Override
    public void close() {
        connections.forEach(ManagedChannel::shutdownNow);
    }

    private <Q, A> A call(int caller, MethodDescriptor<Q, A> method, Q request) {
        return ClientCalls.blockingUnaryCall(
                connections.get(caller % connections.size()),
                method,
                CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS),
                request);
    }
}
