package dev.portolan.benchmarks.cli;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.daemon.client.ConditionPoller;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench cli}: the time that common commands take against the demo, from
 * the start of {@code ./portolan} to its exit. The demo's ports must be free.
 */
final class CliSuite implements BenchmarkSuite {
    private static final Duration DEMO_TIMEOUT = Duration.ofMinutes(3);

    /** The last line of the output has the elapsed, user and system time in seconds. */
    private static final String TIMED =
            "LC_NUMERIC=C TIMEFORMAT='took %R %U %S'; time KUBECONFIG=\"$0\" ./portolan $1";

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
        DaemonLauncher.createClassArchive("--cli");
        try (var directory = ScratchDirectory.create("portolan-bench-cli");
                var demo =
                        ChildProcess.start(
                                "demo",
                                List.of(
                                        "env",
                                        "PORTOLAN_OPTS=-Djava.io.tmpdir=" + directory.path(),
                                        "./portolan",
                                        "demo"),
                                directory.path())) {
            String kubeconfig = awaitKubeconfig(demo);
            for (TimedCommand command : COMMANDS) {
                rows.accept(measure(command, kubeconfig, quick ? 3 : 11));
            }
        }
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

    private static ResultRow measure(TimedCommand command, String kubeconfig, int runs)
            throws IOException {
        double[] elapsed = new double[runs];
        double[] cpu = new double[runs];
        for (int run = 0; run < runs; run++) {
            var times =
                    ToolOutput.of(List.of("bash", "-c", TIMED, kubeconfig, command.words()))
                            .require("took (\\S+) (\\S+) (\\S+)\n$");
            elapsed[run] = Double.parseDouble(times.group(1));
            cpu[run] = Double.parseDouble(times.group(2)) + Double.parseDouble(times.group(3));
        }
        return new ResultRow(
                "portolan " + command.words() + ", median elapsed time",
                median(elapsed),
                "s",
                new ResultRow.Goal.AtMost(command.goalSeconds()),
                Optional.of(String.format(Locale.ROOT, "its own CPU time: %.2f s", median(cpu))));
    }

    private static double median(double[] values) {
        return Arrays.stream(values).sorted().toArray()[values.length / 2];
    }
}
