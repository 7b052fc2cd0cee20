package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A comparison of UDP throughput with an echo server in C, which shows the limit that the kernel
 * sets. The echo server is compiled locally.
 */
final class UdpEchoComparison {
    private static final double GOAL_RATIO = 0.85;

    private UdpEchoComparison() {}

    /**
     * Compiles and starts the echo server. Prints a warning and returns empty if there is no C
     * compiler.
     */
    static Optional<DnsServerProcess> start(Path directory) throws IOException {
        Optional<String> missing = BenchmarkTool.describeMissing(List.of(BenchmarkTool.CC));
        if (missing.isPresent()) {
            System.err.println("skipping the C echo rows: " + missing.get());
            return Optional.empty();
        }
        Path source = directory.resolve("echo.c");
        try (InputStream in = UdpEchoComparison.class.getResourceAsStream("echo.c")) {
            Files.write(source, Objects.requireNonNull(in, "echo.c").readAllBytes());
        }
        Path program = directory.resolve("echo");
        var _ = BenchmarkTool.CC.run("-O2", "-o", program.toString(), source.toString());
        var ports = DnsServerProcess.ListenPorts.findFree();
        return Optional.of(
                DnsServerProcess.start(
                        "C echo",
                        ports,
                        List.of(program.toString(), Integer.toString(ports.plain())),
                        directory));
    }

    /** Compares the throughput. Portolan's UDP path must already be warm. */
    static ResultRow measure(DnsServerProcess portolan, DnsServerProcess echo, boolean quick)
            throws IOException {
        return InterleavedRounds.run(RoundTiming.of(quick), new UdpLoadGenerator(), portolan, echo)
                .throughputRow(
                        "UDP, names from a file, as a share of ", portolan, echo, GOAL_RATIO);
    }
}
