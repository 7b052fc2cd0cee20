package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.lease.WitnessServer;
import dev.portolan.replication.mover.GenerationReceiver;
import dev.portolan.replication.mover.ReceiverPolicy;
import dev.portolan.replication.mover.TransferHello;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replicates and fences volumes in one member cluster. Each VolumeGroup object makes the member
 * either the primary of some volumes, which writes them under a lease and sends snapshots, or a
 * secondary, which receives the snapshots. The agent's write gate denies pods' writes to those
 * volumes unless the member holds the lease.
 *
 * <p>The agent keeps running through API and peer failures. After a restart it loads its persisted
 * state before it exposes the gate. {@link #close} stops its threads; protected volumes then stay
 * writable for at most one lease duration.
 */
public final class VolumeAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeAgent.class);
    private static final Duration MIN_STATUS_INTERVAL = Duration.ofSeconds(1);

    private final ClusterName self;
    private final AgentPorts ports;
    private final Path dataDirectory;
    private final VolumeAgentOptions options;
    private final MemberWriteGate gate = new MemberWriteGate();
    private final Map<GroupName, GroupAgent> groups = new ConcurrentHashMap<>();
    private final AgentLoops loops;
    private final ServerSocket listener;
    private final GenerationReceiver receiver;
    private final int advertisedPort;
    private final WitnessServer witness;
    private final int witnessPort;

    private VolumeAgent(
            ClusterName self, AgentPorts ports, Path dataDirectory, VolumeAgentOptions options) {
        this.self = self;
        this.ports = ports;
        this.dataDirectory = dataDirectory;
        this.options = options;
        loops =
                new AgentLoops(
                        "volume-agent-" + self, ports.pauseBarrier(), options.pollInterval());
        ServerSocket witnessListener;
        try {
            Files.createDirectories(dataDirectory);
            listener = ports.network().listen();
            witnessListener = ports.network().listenAsWitness();
        } catch (IOException e) {
            throw new ReplicationException("the volume agent of " + self + " cannot start", e);
        }
        advertisedPort = ports.network().advertisedPort(listener);
        witnessPort = ports.network().advertisedPort(witnessListener);
        witness = WitnessServer.start(witnessListener, options.tls(), ports.member()::find);
        receiver =
                GenerationReceiver.start(
                        listener, this::admit, options.tls(), options.transferTimeout());
    }

    /**
     * Starts the agent, and returns once the gate reflects the persisted state.
     *
     * @param dataDirectory a persistent directory for the agent's exclusive use
     * @throws ReplicationException if the directory or the listener cannot be opened
     */
    public static VolumeAgent start(
            ClusterName self, AgentPorts ports, Path dataDirectory, VolumeAgentOptions options) {
        var agent = new VolumeAgent(self, ports, dataDirectory, options);
        try {
            agent.recoverGroups();
            agent.loops.repeat("poll", agent::pollVolumeGroups);
        } catch (ReplicationException e) {
            agent.close();
            throw e;
        }
        return agent;
    }

    /** Returns the gate that every write to a claim of this member must pass. */
    public WriteGate gate() {
        return gate;
    }

    private void recoverGroups() {
        try (Stream<Path> directories = Files.list(dataDirectory)) {
            for (Path directory : directories.toList()) {
                new LedgerFile(directory).read().ifPresent(ledger -> startGroup(ledger, directory));
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot read " + dataDirectory, e);
        }
    }

    private GroupAgent startGroup(EpochLedger ledger, Path directory) {
        var group = new GroupAgent(self, ledger, directory, ports, gate, options);
        groups.put(group.group(), group);
        loops.repeat("reconcile-" + group.group(), () -> reconcile(group));
        loops.repeat("lease-" + group.group(), group.leaseRenewer()::followTerms);
        loops.repeat("status-" + group.group(), statusTask(group));
        return group;
    }

    private Duration pollVolumeGroups() {
        try {
            for (VolumeGroup volumeGroup : ports.member().listGroups()) {
                dispatch(volumeGroup);
            }
        } catch (ReplicationException e) {
            LOG.debug(
                    "event=volume-group-list-failed member={} reason=\"{}\"", self, e.getMessage());
        }
        return options.pollInterval();
    }

    private void dispatch(VolumeGroup volumeGroup) {
        try {
            GroupName name = GroupName.parse(volumeGroup.spec().group());
            GroupAgent agent = groups.get(name);
            if (agent == null) {
                Path directory =
                        dataDirectory.resolve(
                                name.namespace() + "_" + name.application() + "_" + name.group());
                agent =
                        startGroup(
                                EpochLedger.initial(name.toString(), volumeGroup.namespace()),
                                directory);
            }
            agent.setDesired(volumeGroup);
        } catch (IllegalArgumentException | ReplicationException e) {
            LOG.warn(
                    "event=volume-group-rejected member={} object={}/{} reason=\"{}\"",
                    self,
                    volumeGroup.namespace(),
                    volumeGroup.name(),
                    e.getMessage());
        }
    }

    private Duration reconcile(GroupAgent group) {
        group.reconcile();
        return options.pollInterval();
    }

    /** Returns the task that writes a group's status when it has changed. */
    private Supplier<Duration> statusTask(GroupAgent group) {
        var lastWritten = new AtomicReference<>(VolumeGroup.Status.EMPTY);
        return () -> {
            VolumeGroup.Status status = group.status(advertisedPort).withWitnessPort(witnessPort);
            Optional<VolumeGroup> volumeGroup = group.desired();
            if (volumeGroup.isEmpty() || status.equals(lastWritten.get())) {
                return options.pollInterval();
            }
            try {
                ports.member().writeStatus(volumeGroup.get(), status);
                lastWritten.set(status);
            } catch (ReplicationException e) {
                LOG.debug(
                        "event=status-update-failed member={} group={} reason=\"{}\"",
                        self,
                        group.group(),
                        e.getMessage());
            }
            return MIN_STATUS_INTERVAL;
        };
    }

    private ReceiverPolicy.Decision admit(TransferHello hello) {
        GroupAgent group = groups.get(hello.group());
        return group == null
                ? new ReceiverPolicy.Refused(self + " has no VolumeGroup for " + hello.group())
                : group.admit(hello);
    }

    @Override
    public void close() {
        receiver.close();
        witness.close();
        loops.close();
        groups.values().forEach(group -> group.leaseRenewer().close());
    }
}
