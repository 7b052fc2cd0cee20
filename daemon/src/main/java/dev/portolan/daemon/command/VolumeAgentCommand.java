package dev.portolan.daemon.command;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.ClientException;
import dev.portolan.daemon.node.ReloadLoop;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.AgentClock;
import dev.portolan.replication.agent.AgentNode;
import dev.portolan.replication.agent.AgentPorts;
import dev.portolan.replication.agent.PauseBarrier;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.csi.CsiSnapshots;
import dev.portolan.replication.csi.TrialClaims;
import dev.portolan.replication.kubernetes.KubernetesDrillApi;
import dev.portolan.replication.kubernetes.KubernetesSnapshotApi;
import dev.portolan.replication.kubernetes.KubernetesVolumeApi;
import dev.portolan.replication.kubernetes.NodeNetwork;
import dev.portolan.replication.mover.PeerTls;
import dev.portolan.replication.mover.Revocations;
import dev.portolan.replication.node.HolderPod;
import dev.portolan.replication.node.KilledSandboxes;
import dev.portolan.replication.node.LocalPods;
import dev.portolan.replication.node.NodeClaimMounts;
import dev.portolan.replication.node.NodeFiles;
import dev.portolan.replication.node.NodePodFence;
import dev.portolan.replication.node.OrphanedGates;
import dev.portolan.replication.node.Watchdog;

import io.fabric8.kubernetes.client.Config;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * {@code portolan volume-agent}: the process that {@code portolan join --volumes} runs on each
 * node.
 */
@Command(
        name = "volume-agent",
        description =
                "Replicates and fences protected volumes on one node of a member cluster. `portolan"
                        + " join --volumes` installs it.")
public final class VolumeAgentCommand implements Callable<Integer> {
    /** A dead connection is replaced after three times this, which must be well within a lease. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static final Path DATA_DIRECTORY = Path.of("/var/lib/portolan-volumes");
    private static final Path TLS_DIRECTORY = Path.of("/etc/portolan");
    private static final Path PEERS_DIRECTORY = Path.of("/etc/portolan-peers");

    /** The startup probe looks for this file. A port would not do: the predecessor has the same. */
    private static final Path STARTED_FILE = Path.of("/tmp/started");

    @Mixin private AgentMemberOption member;

    @Option(
            names = "--node",
            required = true,
            paramLabel = "NAME",
            description = "The name of this pod's node.")
    private String node;

    @Option(
            names = "--node-address",
            required = true,
            paramLabel = "IP",
            description = "The address at which other members reach the node.")
    private String nodeAddress;

    @Option(
            names = "--image",
            required = true,
            paramLabel = "IMAGE",
            description =
                    "The image of the pods that mount a claim while its workload runs elsewhere.")
    private String image;

    @Option(
            names = "--transfer-port",
            paramLabel = "PORT",
            description = "The port that receives snapshots (default: ${DEFAULT-VALUE}).")
    private int transferPort = 7070;

    @Option(
            names = "--witness-port",
            paramLabel = "PORT",
            description =
                    "The port that votes on other members' leases (default: ${DEFAULT-VALUE}).")
    private int witnessPort = 7071;

    @Option(
            names = "--kubelet-dir",
            paramLabel = "DIR",
            description = "The kubelet's root directory on the node (default: ${DEFAULT-VALUE}).")
    private String kubeletDirectory = "/var/lib/kubelet";

    @Option(
            names = "--purge",
            description =
                    "Deletes all copies on the node, and then idles. `portolan unjoin"
                            + " --destroy-copies` uses it.")
    private boolean purge;

    @Mixin private LogFormatOption logFormat;

    @Override
    public Integer call() throws InterruptedException {
        logFormat.apply("portolan-volume-agent", member.name() + "/" + node);
        member.requirePod("the volume agent", "portolan join --volumes");
        try (var lifecycle = new ComponentLifecycle()) {
            Files.deleteIfExists(STARTED_FILE);
            if (purge) {
                VolumeAgent.purge(DATA_DIRECTORY);
                try (var api = new KubernetesVolumeApi(connect(lifecycle), Optional.of(node))) {
                    api.keepNode(false);
                }
                Files.writeString(STARTED_FILE, "");
                Thread.currentThread().join(); // A DaemonSet restarts a pod that exits.
            }
            Supplier<VolumeAgent> starter = prepare(lifecycle);
            while (true) {
                VolumeAgent agent = starter.get();
                Files.writeString(STARTED_FILE, "");
                agent.awaitEndOfSuccessor();
            }
        } catch (IOException | ReplicationException e) {
            throw new ClientException("the volume agent cannot start", e);
        }
    }

    /** Starts the clients, and returns the function that starts an agent on them. */
    private Supplier<VolumeAgent> prepare(ComponentLifecycle lifecycle) throws IOException {
        NodeFiles files = NodeFiles.ofHost(kubeletDirectory);
        var watchdog = new Watchdog(files, Path.of(GateContainer.COMMAND.getFirst()));
        watchdog.ensureRunning();
        MemberConnection connection = connect(lifecycle);
        KubernetesVolumeApi api =
                lifecycle.add("api", new KubernetesVolumeApi(connection, Optional.of(node)));
        var pods = new LocalPods(api, files);
        var mounts = new NodeClaimMounts(api, files, pods);
        var objects = new KubernetesSnapshotApi(api);
        var holder = new HolderPod(node, image);
        var snapshots = new CsiSnapshots(objects, mounts, holder);
        var trialClaims =
                new TrialClaims(
                        objects,
                        new NodeClaimMounts(api, files, LocalPods.ofTrials(api, files)),
                        holder);
        var ports =
                new AgentPorts(
                        api,
                        mounts,
                        new AgentNode(
                                node,
                                nodeAddress,
                                new NodePodFence(api, pods, watchdog, node, image),
                                Optional.of(snapshots),
                                Optional.of(trialClaims)),
                        new NodeNetwork(transferPort, witnessPort),
                        new AgentClock(System::nanoTime, InstantSource.system()),
                        PauseBarrier.NEVER_PAUSED);
        PeerTls tls =
                PeerTls.fromPem(readTls("ca.crt"), readTls("tls.crt"), readTls("tls.key"))
                        .refusing(Revocations.mountedAt(PEERS_DIRECTORY));
        lifecycle.add(
                "tls",
                new ReloadLoop(
                        TLS_DIRECTORY.toString(),
                        () ->
                                tls.reload(
                                        readTls("ca.crt"),
                                        readTls("tls.crt"),
                                        readTls("tls.key"))));
        VolumeAgentOptions options = VolumeAgentOptions.defaults(tls);
        KubernetesDrillApi drills =
                lifecycle.add("drills", new KubernetesDrillApi(connection, api));
        return () -> {
            VolumeAgent agent =
                    lifecycle.add(
                            "agent",
                            VolumeAgent.start(member.name(), ports, DATA_DIRECTORY, options));
            agent.serveDrills(drills, ports, options);
            agent.repeat(
                    "orphaned-gates",
                    new OrphanedGates(api, System::nanoTime)::poll,
                    ports,
                    options);
            agent.repeat(
                    "killed-sandboxes", new KilledSandboxes(watchdog, files)::poll, ports, options);
            return agent;
        };
    }

    private MemberConnection connect(ComponentLifecycle lifecycle) {
        MemberClientFactory clients =
                lifecycle.add("clients", new MemberClientFactory(REQUEST_TIMEOUT));
        return new MemberConnection(
                member.name(),
                clients.open(new KubernetesClientSettings(Config.autoConfigure(null))),
                REQUEST_TIMEOUT);
    }

    private static String readTls(String file) throws IOException {
        return Files.readString(TLS_DIRECTORY.resolve(file));
    }
}
