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
 * A gRPC load generator built on nghttp2's {@code h2load}. It costs a few microseconds per call, whereas a Java client costs more than the stores under test.
 * 
 * <p>h2load repeats one request and does not decode responses. Writes are therefore verified by the store's revision, and reads by the number of bytes received.
 */
final class RawClient {
    private static final Path PROGRAM = Path.of("/usr/bin/h2load");
    private static final int MOST_CONNECTIONS = 8;
    private static final ByteString KEY = ByteString.copyFromUtf8("raw");
    private static final Pattern RATE = Pattern.compile("finished in [^,]+, ([0-9.]+) req/s");
    private static final Pattern REQUESTS =
            Pattern.compile("(\\d+) done, (\\d+) succeeded, (\\d+) failed, (\\d+) errored");
    private static final Pattern BODIES = Pattern.compile("\\((\\d+)\\) data");

    private final KeyValueStore store;
    private final KeyValueClient checks;
    private final Path folder;
    private final ByteString value;

    /**
 * Creates the generator.
 * @param checks a client of the same store, for verification
 * @param folder the directory for the request file
 */
    RawClient(KeyValueStore store, KeyValueClient checks, Path folder, ByteString value) {
        this.store = store;
        this.checks = checks;
        this.folder = folder;
        this.value = value;
    }

    /**
 * Returns true if h2load is installed (Debian package {@code nghttp2-client}).
 */
    static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    /**
 * Returns the writes per second to one key, with one call in flight per client.
 */
    double write(int clients, Duration time) throws IOException, InterruptedException {
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(value).build();
        long before = checks.put(0, KEY.toStringUtf8(), value);
        Seen seen = load(clients, KeyValueCalls.PUT, put, time);
        long made = checks.put(0, KEY.toStringUtf8(), value) - before;
        if (made < seen.answers) {
            throw new IllegalStateException(
                    "%s responded to %d writes but committed only %d"
                            .formatted(store.name(), seen.answers, made));
        }
        return seen.perSecond;
    }

    /**
 * Returns the linearizable reads per second of one key, with one call in flight per client.
 */
    double read(int clients, Duration time) throws IOException, InterruptedException {
        checks.put(0, KEY.toStringUtf8(), value);
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        Seen seen = load(clients, KeyValueCalls.RANGE, get, time);
        if (seen.bytes < seen.answers * value.size()) {
            throw new IllegalStateException(
                    "%s responded to %d reads with %d bytes, too few to contain the values"
                            .formatted(store.name(), seen.answers, seen.bytes));
        }
        return seen.perSecond;
    }

    private record Seen(double perSecond, long answers, long bytes) {}

    private Seen load(
            int clients, MethodDescriptor<?, ?> method, MessageLite request, Duration time)
            throws IOException, InterruptedException {
        int connections = Math.min(clients, MOST_CONNECTIONS);
        Path call = folder.resolve("call");
        Files.write(call, framed(request));
        Process process =
                new ProcessBuilder(
                                PROGRAM.toString(),
                                "--clients=" + connections,
                                "--max-concurrent-streams=" + clients / connections,
                                "--duration=" + time.toSeconds(),
                                "--header=content-type: application/grpc",
                                "--header=te: trailers",
                                "--data=" + call,
                                "http://127.0.0.1:"
                                        + store.leader()
                                        + "/"
                                        + method.getFullMethodName())
                        .redirectErrorStream(true)
                        .start();
        try {
            String said =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException("h2load failed: " + said);
            }
            return read(said);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Seen read(String said) {
        Matcher rate = RATE.matcher(said);
        Matcher requests = REQUESTS.matcher(said);
        Matcher bodies = BODIES.matcher(said);
        if (!rate.find() || !requests.find() || !bodies.find()) {
            throw new IllegalStateException("cannot parse the output of h2load: " + said);
        }
        if (!List.of(requests.group(3), requests.group(4)).equals(List.of("0", "0"))) {
            throw new IllegalStateException("calls failed: " + requests.group());
        }
        return new Seen(
                Double.parseDouble(rate.group(1)),
                Long.parseLong(requests.group(2)),
                Long.parseLong(bodies.group(1)));
    }

    /**
 * Prefixes a message with gRPC's compression flag (0) and length.
 */
    private static byte[] framed(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(1 + Integer.BYTES + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }
}
