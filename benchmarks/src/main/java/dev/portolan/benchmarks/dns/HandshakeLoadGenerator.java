package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.H2load;
import dev.portolan.benchmarks.ToolOutput;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;

/**
 * A load generator that opens new connections, each with a full TLS handshake. A handshake costs
 * the client as much as the server, so compare the server's CPU time instead of the rate.
 */
final class HandshakeLoadGenerator {
    private static final int CONCURRENT_CONNECTIONS = 50;

    private HandshakeLoadGenerator() {}

    /** Runs {@code openssl s_time} for a whole number of seconds, and counts the handshakes. */
    static ResponseCount runTls(DnsServerProcess server, Duration duration) throws IOException {
        long start = System.nanoTime();
        ToolOutput output =
                BenchmarkTool.OPENSSL.run(
                        "s_time",
                        "-new",
                        "-connect=127.0.0.1:" + server.ports().tls(),
                        "-time=" + Math.max(1, duration.toSeconds()));
        return ResponseCount.since(
                start, (long) output.number("([1-9]\\d*) connections in \\d+ real seconds"));
    }

    /** Runs {@code h2load} with one DoH query per connection. */
    static ResponseCount runHttps(DnsServerProcess server, Duration duration) throws IOException {
        String query =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(SyntheticServices.query(0, 1));
        String url =
                "https://127.0.0.1:%d/dns-query?dns=%s".formatted(server.ports().https(), query);
        long start = System.nanoTime();
        long answered = 0;
        while (System.nanoTime() - start < duration.toNanos()) {
            answered +=
                    H2load.run("-n" + CONCURRENT_CONNECTIONS, "-c" + CONCURRENT_CONNECTIONS, url)
                            .responses();
        }
        return ResponseCount.since(start, answered);
    }
}
