package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.schema.MemberCrds;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.FakeCsiDriver;
import dev.portolan.model.fixture.LocalKubeApiserver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.replication.agent.AgentClock;
import dev.portolan.replication.agent.AgentNode;
import dev.portolan.replication.agent.AgentPorts;
import dev.portolan.replication.agent.PauseBarrier;
import dev.portolan.replication.agent.PodFence;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.csi.CsiSnapshots;
import dev.portolan.replication.kubernetes.KubernetesSnapshotApi;
import dev.portolan.replication.kubernetes.KubernetesVolumeApi;
import dev.portolan.replication.kubernetes.NodeNetwork;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.replication.node.HolderPod;

import io.fabric8.kubernetes.client.Config;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A member for tests of CSI snapshots: a real API server, volume binder and garbage collector, and
 * the volume agent with its own RBAC rules. This class plays the kubelet and the control cluster's
 * vote, and a {@link FakeCsiDriver} the storage.
 */
final class CsiMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CsiMember.class);
    private static final ClusterName NAME = new ClusterName("fra");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Path AGENT_MANIFESTS =
            Path.of("../cli/src/main/resources/dev/portolan/cli/join/volumes.yaml")
                    .toAbsolutePath();

    final FakeCsiDriver driver;

    /** The namespaces whose application has no pod. */
    final Set<Namespace> stopped = ConcurrentHashMap.newKeySet();

    final Path agentDirectory;

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Path home;
    private IsolatedKubectl kubectl;
    private MemberApi admin;
    private KubernetesVolumeApi agentApi;

    CsiMember(Path home) {
        this.home = home;
        agentDirectory = home.resolve("agent");
        driver = new FakeCsiDriver(this::send, home);
    }

    void start() throws Exception {
        var server =
                lifecycle.add(
                        "server",
                        LocalKubeApiserver.start(
                                home, "--authorization-mode=RBAC", "--allow-privileged"));
        kubectl = new IsolatedKubectl(ExternalPrograms.kubectl(), server.kubeconfig(), home);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> kubectl.run("get", "--raw", "/readyz").exitCode() == 0);
        apply(
                "---\n{apiVersion: v1, kind: Namespace, metadata: {name: portolan-system}}\n---\n"
                        + Files.readString(AGENT_MANIFESTS)
                                .replace(
                                        "- name: agent\n",
                                        "- name: agent\n          image: unused\n")
                        + "---\n"
                        + MemberCrds.volumeDefinitions().getFirst().toJson()
                        + "\n"
                        + FakeCsiDriver.CRDS);
        kubectl("wait", "--for=condition=Established", "crd", "--all");
        server.startControllers(
                "garbagecollector,persistentvolume-binder,pvc-protection,pv-protection");

        var clients = lifecycle.add("clients", new MemberClientFactory(TIMEOUT));
        String kubeconfig = Files.readString(server.kubeconfig());
        admin = connect(clients, kubeconfig).api();
        String token = kubectl("create", "token", "portolan-volumes", "-n", "portolan-system");
        MemberConnection agent =
                connect(clients, kubeconfig.replace(LocalKubeApiserver.TOKEN, token));
        agentApi = lifecycle.add("api", new KubernetesVolumeApi(agent, Optional.empty()));
        var _ =
                lifecycle
                        .add("controllers", Executors.newSingleThreadScheduledExecutor())
                        .scheduleWithFixedDelay(this::reconcile, 0, 100, TimeUnit.MILLISECONDS);
    }

    private MemberConnection connect(MemberClientFactory clients, String kubeconfig) {
        var settings = new KubernetesClientSettings(Config.fromKubeconfig(kubeconfig));
        return lifecycle.add(
                "connection", new MemberConnection(NAME, clients.open(settings), TIMEOUT));
    }

    CsiSnapshots snapshots() {
        return new CsiSnapshots(
                new KubernetesSnapshotApi(agentApi),
                this::mounted,
                new HolderPod("node-1", "image"));
    }

    VolumeAgent startAgent() {
        return VolumeAgent.start(
                NAME,
                new AgentPorts(
                        agentApi,
                        this::mounted,
                        new AgentNode(
                                "node-1",
                                "",
                                PodFence.COOPERATIVE,
                                Optional.of(snapshots()),
                                Optional.empty()),
                        new NodeNetwork(0, 0),
                        new AgentClock(System::nanoTime, InstantSource.system()),
                        PauseBarrier.NEVER_PAUSED),
                agentDirectory,
                VolumeAgentOptions.demo(
                        PeerAuthority.create(Instant.now()).issue(NAME, Instant.now()).tls()));
    }

    /** Returns a bound claim's directory. A clone needs a pod, and the application's have one. */
    Optional<Path> mounted(Namespace namespace, String name) {
        String prefix = "/api/v1/namespaces/" + namespace;
        Document claim = get(prefix + "/persistentvolumeclaims/" + name);
        boolean hasPod =
                !claim.has("spec", "dataSource")
                        || get(prefix + "/pods")
                                .at("items")
                                .findValuesAsText("claimName")
                                .contains(name);
        return Optional.of(claim.text("spec", "volumeName"))
                .filter(_ ->
                        hasPod
                                && !stopped.contains(namespace)
                                && claim.text("status", "phase").equals("Bound"))
                .map(volume -> get("/api/v1/persistentvolumes/" + volume))
                .map(volume -> driver.onDisk(volume.text("spec", "hostPath", "path")));
    }

    private void reconcile() {
        try {
            for (Document group : list("/apis/internal.portolan.dev/v1alpha1/volumegroups")) {
                String request = group.text("status", "lease", "request");
                if (!request.isEmpty() && !request.equals(group.text("spec", "renewed"))) {
                    patchGroup(group.namespace().name(), "{\"renewed\": " + request + "}");
                }
            }
            for (Document pod : list("/api/v1/pods")) {
                if (pod.has("metadata", "deletionTimestamp")) {
                    send(
                            "DELETE",
                            "/api/v1/namespaces/" + pod.namespace() + "/pods/" + pod.name(),
                            Document.parse("{\"gracePeriodSeconds\": 0}"));
                }
            }
            driver.reconcile();
        } catch (MemberException e) {
            LOG.info("event=fake-controller-retrying reason=\"{}\"", e.getMessage());
        }
    }

    static String groupPath(String namespace) {
        return "/apis/internal.portolan.dev/v1alpha1/namespaces/"
                + namespace
                + "/volumegroups/db-default";
    }

    void patchGroup(String namespace, String spec) {
        send("PATCH", groupPath(namespace), Document.parse("{\"spec\": " + spec + "}"));
    }

    Document get(String path) {
        return send("GET", path, Document.empty());
    }

    List<Document> list(String path) {
        return get(path).items("items").stream()
                .map((JsonNode item) -> Document.copyOf((ObjectNode) item))
                .toList();
    }

    Document send(String method, String path, Document body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return admin.requireSuccess(
                method + " " + path,
                method.equals("GET")
                        ? admin.get(path.substring(1))
                        : admin.send(method, path.substring(1), type, body));
    }

    void apply(String manifests) throws Exception {
        kubectl(
                "apply",
                "-f",
                Files.writeString(Files.createTempFile(home, "", ".yaml"), manifests).toString());
    }

    String kubectl(String... arguments) throws Exception {
        IsolatedKubectl.Result result = kubectl.run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out().strip();
    }

    @Override
    public void close() {
        lifecycle.close();
    }
}
