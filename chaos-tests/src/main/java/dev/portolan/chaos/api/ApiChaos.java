package dev.portolan.chaos.api;

import dev.portolan.chaos.fuzz.FuzzResults;
import dev.portolan.chaos.fuzz.ResumableRunOptions;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * {@code portolan chaos api}: runs Jazzer on {@link ApiFuzzTarget}, in one process for each seed.
 */
@Command(
        name = "api",
        description = "Fuzz the Kubernetes API with Jazzer; exit code 1 after a finding.")
public final class ApiChaos implements Callable<Integer> {
    private static final long INPUTS_PER_SEED = 250_000;
    private static final int RANDOM_INPUTS = 2000;

    @Spec private CommandSpec spec;

    @Option(
            names = "--inputs",
            description =
                    "Total number of inputs. Seeds count from 1 and run 250,000 each (default:"
                            + " ${DEFAULT-VALUE}).")
    private long inputs = 1_000_000;

    @Mixin private ResumableRunOptions run = new ResumableRunOptions("api.tsv");

    @Option(names = "--replay", description = "Only run the input in this file.")
    private @Nullable Path replay;

    @Option(
            names = "--folder",
            description = "The directory for the corpus, logs and failing inputs.")
    private Path directory = Path.of("chaos-tests", "target", "chaos", "api");

    private ApiChaos() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (replay != null) {
            ApiFuzzTarget.fuzzerInitialize();
            ApiFuzzTarget.fuzzerTestOneInput(Files.readAllBytes(replay));
            return 0;
        }
        Files.createDirectories(directory.resolve("corpus"));
        var file = new FuzzResults(run, "inputs", "covered edges", "seconds");
        for (long seed = 1; (seed - 1) * INPUTS_PER_SEED < inputs; seed++) {
            if (file.tryStart(seed) && !runSeed(seed, file)) {
                return 1;
            }
        }
        return run.finish(spec.commandLine().getOut(), 0);
    }

    /** Fuzzes with one seed, records the result, and returns true if there was no finding. */
    private boolean runSeed(long seed, FuzzResults file) throws IOException, InterruptedException {
        long plannedRuns = Math.min(INPUTS_PER_SEED, inputs - (seed - 1) * INPUTS_PER_SEED);
        Path log = directory.resolve("seed-" + seed + ".log");
        long startNanos = System.nanoTime();
        addRandomInputs(seed);
        int exitCode = runJazzer(seed, plannedRuns, log);
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        String output = Files.readString(log, StandardCharsets.ISO_8859_1);
        long executed = lastNumber(output, "number_of_executed_units: ");
        long edges = lastNumber(output, " cov: ");
        List<String> findings =
                new ArrayList<>(
                        output.lines()
                                .filter(line -> line.startsWith("== Java Exception"))
                                .toList());
        if (exitCode != 0 || executed < plannedRuns) {
            findings.add("Jazzer exited with code " + exitCode + " after " + executed + " inputs");
        }
        file.append(seed, findings, executed, edges, seconds);
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                "seed=%d %s inputs=%d edges=%d seconds=%d log=%s%n",
                seed, findings.isEmpty() ? "ok" : "BROKEN", executed, edges, seconds, log);
        findings.forEach(finding -> out.println("  ! " + finding));
        out.flush();
        return findings.isEmpty();
    }

    /**
     * Adds random inputs to the corpus. Jazzer lengthens its inputs slowly, and short ones do not
     * reach deeply nested fields.
     */
    private void addRandomInputs(long seed) throws IOException {
        var random = new Random(seed);
        byte[] input = new byte[128];
        for (int i = 0; i < RANDOM_INPUTS; i++) {
            random.nextBytes(input);
            Files.write(directory.resolve("corpus").resolve("random-" + i), input);
        }
    }

    private int runJazzer(long seed, long runs, Path log) throws IOException, InterruptedException {
        Process jazzer =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                "-XX:+EnableDynamicAgentLoading",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "com.code_intelligence.jazzer.Jazzer",
                                "--target_class=" + ApiFuzzTarget.class.getName(),
                                "--instrumentation_includes=dev.portolan.api.**:dev.portolan.model.**",
                                // Inputs are choices, not text, so tracing comparisons would only
                                // cost time.
                                "--trace=cov",
                                "--custom_hook_includes=" + ApiChaos.class.getName(),
                                "--mutator_framework=false",
                                "--keep_going=20",
                                "--reproducer_path=" + directory,
                                "-artifact_prefix=" + directory + "/",
                                "-seed=" + seed,
                                "-runs=" + runs,
                                "-timeout=30",
                                "-max_len=256",
                                "-reduce_inputs=0",
                                "-print_final_stats=1",
                                directory.resolve("corpus").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(jazzer::destroyForcibly));
        return jazzer.waitFor();
    }

    private static long lastNumber(String output, String label) {
        return Pattern.compile(label + "(\\d+)")
                .matcher(output)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .reduce(0, (_, last) -> last);
    }
}
