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
 * A load generator that opens new connections, each with a full TLS handshake. A handshake costs the client as much as the server, so compare the server's CPU time instead of the rate.
 * @param folder the directory for the client programs' output
 */
record Connections(Path folder) {
    private static final int AT_ONCE = 50;
    private static final Pattern MADE = Pattern.compile("(\\d+) connections in \\d+ real seconds");
    private static final Pattern ANSWERED = Pattern.compile("status codes: (\\d+) 2xx");

    /**
 * Runs {@code openssl s_time} for a whole number of seconds, and returns the number of handshakes.
 */
    long tls(NameServer server, Duration time) throws IOException {
        return count(
                MADE,
                "openssl",
                "s_time",
                "-new",
                "-connect",
                "127.0.0.1:" + server.sockets().tls(),
                "-time",
                Long.toString(Math.max(1, time.toSeconds())));
    }

    /**
 * Runs {@code h2load} with one DoH query per connection, and returns the number of responses.
 */
    long https(NameServer server, Duration time) throws IOException {
        String query =
                Base64.getUrlEncoder().withoutPadding().encodeToString(Federation.query(0, 1));
        long end = System.nanoTime() + time.toNanos();
        long answered = 0;
        while (System.nanoTime() < end) {
            answered +=
                    count(
                            ANSWERED,
                            "h2load",
                            "--requests=" + AT_ONCE,
                            "--clients=" + AT_ONCE,
                            "https://127.0.0.1:%d/dns-query?dns=%s"
                                    .formatted(server.sockets().https(), query));
        }
        return answered;
    }

    private long count(Pattern said, String... command) throws IOException {
        Path output = folder.resolve(command[0] + ".out");
        Process client =
                new ProcessBuilder(List.of(command))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        client.onExit().join();
        Matcher count = said.matcher(Files.readString(output));
        if (!count.find() || count.group(1).equals("0")) {
            throw new IOException(command[0] + " made no connection: " + output);
        }
        return Long.parseLong(count.group(1));
    }
}
