package dev.portolan.daemon.join;

import dev.portolan.members.agent.Peer;
import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The checks of {@code portolan doctor} that need only the MemberCluster objects, and no connection to the member.
 */
record StatusChecks(MemberCluster member, List<MemberCluster> all) {
    List<Finding> findings() {
        if (!member.isReady()) {
            String message =
                    member.condition(MemberCluster.READY)
                            .map(Condition::message)
                            .orElse("the control cluster has not reached the member yet");
            return List.of(
                    Finding.failed(
                            "connection",
                            message,
                            "restore the connection, or remove the member with `portolan unjoin "
                                    + member.name()
                                    + "`"));
        }
        List<Finding> findings =
                new ArrayList<>(
                        List.of(
                                Finding.ok(
                                        "connection",
                                        "the control cluster reaches Kubernetes "
                                                + member.status().kubernetesVersion()),
                                definitions(),
                                traffic()));
        if (member.isAgentReady()) {
            findings.add(Finding.ok("agent", "its heartbeat is fresh"));
            findings.add(dns());
            others().filter(MemberCluster::isServing)
                    .flatMap(other -> Peer.of(other).stream())
                    .map(this::reachability)
                    .forEach(findings::add);
        } else {
            findings.add(
                    Finding.failed(
                            "agent",
                            "no heartbeat, so DNS and reachability cannot be checked",
                            Finding.joinAgain(member.name())));
        }
        return findings;
    }

    private Finding definitions() {
        List<String> missing =
                Stream.of("ServiceExport", "ServiceImport")
                        .filter(kind ->
                                member.status().apis().stream()
                                        .noneMatch(api ->
                                                api.startsWith(ResourceType.MCS_GROUP + "/")
                                                        && api.endsWith("/" + kind)))
                        .toList();
        return missing.isEmpty()
                ? Finding.ok("CRDs", "ServiceExport and ServiceImport are served")
                : Finding.failed(
                        "CRDs",
                        "the member does not serve " + String.join(" and ", missing),
                        Finding.joinAgain(member.name()));
    }

    private Finding traffic() {
        List<ClusterName> cutOff =
                others().filter(other -> !other.sharesPodNetworkWith(member))
                        .map(MemberCluster::name)
                        .toList();
        return cutOff.isEmpty() || member.spec().gateway().isPresent()
                ? Finding.ok("traffic", "its services are reachable through a pod network or a gateway")
                : Finding.warning(
                        "traffic",
                        "it has no gateway, and shares no pod network with " + cutOff,
                        Finding.joinAgain(member.name())
                                + " with --pod-network or --gateway; see docs/services.md");
    }

    private Finding dns() {
        Optional<String> error = member.status().agent().map(AgentStatus::dnsError);
        if (error.isEmpty()) {
            return Finding.skipped(
                    "DNS", "the agent has not reported a DNS test", "try again in a minute");
        }
        return error.get().isEmpty()
                ? Finding.ok("DNS", "clusterset.local resolves in the agent's pod")
                : Finding.failed(
                        "DNS",
                        error.get(),
                        Finding.joinAgain(member.name())
                                + " to set up CoreDNS, and let CoreDNS reach the control nodes' DNS"
                                + " port (1053, UDP and TCP)");
    }

    private Finding reachability(Peer peer) {
        String target = "%s (%s port %d)".formatted(peer.name(), peer.address(), peer.port());
        String fix =
                "allow TCP from this member's pods to that address, or give "
                        + peer.name()
                        + " a --gateway that they reach";
        if (member.status().unreachable().contains(peer.name())) {
            return Finding.failed("reachability", target + " does not answer", fix);
        }
        return member.status().latency().stream()
                .filter(sample -> sample.to().equals(peer.name()))
                .findFirst()
                .map(sample ->
                        Finding.ok(
                                "reachability",
                                String.format(
                                        Locale.ROOT,
                                        "%s answers in %.1f ms",
                                        target,
                                        sample.p50Millis())))
                .orElseGet(() ->
                        Finding.warning(
                                "reachability",
                                target + " has not been measured yet",
                                "if this lasts for a minute, " + fix));
    }

    private Stream<MemberCluster> others() {
        return all.stream().filter(other -> !other.name().equals(member.name()));
    }
}
