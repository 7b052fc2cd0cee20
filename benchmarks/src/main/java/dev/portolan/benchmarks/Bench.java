package dev.portolan.benchmarks;

import dev.portolan.benchmarks.api.ApiArea;
import dev.portolan.benchmarks.control.ControlArea;
import dev.portolan.benchmarks.control.TakeoverArea;
import dev.portolan.benchmarks.dns.DnsArea;
import dev.portolan.benchmarks.members.IdleMembersArea;
import dev.portolan.benchmarks.members.LostMemberArea;
import dev.portolan.benchmarks.members.MembersArea;
import dev.portolan.benchmarks.members.RealMembersArea;
import dev.portolan.benchmarks.placement.PlacementArea;
import dev.portolan.benchmarks.volumes.VolumesArea;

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
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * The command {@code portolan bench AREA}. It runs one suite, prints and saves the report, and exits with 1 if a goal is missed.
 */
@Command(
        name = "bench",
        description = "Runs the benchmarks of one area. Exits with 1 if a result misses its goal.")
public final class Bench implements Callable<Integer> {
    private static final List<Area> AREAS =
            List.of(
                    new PlacementArea(),
                    new DnsArea(),
                    new ControlArea(),
                    new TakeoverArea(),
                    new ApiArea(),
                    new MembersArea(),
                    new LostMemberArea(),
                    new IdleMembersArea(),
                    new RealMembersArea(),
                    new VolumesArea());

    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "AREA", description = "The area to measure, such as placement or dns.")
    private String area;

    @Option(
            names = "--quick",
            description = "Run a shorter, less accurate measurement, and do not save the result.")
    private boolean quick;

    @Option(names = "--results", description = "The directory for result files.")
    private Path results = Path.of("benchmarks", "results");

    private Bench() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Bench()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        Area chosen =
                AREAS.stream()
                        .filter(candidate -> candidate.name().equals(area))
                        .findFirst()
                        .orElseThrow(() ->
                                new CommandLine.ParameterException(
                                        spec.commandLine(),
                                        "unknown area \"" + area + "\"; choose one of " + AREAS.stream().map(Area::name).collect(Collectors.joining(", "))));
        Instant at = Instant.now();
        Report report = new Report(area, at, ThisMachine.describe(), quick, chosen.run(quick));
        out.print(report.toText());
        if (!quick) {
            out.println("saved to " + keep(report));
        }
        out.flush();
        return report.isShort() ? 1 : 0;
    }

    private Path keep(Report report) throws IOException {
        Files.createDirectories(results);
        Path file =
                results.resolve(
                        report.area()
                                + "-"
                                + report.at().toString().replaceAll("[:.].*|-", "")
                                + ".json");
        return Files.writeString(file, report.toJson());
    }
}
