package dev.portolan.demo;

import static org.awaitility.Awaitility.await;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.PortolanConfig;
import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.daemon.node.InProcessNodes;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.vertx.core.Vertx;

import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An in-process federation for integration tests: control nodes, and simulated member clusters with
 * their agents. It is built like {@link DemoFederation}, but on ephemeral ports and without the
 * sample shop. The caller must close it.
 */
public final class TestFederation implements AutoCloseable {
    /** The administrator's bearer token. */
    public static final String TOKEN = "token-of-the-test";

    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final Namespace SYSTEM = Namespace.SYSTEM;

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final InstantSource clock = InstantSource.system();
    private final SecureRandom random = new SecureRandom();
    private final DemoFiles files;
    private final SimulatedFleet fleet;
    private final List<PortolanNode> nodes;
    private final List<ControlClient> clients = new ArrayList<>();

    /**
     * Starts the federation, and waits until every member is Ready and has measured the latency to
     * all others.
     */
    public static TestFederation start(SimulatedFleetSpec plan, int controlNodes) throws Exception {
        return start(plan, controlNodes, PortolanConfig.Telemetry.DEFAULTS);
    }

    /** Starts a federation whose control nodes have these telemetry settings. */
    public static TestFederation start(
            SimulatedFleetSpec plan, int controlNodes, PortolanConfig.Telemetry telemetry)
            throws Exception {
        return start(plan, controlNodes, telemetry, PortolanNode.LoopTiming.DEMO);
    }

    /** Starts a federation whose control nodes also have this timing. */
    public static TestFederation start(
            SimulatedFleetSpec plan,
            int controlNodes,
            PortolanConfig.Telemetry telemetry,
            PortolanNode.LoopTiming timing)
            throws Exception {
        TestFederation federation = new TestFederation(plan, controlNodes, telemetry, timing);
        try {
            federation.joinMembers();
            return federation;
        } catch (RuntimeException e) {
            federation.close();
            throw e;
        }
    }

    private TestFederation(
            SimulatedFleetSpec plan,
            int controlNodes,
            PortolanConfig.Telemetry telemetry,
            PortolanNode.LoopTiming timing)
            throws Exception {
        try {
            files = lifecycle.add("files", DemoFiles.create());
            Vertx vertx = lifecycle.addVertx();
            fleet =
                    lifecycle.add(
                            "fleet",
                            SimulatedFleet.start(plan, files.members(), vertx, clock, random));

            List<String> serverNames = List.of(plan.controlAddress());
            ClusterName nearestMember =
                    plan.members().isEmpty()
                            ? new ClusterName("none")
                            : plan.members().getFirst().name();
            var settings =
                    new DemoNodes(
                            new DemoEngine(Engine.EMBEDDED, Optional.empty()),
                            files,
                            serverNames,
                            nearestMember,
                            false);
            InProcessNodes started = lifecycle.add("nodes", new InProcessNodes(timing));
            started.start(settings.configs(controlNodes, telemetry), vertx, TOKEN);
            nodes = started.all();
            for (PortolanNode node : nodes) {
                clients.add(lifecycle.add("client", client(node, TOKEN)));
            }
            kubeconfig(nodes.getFirst(), TOKEN).write(files.kubeconfig());
            installAgents();
        } catch (Exception e) {
            lifecycle.close();
            throw e;
        }
    }

    private void installAgents() {
        PeerAuthority authority = PeerAuthority.create(clock.instant());
        for (SimulatedCluster member : fleet.members()) {
            Path dataDirectory = files.agents().resolve(member.name().value());
            member.install(new MemberAgentProgram(clock));
            var agentOptions =
                    VolumeAgentOptions.demo(authority.issue(member.name(), Instant.now()).tls());
            member.install(new VolumeAgentProgram(dataDirectory, agentOptions, clock));
        }
    }

    private void joinMembers() {
        for (SimulatedCluster member : fleet.members()) {
            apply(Namespace.NONE, registration(member));
        }
        int peerCount = fleet.members().size() - 1;
        await().atMost(JOIN_TIMEOUT)
                .until(() ->
                        members().stream()
                                        .filter(MemberCluster::isReady)
                                        .filter(joined ->
                                                joined.status().latency().size() == peerCount)
                                        .count()
                                == peerCount + 1);
    }

    /** Returns the objects that register a member: its credentials and its MemberCluster. */
    public static List<Document> registration(SimulatedCluster member) {
        return List.of(MemberSecrets.of(member), memberManifest(member));
    }

    /**
     * Returns the MemberCluster manifest. It maps the storage class {@code fast} to the provider's
     * best class.
     */
    private static Document memberManifest(SimulatedCluster member) {
        var root = Json.mapper().createObjectNode();
        root.put("apiVersion", "portolan.dev/v1alpha1").put("kind", MemberCluster.KIND);
        root.putObject("metadata").put("name", member.name().value());
        var spec = root.putObject("spec");
        spec.put("endpoint", member.apiUrl())
                .put("provider", member.cloudRegion().provider())
                .put("region", member.cloudRegion().region());
        spec.putObject("credentialsRef")
                .put("namespace", SYSTEM.name())
                .put("name", "member-" + member.name());
        spec.putObject("storageClasses").put("fast", fastStorageClass(member));
        spec.putObject("gateway")
                .put("address", member.gateway().address())
                .put("port", member.gateway().port());
        spec.putArray("networks").add(member.addressRange());
        return Document.wrap(root);
    }

    /** Returns the member's storage class that the federation's class {@code fast} maps to. */
    public static String fastStorageClass(SimulatedCluster member) {
        return member.spec().storageClasses().getLast().name();
    }

    public SimulatedFleet fleet() {
        return fleet;
    }

    public List<PortolanNode> nodes() {
        return nodes;
    }

    /** Returns a client of the first control node. */
    public ControlClient client() {
        return clients.getFirst();
    }

    /** Returns a client of the control node with this index. */
    public ControlClient client(int node) {
        return clients.get(node);
    }

    /** Returns the path of a kubeconfig for the first control node. */
    public Path kubeconfig() {
        return files.kubeconfig();
    }

    /**
     * Applies manifests through the first node, like {@code kubectl apply -n NAMESPACE}.
     *
     * @return the server's warnings
     */
    public List<String> apply(Namespace namespace, List<Document> manifests) {
        return apply(client(), namespace, manifests);
    }

    /** Applies YAML documents through the first node, and returns the server's warnings. */
    public List<String> apply(Namespace namespace, String yaml) {
        return apply(namespace, KubectlApply.read("the test", yaml));
    }

    public static List<String> apply(
            ControlClient client, Namespace namespace, List<Document> manifests) {
        KubectlApply kubectl = new KubectlApply(client);
        List<String> warnings = new ArrayList<>();
        for (Document manifest : manifests) {
            warnings.addAll(kubectl.apply(withNamespace(namespace, manifest)));
        }
        return warnings;
    }

    private static Document withNamespace(Namespace namespace, Document manifest) {
        boolean unchanged = namespace.isNone() || manifest.kind().matches("StorageClass|Cluster.*");
        return unchanged
                ? manifest
                : manifest.edit(
                        root -> root.withObject("/metadata").put("namespace", namespace.name()));
    }

    public List<MemberCluster> members() {
        return client()
                .list(portolanPath(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, ""))
                .stream()
                .map(MemberCluster::read)
                .toList();
    }

    public Optional<Placement> placement(Namespace namespace, String name) {
        return client().find(portolanPath(ResourceType.PLACEMENTS, namespace, name))
                .map(Placement::read);
    }

    /** Returns true if all desired replicas are placed and ready. */
    public static boolean isReady(Placement placement) {
        int assigned =
                placement.spec().clusters().stream().mapToInt(share -> share.replicas()).sum();
        int ready =
                placement.status().clusters().stream()
                        .mapToInt(Placement.ClusterStatus::ready)
                        .sum();
        return assigned > 0 && placement.status().unplaced() == 0 && ready == assigned;
    }

    /** Returns the messages of an object's Warning events with the given reason. */
    public List<String> warnings(Namespace namespace, String object, String reason) {
        return client().list(ControlClient.path(ResourceType.EVENTS, "v1", namespace, "")).stream()
                .filter(event -> event.text("involvedObject", "name").equals(object))
                .filter(event -> event.text("reason").equals(reason))
                .filter(event -> event.text("type").equals("Warning"))
                .map(event -> event.text("message"))
                .toList();
    }

    /** Returns the API path of an object in Portolan's API group. */
    public static String portolanPath(ResourceType type, Namespace namespace, String name) {
        return ControlClient.path(type, "v1alpha1", namespace, name);
    }

    /** Queries the first node's DNS server as a client outside all members. */
    public List<Record> resolve(String name, int type) {
        return resolve(nodes.getFirst(), "127.0.0.1", name, type);
    }

    /**
     * Queries a node's DNS server and returns the answer section.
     *
     * @param source the source IP address of the query
     * @param type a record type from {@link org.xbill.DNS.Type}
     */
    public static List<Record> resolve(PortolanNode node, String source, String name, int type) {
        InetSocketAddress server = node.dns().addresses().values().iterator().next();
        try {
            SimpleResolver resolver = new SimpleResolver(server);
            resolver.setTimeout(QUERY_TIMEOUT);
            resolver.setLocalAddress(InetAddress.getByName(source));
            Record question =
                    Record.newRecord(
                            Name.fromString(name, Name.root), type, org.xbill.DNS.DClass.IN);
            Message response = resolver.send(Message.newQuery(question));
            return response.getSection(Section.ANSWER);
        } catch (IOException e) {
            throw new AssertionError(name + " from " + source + ": no answer from " + server, e);
        }
    }

    @Override
    public void close() {
        lifecycle.close();
    }

    private static ControlClient client(PortolanNode node, String token) {
        return new ControlClient(
                UserKubeconfig.parse("kubeconfig", kubeconfig(node, token).toYaml()));
    }

    private static Kubeconfig kubeconfig(PortolanNode node, String token) {
        return new Kubeconfig(
                "portolan",
                node.api().url(),
                node.authority().certificatePem(),
                new Kubeconfig.Token(token));
    }

    /** Returns the directory {@code api.pki}, which all nodes share. */
    public Path pkiDirectory() {
        return files.pki();
    }
}
