package dev.portolan.benchmarks.api;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ToolOutput;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;

/** The loads that {@code wrk} generates, over HTTP/1.1 and TLS with a bearer token. */
public final class Wrk {
    static final int CONNECTIONS = 16;

    private static final String CREATE_SCRIPT =
            """
            function init(args) head, tail = args[1]:match("(.*)COUNT(.*)"); count = 0 end
            function request()
              count = count + 1
              return wrk.format("POST", nil, nil, head .. count .. tail)
            end
            """;

    private Wrk() {}

    /** Returns a load that repeats one GET request. */
    static RateComparison.Load reads(String path) {
        return (server, seconds) -> run(server, seconds, server.url() + path);
    }

    /**
     * Returns a load that creates objects with new names.
     *
     * @param directory receives wrk's script
     */
    public static RateComparison.Load creates(SampleKind kind, String namespace, Path directory)
            throws IOException {
        Path script = Files.writeString(directory.resolve("create.lua"), CREATE_SCRIPT);
        return (server, seconds) ->
                run(
                        server,
                        seconds,
                        "--script=" + script,
                        "--header=Content-Type: application/json",
                        server.url() + kind.collection(namespace),
                        "--",
                        kind.manifest(
                                "r" + UUID.randomUUID().toString().substring(0, 8) + "-COUNT"));
    }

    private static double run(MeasuredServer server, int seconds, String... arguments)
            throws IOException {
        Stream<String> common =
                Stream.of(
                        "--threads=1",
                        "--connections=" + CONNECTIONS,
                        "--timeout=10",
                        "--duration=" + seconds,
                        "--header=Authorization: Bearer " + server.token());
        return perSecond(
                BenchmarkTool.WRK.run(
                        Stream.concat(common, Stream.of(arguments)).toArray(String[]::new)));
    }

    /** Reads wrk's report, and checks it, because wrk exits with 0 even if every request fails. */
    public static double perSecond(ToolOutput output) {
        if (Stream.of("Non-2xx", "Socket errors", " 0 requests in")
                .anyMatch(output.text()::contains)) {
            throw new IllegalStateException("requests failed:\n" + output.text());
        }
        return output.number("Requests/sec: +([0-9.]+)");
    }
}
