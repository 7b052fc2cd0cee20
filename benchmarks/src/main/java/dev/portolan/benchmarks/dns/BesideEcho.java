package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Row;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A comparison of UDP throughput with an echo server in C, which shows the limit that the kernel sets. The echo server is compiled locally.
 */
final class BesideEcho {
    private static final Logger log = LoggerFactory.getLogger(BesideEcho.class);
    private static final double SHARE = 0.85;

    private BesideEcho() {}

    /**
 * Compiles and starts the echo server. Logs a warning and returns empty if there is no C compiler.
 */
    static Optional<NameServer> start(Path folder) throws IOException {
        Path source = folder.resolve("echo.c");
        try (InputStream in = BesideEcho.class.getResourceAsStream("echo.c")) {
            Files.write(source, Objects.requireNonNull(in, "echo.c").readAllBytes());
        }
        Path program = folder.resolve("echo");
        Path said = folder.resolve("cc.out");
        try {
            Process compiler =
                    new ProcessBuilder("cc", "-O2", "-o", program.toString(), source.toString())
                            .redirectErrorStream(true)
                            .redirectOutput(said.toFile())
                            .start();
            if (compiler.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("echo.c: " + Files.readString(said));
            }
        } catch (IOException e) {
            log.warn(
                    "skipping the C echo comparison because there is no C compiler: apt-get install gcc ({})",
                    e.toString());
            return Optional.empty();
        }
        var sockets = NameServer.Sockets.free();
        return Optional.of(
                NameServer.start(
                        "C echo",
                        sockets,
                        List.of(program.toString(), Integer.toString(sockets.plain())),
                        folder));
    }

    /**
 * Compares the throughput. Portolan's UDP path must already be warm.
 */
    static Row measure(NameServer ours, NameServer echo, boolean quick) throws IOException {
        Pace pace = Pace.of(quick);
        var questions = new Questions();
        return Turns.take(
                        pace.rounds(),
                        pace.time(),
                        (server, time) -> questions.ask(server.sockets().plain(), time),
                        ours,
                        echo)
                .rate("UDP, names from a file, as a share of ", ours, echo, SHARE);
    }
}
