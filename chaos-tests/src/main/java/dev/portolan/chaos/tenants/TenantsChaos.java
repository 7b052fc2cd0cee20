package dev.portolan.chaos.tenants;

import dev.portolan.chaos.control.DirectoryTrees;
import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.TsvFile;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * {@code portolan chaos tenants}: one tenant attacks three daemons while another measures its
 * requests.
 */
@Command(
        name = "tenants",
        description =
                "One tenant attacks three daemons; exit code 1 if a node exits, an attack succeeds,"
                        + " or another tenant is affected.")
public final class TenantsChaos implements Callable<Integer> {
    private static final String HEADER =
            "outcome\tseconds\tattacks\tthrottled\tquiet_samples\tattack_samples"
                    + "\twrite_p99_quiet_ms\twrite_p99_attack_ms\tplacement_p99_quiet_ms"
                    + "\tplacement_p99_attack_ms\tcores\tcommit\tdetails";
    private static final int MAX_SLOWDOWN = 3;
    private static final int MAX_SHOWN_FINDINGS = 20;

    @Spec private CommandSpec spec;

    @Option(
            names = "--seconds",
            description =
                    "Length of the attack. The warm-up takes half of it, the quiet phase a third"
                            + " (default: ${DEFAULT-VALUE}).")
    private int seconds = 300;

    @Option(names = "--results", description = "The file to which the result is appended.")
    private Path results = Path.of("chaos-tests", "results", "tenants.tsv");

    @Option(
            names = "--keep",
            description = "The directory that keeps logs and data after a failure.")
    private Path workDirectory = Path.of("chaos-tests", "target", "chaos");

    private final Set<String> findings = Collections.synchronizedSet(new LinkedHashSet<>());

    private TenantsChaos() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = DirectoryTrees.recreate(workDirectory.resolve("tenants"));
        String resultColumns;
        try (var federation = new SharedFederation(directory)) {
            federation.start();
            resultColumns = run(federation);
            findings.addAll(federation.exitedNodes());
        }
        List<String> shown = findings.stream().limit(MAX_SHOWN_FINDINGS).toList();
        String outcome = findings.isEmpty() ? "ok" : "ANOMALY";
        List<Object> row = new ArrayList<>(List.of(outcome, seconds));
        row.addAll(List.of(resultColumns.split("\t")));
        row.addAll(
                List.of(
                        Runtime.getRuntime().availableProcessors(),
                        GitCommit.describe(),
                        String.join("; ", shown)));
        new TsvFile(results, HEADER).append(row);
        shown.forEach(finding -> print("  ! " + finding));
        print(outcome);
        if (findings.isEmpty()) {
            DirectoryTrees.delete(directory);
        }
        return findings.isEmpty() ? 0 : 1;
    }

    private String run(SharedFederation federation) throws InterruptedException {
        Duration duration = Duration.ofSeconds(seconds);
        var victim = new MeasuringTenant(federation.client(SharedFederation.VICTIM), findings::add);
        print("warm-up: " + victim.measure(duration.dividedBy(2)));
        MeasuringTenant.PhaseLatencies quiet = victim.measure(duration.dividedBy(3));
        print("quiet:   " + quiet);
        victim.logWritesSlowerThan(MAX_SLOWDOWN * quiet.writeP99Millis());
        var attacker = new HostileTenant(federation, findings::add);
        MeasuringTenant.PhaseLatencies attacked;
        try (attacker) {
            attacker.start();
            attacked = victim.measure(duration);
        }
        print("attack:  " + attacked);
        attacker.runs().forEach((name, count) -> print("%6d x %s".formatted(count, name)));
        if (quiet.writeP99Millis() > MeasuringTenant.INTERVAL.toMillis()) {
            findings.add(
                    "the quiet phase missed its request rate and is not a valid baseline; run"
                            + " longer, on an idle machine");
        }
        checkSlowdown("write", quiet.writeP99Millis(), attacked.writeP99Millis());
        checkSlowdown("placement", quiet.placementP99Millis(), attacked.placementP99Millis());
        return String.format(
                Locale.ROOT,
                "%d\t%d\t%d\t%d\t%.1f\t%.1f\t%.1f\t%.1f",
                attacker.runs().values().stream().mapToInt(count -> count).sum(),
                federation.client(SharedFederation.ATTACKER).throttled(),
                quiet.samples(),
                attacked.samples(),
                quiet.writeP99Millis(),
                attacked.writeP99Millis(),
                quiet.placementP99Millis(),
                attacked.placementP99Millis());
    }

    private void checkSlowdown(String operation, double quietMillis, double attackMillis) {
        if (attackMillis > MAX_SLOWDOWN * quietMillis) {
            findings.add(
                    String.format(
                            Locale.ROOT,
                            "the p99 of a %s rose from %.1f to %.1f ms",
                            operation,
                            quietMillis,
                            attackMillis));
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
