package dev.portolan.benchmarks.cli;

import com.google.common.math.Quantiles;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.cli.client.ConditionPoller;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench cli}: the time that common commands take against the demo, from
 * the start of the launcher to its exit, in a built checkout and from the unpacked release. The
 * demo's ports must be free.
 */
final class CliSuite implements BenchmarkSuite {
    private static final Duration DEMO_TIMEOUT = Duration.ofMinutes(3);

    /** The last line of the output has the elapsed, user and system time in seconds. */
    private static final String TIMED =
            "LC_NUMERIC=C TIMEFORMAT='took %R %U %S'; time KUBECONFIG=\"$0\" \"$1\" $2";

    private record Launcher(String name, Path script) {}

    private record TimedCommand(String words, double goalSeconds) {}

    private static final List<TimedCommand> COMMANDS =
            List.of(
                    new TimedCommand("--help", 0.4),
                    new TimedCommand("--version", 0.4),
                    new TimedCommand("status", 1),
                    new TimedCommand("explain deployment/frontend -n boutique", 1),
                    new TimedCommand("doctor", 5));

    @Override
    public String name() {
        return "cli";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        try (var directory = ScratchDirectory.create("portolan-bench-cli")) {
            Path released = unpackRelease(directory.path());
            DaemonLauncher.createClassArchive("--cli");
            String options = "PORTOLAN_OPTS=-Djava.io.tmpdir=" + directory.path();
            List<String> startDemo = List.of("env", options, "./portolan", "demo");
            try (var demo = ChildProcess.start("demo", startDemo, directory.path())) {
                String kubeconfig = awaitKubeconfig(demo);
                for (Launcher launcher :
                        List.of(
                                new Launcher("checkout", Path.of("./portolan")),
                                new Launcher("tarball", released))) {
                    for (TimedCommand command : COMMANDS) {
                        rows.accept(measure(launcher, command, kubeconfig, quick ? 3 : 11));
                    }
                }
            }
        }
    }

    /** Builds the tarball, unpacks it, and returns its launcher. */
    private static Path unpackRelease(Path directory) throws IOException {
        String tarball =
                ToolOutput.of(List.of("env", "-u", "PORTOLAN_BUILD", "scripts/release"))
                        .require("(?m)^(/.*\\.tar\\.gz)$")
                        .group(1);
        List<String> unpack =
                List.of("tar", "-xf", tarball, "--strip-components=1", "-C", directory.toString());
        var _ = ToolOutput.of(unpack);
        return directory.resolve("bin/portolan");
    }

    private static String awaitKubeconfig(ChildProcess demo) throws InterruptedException {
        var _ =
                new ConditionPoller(Duration.ofSeconds(1))
                        .until(
                                DEMO_TIMEOUT,
                                () -> {
                                    demo.requireAlive();
                                    return demo.readOutput().contains("ready; logging to");
                                });
        return new ToolOutput(demo.readOutput()).require("export KUBECONFIG=(.+)").group(1);
    }

    private static ResultRow measure(
            Launcher launcher, TimedCommand command, String kubeconfig, int runs)
            throws IOException {
        String script = launcher.script().toString();
        List<String> timed = List.of("bash", "-c", TIMED, kubeconfig, script, command.words());
        double[] elapsed = new double[runs];
        double[] cpu = new double[runs];
        for (int run = 0; run < runs; run++) {
            var times = ToolOutput.of(timed).require("took (\\S+) (\\S+) (\\S+)\n$");
            elapsed[run] = Double.parseDouble(times.group(1));
            cpu[run] = Double.parseDouble(times.group(2)) + Double.parseDouble(times.group(3));
        }
        return ResultRow.atMost(
                        "portolan %s, from the %s: median elapsed time"
                                .formatted(command.words(), launcher.name()),
                        Quantiles.median().compute(elapsed),
                        "s",
                        command.goalSeconds())
                .withPeer("its own CPU time: %.2f s", Quantiles.median().compute(cpu));
    }
}
