package dev.portolan.cli.join;

import dev.portolan.members.agent.LatencyPeer;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.GatewayStatus;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.ServiceMesh;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.imports.MeshImport;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The checks of {@code portolan doctor} that need only the MemberCluster objects, and no connection
 * to the member.
 */
record MemberStatusChecks(MemberCluster member, List<MemberCluster> allMembers) {
    static final String NO_GATEWAY_ADDRESS =
            "the gateway has no address, so this member can call others, but cannot be called";
    static final String GATEWAY_ADDRESS_ADVICE =
            "wait for the load balancer of the Service portolan-system/portolan-gateway, or forward"
                    + " a port to that Service and join with --gateway-address";

    List<DoctorFinding> findings() {
        if (!member.isReady()) {
            String message =
                    member.readiness()
                            .map(Condition::message)
                            .orElse("the control cluster has not reached the member yet");
            return List.of(
                    DoctorFinding.failed(
                            "connection",
                            message,
                            member.isListing()
                                    ? "wait; a large cluster takes a minute or more"
                                    : "restore the connection or the credentials, or remove the"
                                            + " member with `portolan unjoin "
                                            + member.name()
                                            + "`"));
        }
        List<DoctorFinding> findings =
                new ArrayList<>(
                        List.of(
                                DoctorFinding.ok(
                                        "connection",
                                        "the control cluster reaches Kubernetes "
                                                + member.status().kubernetesVersion()),
                                checkCrds(),
                                member.spec().managedGateway().isPresent()
                                        ? checkGateway()
                                        : checkTraffic()));
        member.installedComponents()
                .ifPresent(installed -> {
                    checkComponent("gateway", installed.gateway(), MemberAuthority.GATEWAYS)
                            .ifPresent(findings::add);
                    checkComponent("volume agent", installed.volumes(), MemberAuthority.VOLUMES)
                            .ifPresent(findings::add);
                });
        member.spec().serviceMesh().map(this::checkMesh).ifPresent(findings::add);
        if (member.isAgentReady()) {
            findings.add(DoctorFinding.ok("agent", "its heartbeat is fresh"));
            findings.add(checkDns());
            otherMembers()
                    .filter(MemberCluster::isServing)
                    .flatMap(other -> LatencyPeer.of(other).stream())
                    .map(this::checkReachability)
                    .forEach(findings::add);
        } else {
            findings.add(
                    DoctorFinding.failed(
                            "agent",
                            "no heartbeat, so DNS and reachability cannot be checked",
                            DoctorFinding.rejoinAdvice(member.name())));
        }
        return List.copyOf(findings);
    }

    private DoctorFinding checkCrds() {
        List<String> missing =
                Stream.of("ServiceExport", "ServiceImport")
                        .filter(kind ->
                                member.status().apis().stream()
                                        .noneMatch(api ->
                                                api.startsWith(ResourceType.MCS_GROUP + "/")
                                                        && api.endsWith("/" + kind)))
                        .toList();
        return missing.isEmpty()
                ? DoctorFinding.ok("CRDs", "ServiceExport and ServiceImport are served")
                : DoctorFinding.failed(
                        "CRDs",
                        "the member does not serve " + String.join(" and ", missing),
                        DoctorFinding.rejoinAdvice(member.name()));
    }

    /** Returns a finding if the member and its MemberCluster disagree about a component. */
    private Optional<DoctorFinding> checkComponent(
            String name, boolean installed, MemberAuthority authority) {
        if (installed == authority.isUsedBy(member)) {
            return Optional.empty();
        }
        String fix;
        if (!member.choosesComponents()) {
            fix =
                    DoctorFinding.rejoinAdvice(member.name())
                            + " with the --gateway and --volumes that you want";
        } else if (installed) {
            fix = "wait; a member that often removes a component waits up to an hour to add one";
        } else {
            fix =
                    "install it again; or move the member's protected applications and copies away,"
                            + " and resume the control cluster if it is paused";
        }
        return Optional.of(
                DoctorFinding.failed(
                        "components",
                        installed
                                ? "the member has a "
                                        + name
                                        + " that its MemberCluster does not name"
                                : "the member lacks the " + name + " that its MemberCluster names",
                        fix));
    }

    private DoctorFinding checkMesh(ServiceMesh mesh) {
        String unset = "remove spec.serviceMesh from the MemberCluster";
        if (member.spec().managedGateway().isPresent()) {
            return DoctorFinding.warning(
                    "mesh",
                    "the managed gateway carries the imports, so " + mesh + " gets none",
                    unset);
        }
        String api = MeshImport.apiOf(mesh);
        return member.lacksApi(api)
                ? DoctorFinding.failed(
                        "mesh",
                        "the member does not serve " + api,
                        "install " + mesh + ", or " + unset)
                : DoctorFinding.ok("mesh", "the member serves " + api);
    }

    private DoctorFinding checkTraffic() {
        List<ClusterName> outsidePodNetwork =
                otherMembers()
                        .filter(other -> !other.sharesPodNetworkWith(member))
                        .map(MemberCluster::name)
                        .toList();
        return outsidePodNetwork.isEmpty() || member.spec().gateway().isPresent()
                ? DoctorFinding.ok(
                        "traffic", "its services are reachable through a pod network or a gateway")
                : DoctorFinding.warning(
                        "traffic",
                        "it has no gateway, and shares no pod network with "
                                + MessageText.list(outsidePodNetwork),
                        DoctorFinding.rejoinAdvice(member.name())
                                + " with --pod-network or --gateway; see docs/guides/services.md");
    }

    private DoctorFinding checkGateway() {
        GatewayStatus status = member.gatewayStatus().orElse(null);
        if (status == null || !status.error().isEmpty()) {
            return DoctorFinding.failed(
                    "gateway",
                    status == null ? "it has not started" : status.error(),
                    "in the member, run `kubectl -n portolan-system logs"
                            + " deployment/portolan-gateway --all-containers`");
        }
        List<String> unreachable =
                otherMembers()
                        .filter(other ->
                                other.isServing() && status.unreachable().contains(other.name()))
                        .map(other ->
                                other.name()
                                        + " at "
                                        + String.join(" or ", other.managedGatewayAddresses()))
                        .toList();
        if (!unreachable.isEmpty()) {
            return DoctorFinding.failed(
                    "gateway",
                    "it does not reach " + MessageText.list(unreachable),
                    "allow TCP from this member's pods to that address, and check the gateway"
                            + " there");
        }
        return member.managedGatewayAddresses().isEmpty()
                ? DoctorFinding.warning("gateway", NO_GATEWAY_ADDRESS, GATEWAY_ADDRESS_ADVICE)
                : DoctorFinding.ok(
                        "gateway",
                        "it takes calls at " + MessageText.list(member.managedGatewayAddresses()));
    }

    private DoctorFinding checkDns() {
        Optional<String> error = member.status().agent().map(AgentStatus::dnsError);
        if (error.isEmpty()) {
            return DoctorFinding.skipped(
                    "DNS", "the agent has not reported a DNS test", "try again in a minute");
        }
        if (member.spec().managedGateway().isEmpty()
                && member.status().agent().orElseThrow().dnsFromLocalResolver()) {
            return DoctorFinding.warning(
                    "DNS",
                    "the standby resolver answers instead of the first control node, so answers"
                            + " ignore latency",
                    "start that node, and let CoreDNS reach its DNS port (1053, UDP and TCP)");
        }
        return error.get().isEmpty()
                ? DoctorFinding.ok("DNS", "clusterset.local resolves in the agent's pod")
                : DoctorFinding.failed(
                        "DNS",
                        error.get(),
                        DoctorFinding.rejoinAdvice(member.name())
                                + " to set up CoreDNS, and let CoreDNS reach the "
                                + (member.spec().managedGateway().isPresent()
                                        ? "gateway's"
                                        : "control nodes'")
                                + " DNS port (1053, UDP and TCP)");
    }

    private DoctorFinding checkReachability(LatencyPeer peer) {
        String target = "%s (%s port %d)".formatted(peer.name(), peer.address(), peer.port());
        String fix =
                "allow TCP from this member's pods to that address, or give "
                        + peer.name()
                        + " a --gateway that they reach";
        if (member.status().unreachable().contains(peer.name())) {
            if (member.spec().managedGateway().isPresent()
                    && otherMembers()
                            .anyMatch(other ->
                                    other.name().equals(peer.name())
                                            && other.spec().managedGateway().isPresent())) {
                return DoctorFinding.warning(
                        "reachability",
                        target
                                + " does not answer; calls do not need it, but placement has no"
                                + " latency to that member",
                        "allow TCP from this member's pods to that address");
            }

            return DoctorFinding.failed("reachability", target + " does not answer", fix);
        }
        return member.status().latency().stream()
                .filter(sample -> sample.to().equals(peer.name()))
                .findFirst()
                .map(sample ->
                        DoctorFinding.ok(
                                "reachability",
                                String.format(
                                        Locale.ROOT,
                                        "%s answers in %.1f ms",
                                        target,
                                        sample.p50Millis())))
                .orElseGet(() ->
                        DoctorFinding.warning(
                                "reachability",
                                target + " has not been measured yet",
                                "if this lasts for a minute, " + fix));
    }

    private Stream<MemberCluster> otherMembers() {
        return allMembers.stream().filter(other -> !other.name().equals(member.name()));
    }
}
