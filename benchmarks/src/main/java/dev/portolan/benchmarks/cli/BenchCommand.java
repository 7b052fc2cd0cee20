package dev.portolan.benchmarks.cli;

import dev.portolan.benchmarks.BenchmarkReport;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.MachineInspector;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.api.ApiSuite;
import dev.portolan.benchmarks.control.ControlSuite;
import dev.portolan.benchmarks.control.TakeoverSuite;
import dev.portolan.benchmarks.dns.DnsSuite;
import dev.portolan.benchmarks.dns.ResolverSuite;
import dev.portolan.benchmarks.members.AgentSuite;
import dev.portolan.benchmarks.members.AutoscalerSuite;
import dev.portolan.benchmarks.members.DaemonMemorySuite;
import dev.portolan.benchmarks.members.EtcdEngineSuite;
import dev.portolan.benchmarks.members.EtcdGrowthSuite;
import dev.portolan.benchmarks.members.FleetSuite;
import dev.portolan.benchmarks.members.FullMembersSuite;
import dev.portolan.benchmarks.members.GrowthFloorSuite;
import dev.portolan.benchmarks.members.GrowthSuite;
import dev.portolan.benchmarks.members.IdleMembersSuite;
import dev.portolan.benchmarks.members.LargeFleetSuite;
import dev.portolan.benchmarks.members.LostMemberSuite;
import dev.portolan.benchmarks.members.MembersSuite;
import dev.portolan.benchmarks.members.ProtectedIdleSuite;
import dev.portolan.benchmarks.members.RealMembersSuite;
import dev.portolan.benchmarks.members.StartSuite;
import dev.portolan.benchmarks.members.TraceSuite;
import dev.portolan.benchmarks.members.TrafficSuite;
import dev.portolan.benchmarks.members.WideFleetSuite;
import dev.portolan.benchmarks.placement.PlacementSuite;
import dev.portolan.benchmarks.volumes.BucketSuite;
import dev.portolan.benchmarks.volumes.LargeFileSuite;
import dev.portolan.benchmarks.volumes.VolumesSuite;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The command {@code portolan bench AREA}. It runs one suite, prints and saves the report, and
 * exits with 1 if a goal is missed.
 */
@Command(
        name = "bench",
        description = "Runs the benchmarks of one area. Exits with 1 if a result misses its goal.")
public final class BenchCommand implements Callable<Integer> {
    /** Not static, since a suite must create no logger before {@link #main} has chosen the file. */
    private final List<BenchmarkSuite> suites =
            List.of(
                    new PlacementSuite(),
                    new TraceSuite(),
                    new DnsSuite(),
                    new ResolverSuite(),
                    new ControlSuite(),
                    new TakeoverSuite(),
                    new EtcdEngineSuite(),
                    new ApiSuite(),
                    new MembersSuite(),
                    new FleetSuite(),
                    new AutoscalerSuite(),
                    new LostMemberSuite(),
                    new IdleMembersSuite(),
                    new ProtectedIdleSuite(),
                    new DaemonMemorySuite(),
                    new GrowthSuite(),
                    new EtcdGrowthSuite(),
                    new FullMembersSuite(/* hasAgents= */ false),
                    new FullMembersSuite(/* hasAgents= */ true),
                    new AgentSuite(),
                    new LargeFleetSuite(),
                    new WideFleetSuite(),
                    new GrowthFloorSuite(),
                    new StartSuite(),
                    new RealMembersSuite(),
                    new TrafficSuite(),
                    new VolumesSuite(),
                    new BucketSuite(),
                    new LargeFileSuite(),
                    new CliSuite());

    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "AREA", description = "The area to measure, such as placement or dns.")
    private String area;

    @Option(
            names = "--quick",
            description = "Run a shorter, less accurate measurement, and do not save the result.")
    private boolean quick;

    @Option(names = "--results", description = "The directory for result files.")
    private Path resultsDirectory = Path.of("benchmarks", "results");

    private BenchCommand() {}

    public static void main(String[] arguments) {
        // Servers that run in this process log to a file, so that the terminal shows only results.
        System.getProperties().putIfAbsent("portolan.log.to", "FILE");
        System.getProperties().putIfAbsent("portolan.log.file", "benchmarks/target/bench.log");
        Locale.setDefault(Locale.ROOT); // Labels hold numbers, and identify rows across reports.
        System.exit(new CommandLine(new BenchCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        List<String> areas = suites.stream().map(BenchmarkSuite::name).toList();
        if (!areas.contains(area)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "unknown area \"" + area + "\"; choose one of " + String.join(", ", areas));
        }
        BenchmarkSuite suite = suites.get(areas.indexOf(area));
        Optional<String> missing = BenchmarkTool.describeMissing(suite.requiredTools());
        if (missing.isPresent()) {
            spec.commandLine().getErr().println("bench " + area + ": " + missing.get());
            return CommandLine.ExitCode.USAGE;
        }
        if (quick) {
            out.println(
                    "Quick run: warm-ups are short, so rows can miss goals that a full run meets.");
        }
        Instant startedAt = Instant.now();
        BenchmarkReport.Machine machine = MachineInspector.describe();
        List<ResultRow> rows = new ArrayList<>();
        suite.run(
                quick,
                row -> {
                    rows.add(row);
                    out.println(BenchmarkReport.formatLine(row));
                });
        var report = new BenchmarkReport(area, startedAt, machine, quick, rows);
        if (!quick) {
            out.println("saved to " + save(report));
        }
        out.flush();
        return report.missesAnyGoal() ? 1 : 0;
    }

    private Path save(BenchmarkReport report) throws IOException {
        Files.createDirectories(resultsDirectory);
        String time = report.startedAt().toString().replaceAll("[.Z].*|[-:]", "");
        Path file = resultsDirectory.resolve(report.area() + "-" + time + ".json");
        return Files.writeString(file, report.toJson());
    }
}
