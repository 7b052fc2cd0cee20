package dev.portolan.chaos.control;

import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.chaos.fuzz.ResumableRunOptions;
import dev.portolan.control.Engine;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/**
 * {@code portolan chaos control}: runs fault injection rounds against the control store. The seed selects each round's fault. Every result is appended to a file, so that a long run can be resumed.
 */
@Command(
        name = "control",
        description =
                "Inject faults into a three-node control cluster; exit code 1 after an anomaly.")
public final class ControlChaos implements Callable<Integer> {
    /**
 * The faults that consecutive seeds cycle through. A release requires ten cycles: 40 power cuts, 40 deposed leaders, and 10 rounds of every other kind.
 */
    private static final List<Kind> CYCLE =
            List.of(
                    Kind.POWER_CUT,
                    Kind.KILL,
                    Kind.DEPOSED_BY_PARTITION,
                    Kind.PARTITION,
                    Kind.PAUSE,
                    Kind.POWER_CUT_LEADER_LAST,
                    Kind.WIPE,
                    Kind.DEPOSED_BY_PAUSE,
                    Kind.SLOW_DISK,
                    Kind.LAG,
                    Kind.POWER_CUT,
                    Kind.FULL_DISK,
                    Kind.DEPOSED_BY_PARTITION,
                    Kind.SYNC_ERROR,
                    Kind.KILL_ALL,
                    Kind.POWER_CUT_LEADER_LAST,
                    Kind.ROLLING_RESTART,
                    Kind.DEPOSED_BY_PAUSE,
                    Kind.BIT_FLIP,
                    Kind.CLOCK_JUMP,
                    Kind.MEMBERSHIP);

    @Spec private CommandSpec spec;

    @Option(names = "--rounds", description = "Number of rounds, with seeds counted from 1 (default: ${DEFAULT-VALUE}).")
    private int rounds = CYCLE.size();

    @Option(
            names = "--parallel",
            description = "Number of rounds to run in parallel (default: ${DEFAULT-VALUE}).")
    private int parallel = 1;

    @Option(
            names = "--engine",
            converter = EngineName.class,
            description = "The log engine: portolan or atomix (default: portolan).")
    private Engine engine = Engine.PORTOLAN;

    @Mixin private ResumableRunOptions run = new ResumableRunOptions("control.tsv");

    @Option(names = "--kind", description = "Inject only this kind of fault: ${COMPLETION-CANDIDATES}.")
    private @Nullable Kind kind;

    @Option(names = "--seed", description = "Run only this seed.")
    private @Nullable Long seed;

    @Option(
            names = "--lie",
            description = "Make fsync a no-op that reports success. Power cut rounds must then report anomalies.")
    private boolean lie;

    @Option(
            names = "--namespaces",
            description = "Run nodes in network namespaces, so that partitions drop packets; needs root.")
    private boolean namespaces;

    @Option(names = "--source", description = "The C source of the LD_PRELOAD library that injects disk faults.")
    private Path source = Path.of("chaos-tests", "src", "main", "c", "powercut.c");

    @Option(names = "--keep", description = "The directory that keeps the logs and data of rounds with anomalies.")
    private Path keep = Path.of("chaos-tests", "target", "chaos");

    private ControlChaos() {}

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        if (namespaces && !Namespaces.areHere()) {
            throw new ParameterException(
                    spec.commandLine(), "--namespaces needs root and the ip command");
        }
        Files.createDirectories(keep);
        Optional<PreloadLibrary> library = PreloadLibrary.build(source, keep);
        if (library.isEmpty()) {
            out.println("skipping rounds with disk or clock faults: they need Linux and gcc");
        }
        ResultsFile file = new ResultsFile(run.results());
        Set<Long> done = run.resumes() ? file.seeds(engine) : Set.of();
        String commit = Commit.name();
        List<Future<Boolean>> rounds = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(parallel)) {
            for (long number : numbers()) {
                Kind what = kind(number);
                if (done.contains(number) || !what.isFor(engine)) {
                    continue;
                }
                if (what.needsDisks() && library.isEmpty()) {
                    continue;
                }
                rounds.add(
                        threads.submit(() -> {
                            if (run.isOutOfTime()) {
                                return true;
                            }
                            RoundResult result = run(what, number, library);
                            file.add(result, commit);
                            print(out, result);
                            return result.isFine();
                        }));
            }
        }
        int anomalies = 0;
        for (Future<Boolean> round : rounds) {
            anomalies += round.get() ? 0 : 1;
        }
        out.println(anomalies == 0 ? "no anomalies" : anomalies + " rounds with anomalies");
        out.flush();
        return anomalies == 0 ? 0 : 1;
    }

    private List<Long> numbers() {
        return seed == null ? LongStream.rangeClosed(1, rounds).boxed().toList() : List.of(seed);
    }

    private Kind kind(long number) {
        return kind == null ? CYCLE.get((int) ((number - 1) % CYCLE.size())) : kind;
    }

    private RoundResult run(Kind what, long number, Optional<PreloadLibrary> library)
            throws IOException, InterruptedException {
        Path folder = keep.resolve(what + "-" + number).toAbsolutePath();
        Folders.delete(folder);
        Files.createDirectories(folder);
        Round round = new Round(what, number, folder, library).on(engine);
        if (lie) {
            round.withLyingDisks();
        }
        if (namespaces) {
            round.inNamespaces();
        }
        RoundResult result = round.run();
        if (result.isFine()) {
            Folders.delete(folder);
        }
        return result;
    }

    /**
 * Prints a result. Synchronized so that the lines of parallel rounds do not interleave.
 */
    private static synchronized void print(PrintWriter out, RoundResult result) {
        out.printf(
                "%s seed=%d %s acknowledged=%d operations=%d seconds=%d%n",
                result.kind(),
                result.seed(),
                result.isFine() ? "ok" : "ANOMALY",
                result.acknowledged(),
                result.operations(),
                result.took().toSeconds());
        if (!result.isFine()) {
            result.events().forEach(event -> out.println("    " + event));
            result.anomalies().forEach(anomaly -> out.println("  ! " + anomaly));
        }
        out.flush();
    }

    /**
 * Parses an engine name, ignoring case.
 */
    private static final class EngineName implements ITypeConverter<Engine> {
        @Override
        public Engine convert(String value) {
            return Engine.valueOf(value.toUpperCase(Locale.ROOT));
        }
    }
}
