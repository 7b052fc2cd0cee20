package dev.portolan.replication.agent;

import com.google.common.collect.Maps;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.HostRequest;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupHost;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the loops of a volume group that this node hosts, and publishes its status. */
final class HostedGroup implements AutoCloseable {
    private static final Duration POD_INTERVAL = Duration.ofMillis(200);
    private static final int POLLS_PER_CLAIM_CHECK = 10;

    private final GroupEnvironment environment;
    private final GenerationStore store;
    private final GroupAgent agent;

    /** The loops that keep the pods alive. They change nothing in the group's directory. */
    private final AgentLoops leaseLoops;

    private final AgentLoops dataLoops;
    private final GenerationReplicator toNextHost;
    private volatile String loadProblem = "";

    HostedGroup(
            GroupEnvironment environment,
            EpochLedger ledger,
            Path directory,
            GenerationStore store) {
        this.environment = environment;
        this.store = store;
        agent = new GroupAgent(environment, ledger, directory, store);
        toNextHost = new GenerationReplicator(environment, store, (_, _) -> {});
        leaseLoops = newLoops();
        dataLoops = newLoops();
        leaseLoops.repeat("lease", agent.leaseRenewer()::followTerms);
        leaseLoops.every("watchdog", POD_INTERVAL, agent.pods()::armWatchdog);
    }

    private AgentLoops newLoops() {
        return new AgentLoops(
                "volume-agent-" + environment.self() + "-" + agent.group(),
                environment.ports().pauseBarrier(),
                environment.options().pollInterval());
    }

    /** Starts everything beyond the renewal of the lease, which runs from the start. */
    void activate() {
        Duration pollInterval = environment.options().pollInterval();
        // The status carries the requests for the control cluster's vote.
        leaseLoops.every("status", pollInterval, this::publishStatus);
        dataLoops.every("admission", POD_INTERVAL, agent.pods()::admitWaiting);
        dataLoops.every(
                "claims",
                pollInterval.multipliedBy(POLLS_PER_CLAIM_CHECK),
                agent.volumes()::observeClaims);
        dataLoops.every(
                "reconcile",
                pollInterval,
                () -> {
                    load();
                    agent.reconcile();
                });
        dataLoops.every("reflinks", POD_INTERVAL, this::limitReflinks);
        dataLoops.every(
                "trials", pollInterval, () -> agent.desired().ifPresent(_ -> agent.trials().run()));
        environment
                .ports()
                .node()
                .snapshots()
                .ifPresent(storage ->
                        dataLoops.every(
                                "storage-snapshots",
                                pollInterval,
                                () -> runStorageSnapshots(storage)));
    }

    /**
     * A large store takes minutes to load, for which neither its lease nor another group may wait.
     */
    private void load() {
        try {
            store.load();
        } catch (ReplicationException e) {
            loadProblem = String.valueOf(e.getMessage());
            throw e;
        }
    }

    /**
     * Keeps reflinks only in the volumes that this member writes, and only until their pod begins
     * to terminate, so that the kubelet can unmount them. It must not wait for a snapshot.
     */
    private void limitReflinks() {
        Collection<Path> volumes = List.of();
        try {
            EpochLedger ledger = agent.ledger();
            if (ledger.isWriter() && !agent.usesExternalStorage()) {
                Map<String, String> claims = Maps.toMap(ledger.claims(), claim -> claim);
                volumes =
                        environment
                                .ports()
                                .directories()
                                .mounted(ledger.namespace(), claims)
                                .values();
            }
        } finally {
            store.keepReflinksIn(volumes);
        }
    }

    /** Stops everything but the renewal of the lease. The ledger does not change afterwards. */
    void deactivate() {
        dataLoops.close();
        store.keepReflinksIn(List.of());
        agent.close();
    }

    /**
     * Waits for a spec, which proves that this node is still the host, before it deletes leftovers.
     */
    private void runStorageSnapshots(StorageSnapshots storage) {
        agent.desired()
                .ifPresent(group -> agent.storageSnapshotter().run(storage, GroupClaims.of(group)));
    }

    /**
     * Returns true once the generations are known. Until then the agent gets no spec, and reports
     * only its lease.
     */
    boolean isLoaded() {
        return store.isLoaded();
    }

    GroupAgent agent() {
        return agent;
    }

    /**
     * Returns true if a spec starts a new history, which would drop all generations of this
     * replica.
     */
    boolean isReplicaOfEarlierApplication(VolumeGroup.Spec spec) {
        return spec.promote().isEmpty()
                && agent.ledger().writer().equals(Epoch.NONE)
                && store.newest()
                        .filter(newest -> newest.id().epoch().next().compareTo(spec.epoch()) < 0)
                        .isPresent();
    }

    /** Writes the status if it differs from the stored one, as long as this node is the host. */
    private void publishStatus() {
        Optional<VolumeGroup> cached = agent.desired();
        if (!store.isLoaded()) {
            VolumeGroup.LeaseStatus lease = agent.leaseRenewer().report();
            environment.updateStatusAsHost(
                    agent.group(),
                    stored ->
                            Optional.of(
                                            stored.status()
                                                    .withLease(lease)
                                                    .withTrial(VolumeGroup.TrialResult.NONE)
                                                    .withMessage(loadProblem))
                                    .filter(status -> !status.equals(stored.status())));
        } else if (cached.isPresent() && !statusFor(cached.get()).equals(cached.get().status())) {
            environment.updateStatusAsHost(agent.group(), stored -> Optional.of(statusFor(stored)));
        }
    }

    private VolumeGroupStatus statusFor(VolumeGroup stored) {
        VolumeGroupStatus own =
                agent.status(environment.receiverPort()).withWitnessPort(environment.witnessPort());
        VolumeGroupStatus before = stored.status();
        VolumeGroupHost host = own.host().mergedWith(before.host());
        boolean lostGenerations =
                (before.generationEpoch().equals(host.writer())
                                || before.generationEpoch().equals(before.epochSeen()))
                        && own.generation().compareTo(before.generation()) < 0;
        // A writer's replicas hold those numbers, and would refuse lower ones. A replica has
        // confirmed them for an enforced RPO.
        return own.withHost(lostGenerations ? host.withUsed(before.generation()) : host);
    }

    /**
     * Sends the newest generation to the node that is to become the host, and returns true once
     * that node has it. A writer needs none, because its volumes are newer.
     */
    boolean prepareHandover(HostRequest next) {
        Optional<GenerationManifest> newest = store.newest();
        if (newest.isEmpty() || agent.ledger().isWriter()) {
            return true;
        }
        toNextHost.send(
                List.of(new VolumeGroup.Target(environment.self(), next.address(), next.port())),
                newest.get().id().epoch());
        return toNextHost
                .acknowledged()
                .equals(
                        List.of(
                                new VolumeGroup.TargetProgress(
                                        environment.self(), newest.get().id().number())));
    }

    /**
     * Makes another node the host, unless a newer generation has arrived. Call after {@link
     * #close}.
     */
    void completeHandover(HostRequest next) {
        if (prepareHandover(next)) {
            Generation used =
                    store.newest().map(newest -> newest.id().number()).orElse(Generation.NONE);
            environment.updateStatusAsHost(
                    agent.group(),
                    stored -> Optional.of(HostElection.moved(statusFor(stored), next, used)));
        }
    }

    /** Stops the loops. The ledger does not change afterwards. */
    @Override
    public void close() {
        leaseLoops.close();
        agent.leaseRenewer().close();
        deactivate();
    }
}
