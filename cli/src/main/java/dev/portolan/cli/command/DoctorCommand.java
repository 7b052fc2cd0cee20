package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.join.Authorities;
import dev.portolan.cli.join.CallDoctor;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.DoctorFinding;
import dev.portolan.cli.join.MemberDoctor;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.imports.CallTarget;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Gatherers;

/**
 * {@code portolan doctor [NAME]}: diagnoses member clusters and suggests a fix for each problem.
 */
@Command(
        name = "doctor",
        description =
                "Diagnoses member clusters: RBAC, CRDs, clock skew, expiry of credentials, DNS from"
                    + " a pod, and reachability between members. With --from and --to, follows one"
                    + " call instead. Exits with 1 if a check fails.")
public final class DoctorCommand implements Callable<Integer> {
    private static final int CONCURRENT_MEMBERS = 8;

    /** The heading of the findings that concern no member. It is not a valid name of one. */
    private static final String CONTROL_CLUSTER = "Control cluster";

    @Mixin private ControlAccessOptions server;

    @Mixin private MemberAccessOptions access;
    @Mixin private OutputOptions output;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "The member to check (default: all).")
    private Optional<ClusterName> name = Optional.empty();

    @Option(
            names = "--from",
            paramLabel = "[NAMESPACE/]POD",
            description =
                    "The calling pod in the member NAME. The namespace defaults to the service's.")
    private Optional<String> caller = Optional.empty();

    @Option(
            names = "--to",
            paramLabel = "SERVICE.NAMESPACE[:PORT]",
            description =
                    "The exported service that it calls. The port defaults to the first TCP port."
                            + " Through gateways, the check takes 15 s longer.")
    private Optional<String> callee = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
        if (caller.isPresent() != callee.isPresent() || (caller.isPresent() && name.isEmpty())) {
            throw new ClientException(
                    "a call needs the member, the pod and the service: portolan doctor NAME --from"
                            + " [NAMESPACE/]POD --to SERVICE.NAMESPACE[:PORT]");
        }
        if (access.isGiven() && name.isEmpty()) {
            throw new ClientException(
                    "--member-kubeconfig needs the member's name: portolan doctor NAME"
                            + " --member-kubeconfig FILE");
        }
        Map<String, List<DoctorFinding>> findings;
        try (var control = server.connect();
                ClusterClient admin = name.flatMap(access::open).orElse(null)) {
            if (admin != null) {
                requireSameCluster(new MemberRegistry(control).require(name.orElseThrow()), admin);
            }
            findings =
                    caller.isPresent()
                            ? followCall(control, Optional.ofNullable(admin))
                            : examineMembers(
                                    new MemberRegistry(control), Optional.ofNullable(admin));
        }
        output.print(findings, text(findings));
        return findings.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(finding -> finding.result() == DoctorFinding.Result.FAILED)
                ? 1
                : 0;
    }

    private Map<String, List<DoctorFinding>> examineMembers(
            MemberRegistry registry, Optional<ClusterClient> admin) {
        Map<String, List<DoctorFinding>> findings = new TreeMap<>();
        if (name.isEmpty()) {
            findings.put(CONTROL_CLUSTER, new Authorities(registry).examine());
        }
        var doctor = new MemberDoctor(registry);
        name.map(registry::require).map(List::of).orElseGet(registry::members).stream()
                .gather(
                        Gatherers.mapConcurrent(
                                CONCURRENT_MEMBERS,
                                member ->
                                        Map.of(
                                                member.name().value(),
                                                doctor.examine(member, admin))))
                .forEach(findings::putAll);
        return findings;
    }

    private Map<String, List<DoctorFinding>> followCall(
            ControlClient control, Optional<ClusterClient> admin) throws InterruptedException {
        CallTarget target;
        try {
            target = CallTarget.parse(callee.orElseThrow());
        } catch (IllegalArgumentException e) {
            throw new ClientException("--to is invalid", e);
        }
        if (!caller.orElseThrow().matches("([a-z0-9-]+/)?[a-z0-9.-]+")) {
            throw new ClientException("--from must be [NAMESPACE/]POD, not " + caller.get());
        }
        List<String> parts = List.of(caller.get().split("/", 2));
        var pod =
                new ResourceKey(
                        ResourceType.PODS,
                        parts.size() == 2
                                ? Namespace.of(parts.getFirst())
                                : target.service().namespace(),
                        parts.getLast());
        MemberCluster member = new MemberRegistry(control).require(name.orElseThrow());
        return Map.of(
                member.name().value(),
                new CallDoctor(control, member, pod, target, output::progress).follow(admin));
    }

    private static void requireSameCluster(MemberCluster member, ClusterClient admin) {
        String known = member.status().clusterId();
        // The API server of a member that is not Ready may not answer, which the checks report.
        if (member.isReady()
                && !known.isEmpty()
                && ClusterIdentities.readClusterId(admin.connection())
                        .filter(id -> !id.equals(known))
                        .isPresent()) {
            throw new ClientException(
                    "--member-kubeconfig names another cluster than the member " + member.name());
        }
    }

    private static String text(Map<String, List<DoctorFinding>> findings) {
        StringBuilder text = new StringBuilder();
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
        return text
                + (findings.keySet().equals(Set.of(CONTROL_CLUSTER))
                        ? FederationStatus.NO_MEMBERS
                        : "");
    }
}
