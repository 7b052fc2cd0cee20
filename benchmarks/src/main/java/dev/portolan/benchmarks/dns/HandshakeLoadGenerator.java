package dev.portolan.benchmarks.dns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A load generator that opens new connections, each with a full TLS handshake. A handshake costs
 * the client as much as the server, so compare the server's CPU time instead of the rate.
 *
 * @param directory the directory for the client programs' output
 */
record HandshakeLoadGenerator(Path directory) {
    private static final int CONCURRENT_CONNECTIONS = 50;
    private static final Pattern OPENSSL_CONNECTIONS =
            Pattern.compile("(\\d+) connections in \\d+ real seconds");
    private static final Pattern H2LOAD_SUCCESSES = Pattern.compile("status codes: (\\d+) 2xx");

    /**
     * Runs {@code openssl s_time} for a whole number of seconds, and returns the number of
     * handshakes.
     */
    long runTls(DnsServerProcess server, Duration duration) throws IOException {
        return runAndCount(
                OPENSSL_CONNECTIONS,
                "openssl",
                "s_time",
                "-new",
                "-connect",
                "127.0.0.1:" + server.ports().tls(),
                "-time",
                Long.toString(Math.max(1, duration.toSeconds())));
    }

    /**
     * Runs {@code h2load} with one DoH query per connection, and returns the number of responses.
     */
    long runHttps(DnsServerProcess server, Duration duration) throws IOException {
        String query =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(SyntheticServices.query(0, 1));
        long end = System.nanoTime() + duration.toNanos();
        long answered = 0;
        while (System.nanoTime() < end) {
            answered +=
                    runAndCount(
                            H2LOAD_SUCCESSES,
                            "h2load",
                            "--requests=" + CONCURRENT_CONNECTIONS,
                            "--clients=" + CONCURRENT_CONNECTIONS,
                            "https://127.0.0.1:%d/dns-query?dns=%s"
                                    .formatted(server.ports().https(), query));
        }
        return answered;
    }

    private long runAndCount(Pattern countPattern, String... command) throws IOException {
        Path output = directory.resolve(command[0] + ".out");
        Process client =
                new ProcessBuilder(List.of(command))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        client.onExit().join();
        Matcher matcher = countPattern.matcher(Files.readString(output));
        if (!matcher.find() || matcher.group(1).equals("0")) {
            throw new IOException(command[0] + " made no connection: " + output);
        }
        return Long.parseLong(matcher.group(1));
    }
}
