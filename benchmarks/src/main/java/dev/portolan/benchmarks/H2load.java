package dev.portolan.benchmarks;

import java.io.IOException;

/** A driver of nghttp2's {@code h2load}, for load over HTTP/2, which wrk does not speak. */
public final class H2load {
    private H2load() {}

    /** The totals of one run. */
    public record Summary(double perSecond, long responses, long bodyBytes) {}

    /**
     * Runs h2load to its end.
     *
     * @throws IllegalStateException if a request fails or none succeeds
     */
    public static Summary run(String... arguments) throws IOException {
        ToolOutput output = BenchmarkTool.H2LOAD.run(arguments);
        return new Summary(
                output.number("finished in [^,]+, ([0-9.]+) req/s"),
                (long) output.number("([1-9]\\d*) succeeded, 0 failed, 0 errored"),
                (long) output.number("\\((\\d+)\\) data"));
    }
}
