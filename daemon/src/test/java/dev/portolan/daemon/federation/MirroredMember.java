package dev.portolan.daemon.federation;

import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.schema.MemberCrds;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.LocalKubeApiserver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.agent.AgentClock;
import dev.portolan.replication.agent.AgentNode;
import dev.portolan.replication.agent.AgentPorts;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.PauseBarrier;
import dev.portolan.replication.agent.PodFence;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.csiaddons.StorageKind;
import dev.portolan.replication.kubernetes.KubernetesVolumeApi;
import dev.portolan.replication.kubernetes.NodeNetwork;
import dev.portolan.replication.mover.PeerAuthority;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * A member with a real kube-apiserver, and a real volume agent that has only the rights of {@code
 * volumes.yaml}. {@link FakeMirroredStorage} plays its controllers and its one pod.
 */
final class MirroredMember implements AutoCloseable {
    static final Namespace SHOP = Namespace.of("shop");
    static final String CLAIM = "data-db-0";
    static final String DRIVER = "mirror.example.org";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final String name;
    final String cidr;

    /** Whether the workload's pod exists. Like a real one, it is recreated after a drain. */
    volatile boolean hasPod;

    volatile boolean hasCsiAddons;

    private final Path directory;
    private final LocalKubeApiserver kubernetes;
    private final VolumeAgentOptions options;
    private final MemberClientFactory clients = new MemberClientFactory(Duration.ofSeconds(5));

    private ControlClient admin;
    private MemberConnection connection;
    private KubernetesVolumeApi api;
    private volatile VolumeAgent agent;

    /** Starts the API server, without waiting for it. */
    MirroredMember(String name, String cidr, Path home, PeerAuthority authority) throws Exception {
        this.name = name;
        this.cidr = cidr;
        directory = Files.createDirectories(home.resolve(name));
        options =
                VolumeAgentOptions.demo(
                        authority.issue(new ClusterName(name), Instant.now()).tls());
        kubernetes =
                LocalKubeApiserver.start(
                        directory,
                        "--authorization-mode=RBAC",
                        "--disable-admission-plugins=TaintNodesByCondition");
    }

    /** Installs what {@code join --volumes} would, and starts the agent. */
    void join() throws IOException {
        UserKubeconfig config = UserKubeconfig.parse(name, kubeconfig());
        admin = new ControlClient(config);
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> apply(clusterManifests()));
        MemberCrds.volumeDefinitions().forEach(new KubectlApply(admin)::apply);
        KubectlApply.read(name, resource("/dev/portolan/cli/join/volumes.yaml")).stream()
                .filter(object -> !object.kind().equals("DaemonSet"))
                .forEach(new KubectlApply(admin)::apply);
        String token =
                send(
                                "POST",
                                "/api/v1/namespaces/portolan-system/serviceaccounts/portolan-volumes/token",
                                "{}")
                        .text("status", "token");
        var asAgent =
                new Kubeconfig(
                        name,
                        config.server().toString(),
                        config.authority().orElseThrow(),
                        new Kubeconfig.Token(token));
        connection =
                new MemberConnection(
                        new ClusterName(name),
                        clients.open(UserKubeconfig.parse(name, asAgent.toYaml()).clientSettings()),
                        Duration.ofSeconds(5));
        await().atMost(TIMEOUT)
                .until(() ->
                        connection
                                .api()
                                .get("apis/internal.portolan.dev/v1alpha1/volumegroups")
                                .isSuccess());
        api = new KubernetesVolumeApi(connection, Optional.empty());
        startAgent();
    }

    void installCsiAddons() throws IOException {
        apply(resource("/csi-addons/crds.yaml"));
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> apply(classManifests()));
        hasCsiAddons = true;
    }

    private String clusterManifests() {
        return """
        {apiVersion: v1, kind: Namespace, metadata: {name: portolan-system}}
        ---
        apiVersion: v1
        kind: Node
        metadata: {name: one}
        status:
          allocatable: {cpu: "8", memory: 32Gi, pods: "110"}
          conditions: [{type: Ready, status: "True"}]
        ---
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: mirrored}
        provisioner: %s
        parameters:
          csi.storage.k8s.io/node-stage-secret-name: key-of-%s
          csi.storage.k8s.io/node-stage-secret-namespace: storage
        """
                .formatted(DRIVER, name);
    }

    private String classManifests() {
        return """
        apiVersion: csiaddons.openshift.io/v1alpha1
        kind: CSIAddonsNode
        metadata: {name: one}
        status:
          networkFenceClientStatus:
            - {networkFenceClassName: blocklist, ClientDetails: [{id: one, cidrs: [%2$s]}]}
        ---
        apiVersion: csiaddons.openshift.io/v1alpha1
        kind: NetworkFenceClass
        metadata: {name: blocklist}
        spec: {provisioner: %1$s}
        ---
        apiVersion: replication.storage.openshift.io/v1alpha1
        kind: VolumeReplicationClass
        metadata: {name: every-second}
        spec: {provisioner: %1$s}
        """
                .formatted(DRIVER, cidr);
    }

    void startAgent() {
        var ports =
                new AgentPorts(
                        api,
                        (_, _) -> Optional.empty(),
                        new AgentNode(
                                "one", "127.0.0.1", podFence(), Optional.empty(), Optional.empty()),
                        new NodeNetwork(0, 0),
                        new AgentClock(System::nanoTime, InstantSource.system()),
                        PauseBarrier.NEVER_PAUSED);
        agent =
                VolumeAgent.start(
                        new ClusterName(name), ports, directory.resolve("agent"), options);
    }

    /** The pod asks the gate before each write, so the fence only has to report it. */
    private PodFence podFence() {
        return (PodFence)
                Proxy.newProxyInstance(
                        GroupClaims.class.getClassLoader(),
                        new Class<?>[] {PodFence.class},
                        (_, method, arguments) ->
                                method.getName().equals("inspect")
                                        ? new PodFence.Pods(
                                                hasPod,
                                                /* idle= */ true,
                                                /* waiting= */ false,
                                                /* running= */ false,
                                                "")
                                        : method.invoke(PodFence.COOPERATIVE, arguments));
    }

    /** Updates {@link #hasPod} from the StatefulSet, and reports the pod as ready. */
    void runWorkload() {
        String path = "/apis/apps/v1/namespaces/shop/statefulsets/db";
        Optional<Document> found = find(path);
        hasPod = found.filter(workload -> workload.at("spec", "replicas").asInt() > 0).isPresent();
        found.map(workload -> workload.at("metadata", "generation"))
                .filter(generation ->
                        !generation.equals(found.get().at("status", "observedGeneration")))
                .ifPresent(generation -> {
                    String status =
                            """
                            {"status": {"observedGeneration": %1$s, "replicas": %2$d, "updatedReplicas": %2$d,
                                        "readyReplicas": %2$d, "availableReplicas": %2$d}}
                            """
                                    .formatted(generation, hasPod ? 1 : 0);
                    // The workload may be gone by now.
                    var _ =
                            admin.send(
                                    "PATCH",
                                    path + "/status",
                                    "application/merge-patch+json",
                                    status);
                });
    }

    /** Stops the agent. Its gate stays open until the lease ends. */
    void stopAgent() {
        agent.close();
    }

    /** Returns true if the claim is protected, and the gate permits a write to it. */
    boolean isWritable() {
        return agent.gate().tryWrite(SHOP, CLAIM, _ -> {}) instanceof WriteGate.Permitted(var epoch)
                && epoch.value() > 0;
    }

    String kubeconfig() throws IOException {
        return Files.readString(kubernetes.kubeconfig());
    }

    void apply(String yaml) {
        KubectlApply.read(name, yaml).forEach(new KubectlApply(admin)::apply);
    }

    Optional<Document> find(String path) {
        return admin.find(path);
    }

    Optional<Document> find(StorageKind kind, Namespace namespace, String object) {
        return find(path(kind, namespace, object));
    }

    static String path(StorageKind kind, Namespace namespace, String object) {
        return ControlClient.path(kind.type(), kind.version(), namespace, object);
    }

    Document send(String method, String path, String json) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return ControlClient.require(admin.send(method, path, type, json), path).body();
    }

    private static String resource(String path) throws IOException {
        try (InputStream stream = MirroredMember.class.getResourceAsStream(path)) {
            return new String(stream.readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() throws InterruptedException {
        try (kubernetes;
                clients;
                var _ = admin;
                var _ = connection;
                var _ = api) {
            Optional.ofNullable(agent).ifPresent(VolumeAgent::close);
        }
    }
}
