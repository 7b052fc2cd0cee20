package dev.portolan.benchmarks.api;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ToolOutput;

import java.io.IOException;
import java.util.stream.Stream;

/** A driver of {@code wrk}. */
public final class Wrk {
    private Wrk() {}

    /** Repeats a GET request on one HTTP/1.1 connection, and returns its median latency. */
    static double medianMillis(String url, String token, String accept, int seconds)
            throws IOException {
        return medianMillis(
                BenchmarkTool.WRK.run(
                        "--threads=1",
                        "--connections=1",
                        "--latency",
                        "--timeout=10",
                        "--duration=" + seconds,
                        "--header=Authorization: Bearer " + token,
                        "--header=Accept: " + accept,
                        url));
    }

    /** Checks wrk's report, because it exits with 0 even if every request fails. */
    public static void requireSuccess(ToolOutput output) {
        if (Stream.of("Non-2xx", "Socket errors", " 0 requests in")
                .anyMatch(output.text()::contains)) {
            throw new IllegalStateException("requests failed:\n" + output.text());
        }
    }

    static double medianMillis(ToolOutput output) {
        requireSuccess(output);
        var median = output.require(" 50% +([0-9.]+)(us|ms|s)");
        double value = Double.parseDouble(median.group(1));
        return switch (median.group(2)) {
            case "us" -> value / 1e3;
            case "s" -> value * 1e3;
            default -> value;
        };
    }
}
