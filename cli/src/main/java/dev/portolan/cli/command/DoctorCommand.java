package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.DoctorFinding;
import dev.portolan.cli.join.MemberDoctor;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.cluster.ClusterName;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Gatherers;

/**
 * {@code portolan doctor [NAME]}: diagnoses member clusters and suggests a fix for each problem.
 */
@Command(
        name = "doctor",
        description =
                "Diagnoses member clusters: RBAC, CRDs, clock skew, DNS from a pod, and"
                        + " reachability between members. Exits with 1 if a check fails.")
public final class DoctorCommand implements Callable<Integer> {
    private static final int CONCURRENT_MEMBERS = 8;

    @Mixin private ControlAccessOptions server;

    @Mixin private MemberAccessOptions access;
    @Mixin private OutputOptions output;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "The member to check (default: all).")
    private Optional<ClusterName> name = Optional.empty();

    @Override
    public Integer call() {
        if (access.isGiven() && name.isEmpty()) {
            throw new ClientException(
                    "--member-kubeconfig needs the member's name: portolan doctor NAME"
                            + " --member-kubeconfig FILE");
        }
        Map<String, List<DoctorFinding>> findings = new TreeMap<>();
        try (var control = server.connect();
                ClusterClient admin = name.flatMap(access::open).orElse(null)) {
            var registry = new MemberRegistry(control);
            var doctor = new MemberDoctor(registry);
            name.map(registry::require).map(List::of).orElseGet(registry::members).stream()
                    .gather(
                            Gatherers.mapConcurrent(
                                    CONCURRENT_MEMBERS,
                                    member ->
                                            Map.of(
                                                    member.name().value(),
                                                    doctor.examine(
                                                            member, Optional.ofNullable(admin)))))
                    .forEach(findings::putAll);
        }
        output.print(findings, text(findings));
        return findings.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(finding -> finding.result() == DoctorFinding.Result.FAILED)
                ? 1
                : 0;
    }

    private static String text(Map<String, List<DoctorFinding>> findings) {
        StringBuilder text =
                new StringBuilder(findings.isEmpty() ? FederationStatus.NO_MEMBERS : "");
        findings.forEach((member, memberFindings) -> {
            List<List<String>> rows = new ArrayList<>();
            for (DoctorFinding finding : memberFindings) {
                rows.add(List.of(finding.result().name(), finding.check(), finding.message()));
                if (!finding.fix().isEmpty()) {
                    rows.add(List.of("", "", "fix: " + finding.fix()));
                }
            }
            text.append(member).append('\n').append(ExplainReport.table(rows));
        });
        return text.toString();
    }
}
