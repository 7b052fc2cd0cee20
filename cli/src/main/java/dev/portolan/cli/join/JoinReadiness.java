package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.MessageText;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The last step of {@code portolan join}: waiting for the member, its agent and cross-cluster DNS
 * to work.
 */
record JoinReadiness(MemberRegistry registry, ClusterClient cluster, Consumer<String> progress) {
    private static final Duration DNS_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration ADDRESS_TIMEOUT = Duration.ofSeconds(20);

    /**
     * Waits until the member and its agents are Ready.
     *
     * @throws ClientException on timeout
     */
    void awaitAgents(Duration timeout, boolean needsStandbyDns) throws InterruptedException {
        await(
                () ->
                        AgentRollout.findBlocker(cluster)
                                .or(this::notReadyReason)
                                .or(() -> AgentRollout.findVolumeAgentBlocker(cluster))
                                .or(() ->
                                        AgentRollout.findStandbyDnsBlocker(cluster)
                                                .filter(_ -> needsStandbyDns))
                                .or(() -> AgentRollout.findGatewayBlocker(cluster)),
                timeout);
    }

    /** Waits until a blocker is gone, and fails with it on timeout. */
    void await(Supplier<Optional<String>> blockers, Duration timeout) throws InterruptedException {
        Optional<String> blocker = BlockerPoller.awaitCleared(blockers, timeout, progress);
        if (blocker.isPresent()) {
            throw new ClientException(
                    ClientException.Reason.UNFINISHED,
                    "the join is not complete after "
                            + timeout.toSeconds()
                            + " s: "
                            + blocker.get()
                            + "\nFix that, and run the same command again.");
        }
    }

    /**
     * Waits until {@code clusterset.local} resolves in the member. A timeout is only a warning,
     * because the member can run workloads without it.
     */
    void awaitDns() throws InterruptedException {
        progress.accept(
                BlockerPoller.awaitCleared(this::dnsError, DNS_TIMEOUT, _ -> {})
                        .map(error ->
                                "warning: " + error + "; `portolan doctor` says what to check")
                        .orElse("clusterset.local resolves in the agent's pod"));
    }

    /**
     * Waits for the managed gateway's address. A timeout is only a warning, because a member behind
     * NAT never gets one.
     */
    void awaitGatewayAddress() throws InterruptedException {
        progress.accept(
                BlockerPoller.awaitCleared(
                                () ->
                                        Optional.of(MemberStatusChecks.NO_GATEWAY_ADDRESS)
                                                .filter(_ ->
                                                        member().managedGatewayAddresses()
                                                                .isEmpty()),
                                ADDRESS_TIMEOUT,
                                _ -> {})
                        .map(problem ->
                                "warning: "
                                        + problem
                                        + "; "
                                        + MemberStatusChecks.GATEWAY_ADDRESS_ADVICE)
                        .orElseGet(() ->
                                "the gateway takes calls at "
                                        + MessageText.list(member().managedGatewayAddresses())));
    }

    private Optional<String> notReadyReason() {
        MemberCluster member = member();
        if (!member.isReady()) {
            return Optional.of(
                    member.readiness()
                            .map(Condition::message)
                            .orElse("the control cluster is connecting"));
        }
        if (!member.status().endpoint().equals(member.spec().endpoint())) {
            return Optional.of(
                    "the control cluster has not reached " + member.spec().endpoint() + " yet");
        }
        return member.isAgentReady() && !member.status().kubernetesVersion().isEmpty()
                ? Optional.empty()
                : Optional.of("the first heartbeat and inventory have not arrived yet");
    }

    private Optional<String> dnsError() {
        String error =
                member().status()
                        .agent()
                        .map(AgentStatus::dnsError)
                        .orElse("the agent has not tested DNS yet");
        return error.isEmpty() ? Optional.empty() : Optional.of(error);
    }

    private MemberCluster member() {
        return registry.require(cluster.connection().member());
    }
}
