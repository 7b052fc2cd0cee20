package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import dev.portolan.benchmarks.H2load;
import dev.portolan.benchmarks.control.kv.PutRequest;
import dev.portolan.benchmarks.control.kv.RangeRequest;

import io.grpc.MethodDescriptor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A gRPC load generator built on nghttp2's {@code h2load}. It costs a few microseconds per call,
 * whereas a Java client costs more than the stores under test.
 *
 * <p>h2load repeats one request and does not decode responses. Writes are therefore verified by the
 * store's revision, and reads by the number of bytes received.
 */
final class H2loadClient {
    private static final int MAX_CONNECTIONS = 8;
    private static final ByteString KEY = ByteString.copyFromUtf8("raw");

    private final KeyValueCluster store;
    private final KeyValueClient verifier;
    private final Path directory;
    private final ByteString value;

    /**
     * Creates the generator.
     *
     * @param verifier a client of the same store, for verification
     * @param directory the directory for the request file
     */
    H2loadClient(KeyValueCluster store, KeyValueClient verifier, Path directory, ByteString value) {
        this.store = store;
        this.verifier = verifier;
        this.directory = directory;
        this.value = value;
    }

    /** Returns the writes per second to one key, with one call in flight per client. */
    double measureWrites(int clients, Duration duration) throws IOException {
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(value).build();
        long before = verifier.put(0, KEY.toStringUtf8(), value);
        H2load.Summary summary = runH2load(clients, KeyValueMethods.PUT, put, duration);
        long committed = verifier.put(0, KEY.toStringUtf8(), value) - before;
        if (committed < summary.responses()) {
            throw new IllegalStateException(
                    "%s responded to %d writes but committed only %d"
                            .formatted(store.name(), summary.responses(), committed));
        }
        return summary.perSecond();
    }

    /** Returns the linearizable reads per second of one key, with one call in flight per client. */
    double measureReads(int clients, Duration duration) throws IOException {
        verifier.put(0, KEY.toStringUtf8(), value);
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        H2load.Summary summary = runH2load(clients, KeyValueMethods.RANGE, get, duration);
        if (summary.bodyBytes() < summary.responses() * value.size()) {
            throw new IllegalStateException(
                    "%s responded to %d reads with %d bytes, too few to contain the values"
                            .formatted(store.name(), summary.responses(), summary.bodyBytes()));
        }
        return summary.perSecond();
    }

    private H2load.Summary runH2load(
            int clients, MethodDescriptor<?, ?> method, MessageLite request, Duration duration)
            throws IOException {
        int connections = Math.min(clients, MAX_CONNECTIONS);
        Path requestFile = directory.resolve("call");
        Files.write(requestFile, grpcFrame(request));
        return H2load.run(
                "--clients=" + connections,
                "--max-concurrent-streams=" + clients / connections,
                "--duration=" + duration.toMillis() + "ms",
                "--header=content-type: application/grpc",
                "--header=te: trailers",
                "--data=" + requestFile,
                "http://127.0.0.1:" + store.awaitLeaderPort() + "/" + method.getFullMethodName());
    }

    /** Prefixes a message with gRPC's compression flag (0) and length. */
    private static byte[] grpcFrame(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(1 + Integer.BYTES + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }
}
