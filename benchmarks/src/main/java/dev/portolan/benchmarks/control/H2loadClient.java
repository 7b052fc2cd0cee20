package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import dev.portolan.benchmarks.control.kv.PutRequest;
import dev.portolan.benchmarks.control.kv.RangeRequest;

import io.grpc.MethodDescriptor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A gRPC load generator built on nghttp2's {@code h2load}. It costs a few microseconds per call,
 * whereas a Java client costs more than the stores under test.
 *
 * <p>h2load repeats one request and does not decode responses. Writes are therefore verified by the
 * store's revision, and reads by the number of bytes received.
 */
final class H2loadClient {
    private static final Path EXECUTABLE = Path.of("/usr/bin/h2load");
    private static final int MAX_CONNECTIONS = 8;
    private static final ByteString KEY = ByteString.copyFromUtf8("raw");
    private static final Pattern RATE = Pattern.compile("finished in [^,]+, ([0-9.]+) req/s");
    private static final Pattern REQUESTS =
            Pattern.compile("(\\d+) done, (\\d+) succeeded, (\\d+) failed, (\\d+) errored");
    private static final Pattern BODY_BYTES = Pattern.compile("\\((\\d+)\\) data");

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

    /** Returns true if h2load is installed (Debian package {@code nghttp2-client}). */
    static boolean isInstalled() {
        return Files.isExecutable(EXECUTABLE);
    }

    /** Returns the writes per second to one key, with one call in flight per client. */
    double measureWrites(int clients, Duration duration) throws IOException, InterruptedException {
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(value).build();
        long before = verifier.put(0, KEY.toStringUtf8(), value);
        Summary summary = runH2load(clients, KeyValueMethods.PUT, put, duration);
        long committed = verifier.put(0, KEY.toStringUtf8(), value) - before;
        if (committed < summary.responses) {
            throw new IllegalStateException(
                    "%s responded to %d writes but committed only %d"
                            .formatted(store.name(), summary.responses, committed));
        }
        return summary.perSecond;
    }

    /** Returns the linearizable reads per second of one key, with one call in flight per client. */
    double measureReads(int clients, Duration duration) throws IOException, InterruptedException {
        verifier.put(0, KEY.toStringUtf8(), value);
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        Summary summary = runH2load(clients, KeyValueMethods.RANGE, get, duration);
        if (summary.bytes < summary.responses * value.size()) {
            throw new IllegalStateException(
                    "%s responded to %d reads with %d bytes, too few to contain the values"
                            .formatted(store.name(), summary.responses, summary.bytes));
        }
        return summary.perSecond;
    }

    private record Summary(double perSecond, long responses, long bytes) {}

    private Summary runH2load(
            int clients, MethodDescriptor<?, ?> method, MessageLite request, Duration duration)
            throws IOException, InterruptedException {
        int connections = Math.min(clients, MAX_CONNECTIONS);
        Path requestFile = directory.resolve("call");
        Files.write(requestFile, grpcFrame(request));
        Process process =
                new ProcessBuilder(
                                EXECUTABLE.toString(),
                                "--clients=" + connections,
                                "--max-concurrent-streams=" + clients / connections,
                                "--duration=" + duration.toSeconds(),
                                "--header=content-type: application/grpc",
                                "--header=te: trailers",
                                "--data=" + requestFile,
                                "http://127.0.0.1:"
                                        + store.awaitLeaderPort()
                                        + "/"
                                        + method.getFullMethodName())
                        .redirectErrorStream(true)
                        .start();
        try {
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException("h2load failed: " + output);
            }
            return parseOutput(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Summary parseOutput(String output) {
        Matcher rate = RATE.matcher(output);
        Matcher requests = REQUESTS.matcher(output);
        Matcher bodies = BODY_BYTES.matcher(output);
        if (!rate.find() || !requests.find() || !bodies.find()) {
            throw new IllegalStateException("cannot parse the output of h2load: " + output);
        }
        if (!List.of(requests.group(3), requests.group(4)).equals(List.of("0", "0"))) {
            throw new IllegalStateException("calls failed: " + requests.group());
        }
        return new Summary(
                Double.parseDouble(rate.group(1)),
                Long.parseLong(requests.group(2)),
                Long.parseLong(bodies.group(1)));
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
