package dev.portolan.chaos.control;

import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.chaos.fuzz.ResumableRunOptions;
import dev.portolan.control.engines.LogEngine;
import dev.portolan.model.simulation.GitCommit;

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
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * {@code portolan chaos control}: runs fault injection rounds against the control store. The seed
 * selects each round's fault. Every result is appended to a file, so that a long run can be
 * resumed.
 */
@Command(
        name = "control",
        description =
                "Inject faults into a three-node control cluster; exit code 1 after an anomaly.")
public final class ControlChaos implements Callable<Integer> {
    /**
     * The faults that consecutive seeds cycle through. A release requires ten cycles: 40 power
     * cuts, 40 deposed leaders, and 10 rounds of every other kind.
     */
    private static final List<FaultKind> CYCLE =
            List.of(
                    FaultKind.POWER_CUT,
                    FaultKind.KILL,
                    FaultKind.DEPOSED_BY_PARTITION,
                    FaultKind.PARTITION,
                    FaultKind.PAUSE,
                    FaultKind.POWER_CUT_LEADER_LAST,
                    FaultKind.WIPE,
                    FaultKind.DEPOSED_BY_PAUSE,
                    FaultKind.SLOW_DISK,
                    FaultKind.LAG,
                    FaultKind.POWER_CUT,
                    FaultKind.FULL_DISK,
                    FaultKind.DEPOSED_BY_PARTITION,
                    FaultKind.SYNC_ERROR,
                    FaultKind.KILL_ALL,
                    FaultKind.POWER_CUT_LEADER_LAST,
                    FaultKind.ROLLING_RESTART,
                    FaultKind.DEPOSED_BY_PAUSE,
                    FaultKind.BIT_FLIP,
                    FaultKind.CLOCK_JUMP,
                    FaultKind.MEMBERSHIP);

    /** The faults that consecutive seeds cycle through on the etcd engine. */
    private static final List<FaultKind> ETCD_CYCLE =
            Stream.of(FaultKind.values())
                    .filter(fault -> fault.isSupportedBy(LogEngine.ETCD))
                    .toList();

    @Spec private CommandSpec spec;

    @Option(
            names = "--rounds",
            description =
                    "Number of rounds, with seeds counted from 1 (default: ${DEFAULT-VALUE}).")
    private int rounds = CYCLE.size();

    @Option(
            names = "--parallel",
            description = "Number of rounds to run in parallel (default: ${DEFAULT-VALUE}).")
    private int parallel = 1;

    @Option(
            names = "--engine",
            converter = EngineConverter.class,
            description = "The log engine: embedded, etcd or atomix (default: embedded).")
    private LogEngine engine = LogEngine.EMBEDDED;

    @Mixin private ResumableRunOptions run = new ResumableRunOptions("control.tsv");

    @Option(
            names = "--kind",
            description = "Inject only this kind of fault: ${COMPLETION-CANDIDATES}.")
    private @Nullable FaultKind kind;

    @Option(names = "--seed", description = "Run only this seed.")
    private @Nullable Long seed;

    @Option(
            names = "--lie",
            description =
                    "Make fsync a no-op that reports success. Power cut rounds must then report"
                            + " anomalies.")
    private boolean ignoreSyncs;

    @Option(
            names = "--namespaces",
            description =
                    "Run nodes in network namespaces, so that partitions drop packets; needs root.")
    private boolean namespaces;

    @Option(
            names = "--source",
            description = "The C source of the LD_PRELOAD library that injects disk faults.")
    private Path librarySource = Path.of("chaos-tests", "src", "main", "c", "powercut.c");

    @Option(
            names = "--keep",
            description = "The directory that keeps the logs and data of rounds with anomalies.")
    private Path workDirectory = Path.of("chaos-tests", "target", "chaos");

    private ControlChaos() {}

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        if (namespaces && !NamespaceNetwork.isAvailable()) {
            throw new ParameterException(
                    spec.commandLine(), "--namespaces needs root and the ip command");
        }
        if (namespaces && engine == LogEngine.ETCD) {
            throw new ParameterException(
                    spec.commandLine(), "--namespaces does not work with --engine etcd");
        }
        if (kind != null && !kind.isSupportedBy(engine)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--kind "
                            + kind
                            + " does not apply to the engine "
                            + engine
                            + ": choose another --engine");
        }
        Files.createDirectories(workDirectory);
        Optional<PreloadLibrary> library = PreloadLibrary.build(librarySource, workDirectory);
        if (library.isEmpty()) {
            out.println("skipping rounds with disk or clock faults: they need Linux and gcc");
        }
        RoundResultsFile file = new RoundResultsFile(run.results());
        String commit = GitCommit.describe();
        List<Future<Boolean>> futures = new ArrayList<>();
        try (ExecutorService executor = Executors.newFixedThreadPool(parallel)) {
            for (long roundSeed : seeds()) {
                FaultKind faultKind = kindForSeed(roundSeed);
                if ((run.resumes() && file.hasPassed(engine, faultKind, roundSeed))
                        || !faultKind.isSupportedBy(engine)) {
                    continue;
                }
                if (faultKind.needsPreloadLibrary() && library.isEmpty()) {
                    continue;
                }
                futures.add(
                        executor.submit(() -> {
                            if (!run.tryStartSeed()) {
                                return true;
                            }
                            RoundResult result = run(faultKind, roundSeed, library);
                            file.append(result, commit);
                            print(out, result);
                            return result.passed();
                        }));
            }
        }
        int failedRounds = 0;
        for (Future<Boolean> round : futures) {
            failedRounds += round.get() ? 0 : 1;
        }
        out.println(failedRounds == 0 ? "no anomalies" : failedRounds + " rounds with anomalies");
        return run.finish(out, failedRounds);
    }

    private List<Long> seeds() {
        return seed == null ? LongStream.rangeClosed(1, rounds).boxed().toList() : List.of(seed);
    }

    private FaultKind kindForSeed(long roundSeed) {
        List<FaultKind> cycle = engine == LogEngine.ETCD ? ETCD_CYCLE : CYCLE;
        return kind == null ? cycle.get((int) ((roundSeed - 1) % cycle.size())) : kind;
    }

    private RoundResult run(FaultKind faultKind, long roundSeed, Optional<PreloadLibrary> library)
            throws IOException, InterruptedException {
        Path directory =
                DirectoryTrees.recreate(workDirectory.resolve(faultKind + "-" + roundSeed));
        ChaosRound round =
                new ChaosRound(faultKind, roundSeed, directory, library).withEngine(engine);
        if (ignoreSyncs) {
            round.withIgnoredSyncs();
        }
        if (namespaces) {
            round.inNamespaces();
        }
        RoundResult result = round.run();
        if (result.passed()) {
            DirectoryTrees.delete(directory);
        }
        return result;
    }

    /** Prints a result. Synchronized so that the lines of parallel rounds do not interleave. */
    private static synchronized void print(PrintWriter out, RoundResult result) {
        out.printf(
                "%s seed=%d %s acknowledged=%d operations=%d seconds=%d%n",
                result.kind(),
                result.seed(),
                result.passed() ? "ok" : "ANOMALY",
                result.acknowledgedWrites(),
                result.operations(),
                result.duration().toSeconds());
        if (!result.passed()) {
            result.events().forEach(event -> out.println("    " + event));
            result.anomalies().forEach(anomaly -> out.println("  ! " + anomaly));
        }
        out.flush();
    }

    /** Parses an engine name, ignoring case. */
    private static final class EngineConverter implements ITypeConverter<LogEngine> {
        @Override
        public LogEngine convert(String value) {
            return LogEngine.valueOf(value.toUpperCase(Locale.ROOT));
        }
    }
}
