package dev.portolan.daemon.node;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.grpc.GrpcPluginClient;
import dev.portolan.api.history.RolloutHistoryStore;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.QuotaEnforcer;
import dev.portolan.controller.ControllerAudit;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.SchedulingLoopDriver;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.rebalance.Rebalancer;
import dev.portolan.telemetry.NodeTelemetry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parts of a control node behind its servers: the replicated store, the scheduler and the
 * leader's loops.
 *
 * @param clientStore the store as clients see it, with quotas and rollout histories
 * @param hasStoredState true if the node has started from state of its own
 */
record NodeCore(
        ControlNode control,
        CertificateAuthority authority,
        NodeTelemetry telemetry,
        ResourceStore clientStore,
        SchedulingLoopDriver placement,
        RebalancePlanner moves,
        LeaderLoops loops,
        boolean hasStoredState) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCore.class);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    /** The time for an operator to add a joining node, and for that node to receive the state. */
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(15);

    /** Returns once the node has read its own state, without waiting for a leader. */
    static NodeCore start(
            PortolanConfig config,
            PortolanNode.Environment environment,
            ComponentLifecycle lifecycle)
            throws IOException {
        InstantSource clock = environment.clock();
        DataDirectory.check(config);
        CertificateAuthority authority = PkiDirectory.loadOrCreate(config, clock);
        ReloadLoop pki = lifecycle.add("api.pki", PkiDirectory.follow(config, authority));
        ControlNode control =
                lifecycle.add(
                        "control",
                        ControlNode.start(ControlWiring.options(config, authority, clock)));
        boolean hasStoredState = control.awaitLocalRecovery(READY_TIMEOUT);
        control.requireSecretKeys();
        DataDirectory.record(config);

        NodeTelemetry telemetry =
                lifecycle.add("telemetry", new NodeTelemetry(config, control, clock));
        lifecycle.add(
                "node-controllers",
                ControllerRuntime.start(
                        telemetry.controllerPorts().onEveryNode(),
                        Stream.of(
                                        control.keyRotation().map(KeyRotationController::of),
                                        Optional.of(
                                                CertificateReporter.of(
                                                        control, authority, pki, config)),
                                        VaultWiring.probe(config, telemetry.registry()))
                                .flatMap(Optional::stream)
                                .toList()));
        QuotaEnforcer quota =
                StorageQuotas.enforce(config.storage(), control, telemetry.clientStore());
        SchedulingLoopDriver placement =
                lifecycle.add(
                        "placement",
                        new SchedulingLoopDriver(
                                control.store(),
                                quota.limiting(telemetry.committer()),
                                control.leadership(),
                                telemetry.events(),
                                telemetry.timed(Scheduler.standard()),
                                lifecycle.add("plugins", new GrpcPluginClient()),
                                clock,
                                ControllerAudit.reporter("scheduler", telemetry.registry())));
        var moves = new RebalancePlanner(Rebalancer.standard(), control::state, clock);
        var ports =
                new LeaderLoops.Ports(
                        control,
                        quota.limitedStore(),
                        telemetry,
                        placement,
                        moves,
                        config,
                        RelayIdentity.of(authority, control.options()));
        var loops = new LeaderLoops(ports, environment, leaderTimeout(control), hasStoredState);
        lifecycle.add("loops", loops).start();
        return new NodeCore(
                control,
                authority,
                telemetry,
                new RolloutHistoryStore(quota.limitedStore()),
                placement,
                moves,
                loops,
                hasStoredState);
    }

    /**
     * Returns the time to wait for a leader. A joining node waits longer, because an operator has
     * to add it.
     */
    private static Duration leaderTimeout(ControlNode control) {
        if (!control.options().join()) {
            return READY_TIMEOUT;
        }
        LOG.info(
                "event=awaiting-cluster node={} hint=\"if this node is new, run: portolan nodes add"
                        + " NAME=HOST:PORT\"",
                control.options().nodeId());
        return JOIN_TIMEOUT;
    }

    /** Returns true if the node is the leader or has received state from one. */
    boolean isReady() {
        return control.leadership().leaderTerm().isPresent()
                || control.state().revision().isAfter(Revision.ZERO);
    }
}
