package dev.portolan.daemon.join;

import dev.portolan.daemon.client.ClientException;
import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits for the effects of a join. */
record JoinReadiness(MemberRegistry registry, ClusterClient cluster, Consumer<String> progress) {
    private static final Duration DNS_TIMEOUT = Duration.ofSeconds(45);

    /**
     * @throws ClientException unless the member is Ready with its agent in time
     */
    void awaitAgent(Duration timeout) throws InterruptedException {
        Optional<String> obstacle =
                Polling.until(
                        () -> AgentRollout.obstacle(cluster).or(this::notReady), timeout, progress);
        if (obstacle.isPresent()) {
            throw new ClientException(
                    "the join is not complete after "
                            + timeout.toSeconds()
                            + " s: "
                            + obstacle.get()
                            + "\nFix that, and run the same command again.");
        }
    }

    /** Only warns, because a member without cross-cluster DNS still runs workloads. */
    void awaitDns() throws InterruptedException {
        progress.accept(
                Polling.until(this::dnsError, DNS_TIMEOUT, _ -> {})
                        .map(error ->
                                "warning: " + error + "; `portolan doctor` says what to check")
                        .orElse("clusterset.local resolves in the agent's pod"));
    }

    private Optional<String> notReady() {
        MemberCluster member = member();
        if (!member.isReady()) {
            return Optional.of(
                    member.condition(MemberCluster.READY)
                            .map(Condition::message)
                            .orElse("the control cluster is connecting"));
        }
        if (!member.status().endpoint().equals(member.spec().endpoint())) {
            return Optional.of(
                    "the control cluster has not reached " + member.spec().endpoint() + " yet");
        }
        return member.isAgentReady() && !member.status().kubernetesVersion().isEmpty()
                ? Optional.empty()
                : Optional.of("the first heartbeat and inventory are on their way");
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
