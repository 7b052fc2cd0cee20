package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ToolOutput;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/**
 * A driver of {@code dnsperf} against a server on loopback.
 *
 * @param queryFile queries in wire format, each with a two-byte length prefix
 * @param outstanding the queries in flight, over all {@link #CLIENTS} sockets
 * @param expectedCodes the response codes that the queries may get
 */
record Dnsperf(Path queryFile, int outstanding, Set<String> expectedCodes) {
    static final int CLIENTS = 16;

    /** Writes queries in the format of {@link #queryFile}, and returns the file. */
    static Path writeQueries(Path file, byte[][] queries) throws IOException {
        try (var out =
                new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (byte[] query : queries) {
                out.writeShort(query.length);
                out.write(query);
            }
        }
        return file;
    }

    /**
     * Generates load.
     *
     * @param transport {@code udp}, {@code tcp} or {@code dot}
     * @throws IllegalStateException if no response arrives, or one has an unexpected code
     */
    ResponseCount run(String transport, int port, Duration duration) throws IOException {
        return parse(
                BenchmarkTool.DNSPERF.run(
                        "-m" + transport,
                        "-p" + port,
                        "-B",
                        "-d" + queryFile,
                        "-c" + CLIENTS,
                        "-q" + outstanding,
                        "-l" + duration.toMillis() / 1e3));
    }

    ResponseCount parse(ToolOutput output) {
        String codes = String.join("|", expectedCodes);
        var _ = output.require("Response codes: +((" + codes + ") \\d+ \\S+ ?)+\n");
        return new ResponseCount(
                (long) output.number("Queries completed: +(\\d+)"),
                output.number("Queries per second: +([0-9.]+)"));
    }
}
