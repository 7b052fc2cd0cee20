package dev.portolan.chaos.dns;

import dev.portolan.chaos.fuzz.FuzzResults;
import dev.portolan.chaos.fuzz.ResumableRunOptions;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * {@code portolan chaos dns}: fuzzes one DNS server, which keeps running across all seeds. Each
 * seed sends the same number of packets and appends its result to a file, so that a long run can be
 * resumed.
 */
@Command(
        name = "dns",
        description = "Fuzz the DNS server with malformed packets; exit code 1 after a finding.")
public final class DnsChaos implements Callable<Integer> {
    private static final int PACKETS_PER_SEED = 100_000;

    @Spec private CommandSpec spec;

    @Option(
            names = "--packets",
            description =
                    "Total number of packets. Seeds count from 1 and send 100,000 each (default:"
                            + " ${DEFAULT-VALUE}).")
    private long packets = 1_000_000;

    @Mixin private ResumableRunOptions run = new ResumableRunOptions("dns.tsv");

    @Option(names = "--seed", description = "Run only this seed.")
    private @Nullable Long seed;

    @Option(names = "--folder", description = "The directory for the server's zone files and keys.")
    private Path directory = Path.of("chaos-tests", "target", "chaos", "dns");

    private DnsChaos() {}

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        Files.createDirectories(directory);
        var file = new FuzzResults(run, "packets", "replies", "heap MiB", "seconds");
        int failedSeeds = 0;
        try (FuzzedServer server = new FuzzedServer(directory)) {
            for (long roundSeed : seeds()) {
                if (!file.tryStart(roundSeed)) {
                    continue;
                }
                long startNanos = System.nanoTime();
                DnsFuzzRound.Result result =
                        new DnsFuzzRound(server, roundSeed, PACKETS_PER_SEED).run();
                long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
                file.append(
                        roundSeed,
                        result.findings(),
                        result.packets(),
                        result.responses(),
                        result.heapBytes() >> 20,
                        seconds);
                print(out, result, seconds);
                failedSeeds += result.findings().isEmpty() ? 0 : 1;
            }
        }
        out.println(failedSeeds == 0 ? "no findings" : failedSeeds + " seeds with findings");
        return run.finish(out, failedSeeds);
    }

    private List<Long> seeds() {
        return seed == null
                ? LongStream.rangeClosed(1, (packets + PACKETS_PER_SEED - 1) / PACKETS_PER_SEED)
                        .boxed()
                        .toList()
                : List.of(seed);
    }

    private static void print(PrintWriter out, DnsFuzzRound.Result result, long seconds) {
        out.printf(
                "seed=%d %s packets=%d replies=%d heap=%d MiB seconds=%d%n",
                result.seed(),
                result.findings().isEmpty() ? "ok" : "BROKEN",
                result.packets(),
                result.responses(),
                result.heapBytes() >> 20,
                seconds);
        result.findings().forEach(finding -> out.println("  ! " + finding));
        out.flush();
    }
}
