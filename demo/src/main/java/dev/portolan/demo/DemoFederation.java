package dev.portolan.demo;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.cli.client.ConsoleRelay;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.PortolanConfig;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.network.SimulatedNetwork;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The running demo: control nodes, simulated member clusters that model real regions, their agents,
 * and a sample shop applied through the Kubernetes API. Everything runs in this process. {@link
 * #close} stops it and deletes its files.
 */
public final class DemoFederation implements AutoCloseable {
    static final ConditionPoller POLLER = new ConditionPoller(Duration.ofMillis(100));

    private static final int SECRET_BYTES = 32;
    private static final Duration SHOP_READY_TIMEOUT = Duration.ofSeconds(45);
    private static final double LATENCY_TOLERANCE = 1.15;
    private static final double LATENCY_SLACK_MILLIS = 10;
    private static final Duration MEMBERS_READY_TIMEOUT = Duration.ofSeconds(20);

    private final DemoOptions options;
    private final SimulatedFleetSpec plan;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final DemoNarrator narrator;
    private final ComponentLifecycle lifecycle;
    private final DemoFiles files;
    private final Vertx vertx;
    private final SimulatedFleet fleet;
    private final NodeLauncher.Endpoints firstNode;
    private final ControlClient client;
    private final GrpcCaller grpc;
    private final DemoFederationClient federation;

    /**
     * Starts the federation, applies the manifests, and waits for the shop to become ready.
     *
     * @param plan the member clusters; if they use fixed ports, the first control node uses its
     *     default ports too
     * @param files the working directory, which is deleted when the demo closes
     * @throws IOException if an address cannot be bound or a manifest cannot be read
     */
    static DemoFederation start(
            DemoOptions options,
            NodeLauncher nodes,
            SimulatedFleetSpec plan,
            DemoFiles files,
            DemoNarrator narrator,
            InstantSource clock,
            RandomGenerator random)
            throws IOException, InterruptedException {
        ComponentLifecycle lifecycle = new ComponentLifecycle();
        Thread hook = new Thread(lifecycle::close, "demo-end");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            DemoFederation demo =
                    new DemoFederation(
                            options, nodes, plan, files, narrator, clock, random, lifecycle);
            demo.applyManifests();
            demo.awaitShop();
            return demo;
        } catch (IOException | InterruptedException | RuntimeException e) {
            lifecycle.close();
            throw e;
        }
    }

    private DemoFederation(
            DemoOptions options,
            NodeLauncher nodes,
            SimulatedFleetSpec plan,
            DemoFiles files,
            DemoNarrator narrator,
            InstantSource clock,
            RandomGenerator random,
            ComponentLifecycle lifecycle)
            throws IOException, InterruptedException {
        this.options = options;
        this.plan = plan;
        this.narrator = narrator;
        this.clock = clock;
        this.random = random;
        this.lifecycle = lifecycle;
        this.files = lifecycle.add("files", files);
        DemoEngine engine = DemoEngine.start(options.engine(), files, narrator, lifecycle);
        this.vertx = lifecycle.addVertx();
        narrator.printStep("starting " + plan.members().size() + " member clusters");
        this.fleet =
                lifecycle.add(
                        "fleet", SimulatedFleet.start(plan, files.members(), vertx, clock, random));
        fleet.members()
                .forEach(member ->
                        narrator.printDetail(
                                "%-15s %-24s %s"
                                        .formatted(
                                                member.name(),
                                                member.cloudRegion(),
                                                member.apiUrl())));
        narrator.printStep(
                "starting "
                        + (options.nodes() == 1
                                ? "a control node"
                                : options.nodes() + " control nodes")
                        + " on the "
                        + options.engine()
                        + " engine");
        String token = HexFormat.of().formatHex(randomSecret());
        var settings =
                new DemoNodes(
                        engine,
                        files,
                        List.of(plan.controlAddress()),
                        memberNearestToControl(fleet),
                        plan.fixedPorts());
        this.firstNode =
                lifecycle
                        .add("nodes", nodes)
                        .start(
                                settings.configs(
                                        options.nodes(), PortolanConfig.Telemetry.DEFAULTS),
                                vertx,
                                token);
        Kubeconfig kubeconfig =
                new Kubeconfig(
                        "portolan",
                        firstNode.apiUrl(),
                        firstNode.authorityPem(),
                        new Kubeconfig.Token(token));
        kubeconfig.write(files.kubeconfig());
        var access = UserKubeconfig.parse("kubeconfig", kubeconfig.toYaml());
        this.client = lifecycle.add("client", new ControlClient(access));
        this.grpc = lifecycle.add("placing", new GrpcCaller(access, firstNode.grpcPort()));
        this.federation = new DemoFederationClient(client);
        startAgents();
    }

    private void startAgents() {
        narrator.printStep("starting the agents in the member clusters");
        PeerAuthority authority = PeerAuthority.create(clock.instant());
        fleet.members()
                .forEach(member -> {
                    member.install(new MemberAgentProgram(clock));
                    member.install(
                            new VolumeAgentProgram(
                                    files.agents().resolve(member.name().value()),
                                    VolumeAgentOptions.demo(
                                            authority.issue(member.name(), clock.instant()).tls()),
                                    clock));
                });
    }

    /**
     * Applies the numbered manifests in order. The file {@code 10-*} registers the members; later
     * files wait for the members' latency measurements, on which placement depends.
     */
    private void applyManifests() throws IOException, InterruptedException {
        KubectlApply kubectl = new KubectlApply(client);
        narrator.printStep("applying the manifests in " + options.manifests());
        fleet.members().forEach(member -> apply(kubectl, MemberSecrets.of(member)));
        try (var listing = Files.list(options.manifests())) {
            for (Path file : listing.filter(DemoFederation::isNumberedManifest).sorted().toList()) {
                List<Document> objects = KubectlApply.read(file.toString(), Files.readString(file));
                objects.forEach(object -> apply(kubectl, withActualAddresses(object)));
                narrator.printDetail(
                        "%-18s %d objects".formatted(file.getFileName(), objects.size()));
                if (file.getFileName().toString().startsWith("10-")) {
                    awaitMembers();
                }
            }
        }
    }

    private void apply(KubectlApply kubectl, Document object) {
        kubectl.apply(object).forEach(warning -> narrator.printDetail("Warning: " + warning));
    }

    /**
     * Rewrites a MemberCluster manifest with the simulated cluster's actual addresses, unless the
     * demo uses fixed ports.
     */
    private Document withActualAddresses(Document object) {
        if (plan.fixedPorts() || !object.kind().equals("MemberCluster")) {
            return object;
        }
        SimulatedCluster member = fleet.member(new ClusterName(object.name()));
        return object.edit(root -> {
            var spec = root.withObject("/spec");
            spec.put("endpoint", member.apiUrl());
            spec.withObject("/gateway")
                    .put("address", member.gateway().address())
                    .put("port", member.gateway().port());
            spec.putArray("networks").add(member.addressRange());
        });
    }

    private void awaitMembers() throws InterruptedException {
        int count = plan.members().size();
        boolean ready =
                POLLER.until(
                        MEMBERS_READY_TIMEOUT,
                        () ->
                                federation.members().stream()
                                                .filter(member ->
                                                        member.isReady()
                                                                && hasSettledLatencies(member))
                                                .count()
                                        == count);
        narrator.printStep(
                ready
                        ? "all members are ready and have measured the latency to each other"
                        : "continuing before latency measurements have settled; members not ready: "
                                + federation.members().stream()
                                        .filter(member -> !member.isReady())
                                        .map(member -> member.name().value())
                                        .toList());
    }

    /**
     * Returns true if the member's measured round-trip times are close to the simulated ones. CPU
     * load at startup inflates the first probes, and workloads placed by those values would move
     * once they settle.
     */
    private boolean hasSettledLatencies(MemberCluster member) {
        List<LatencySample> samples = member.status().latency();
        return samples.size() == plan.members().size() - 1
                && samples.stream()
                        .allMatch(sample ->
                                sample.sustainedMillis()
                                        < fleet.network()
                                                                .roundTripMillis(
                                                                        member.name(), sample.to())
                                                        * LATENCY_TOLERANCE
                                                + LATENCY_SLACK_MILLIS);
    }

    private void awaitShop() throws InterruptedException {
        narrator.printStep("waiting for the sample shop to become ready");
        Optional<ReplicaReadiness> ready =
                POLLER.await(
                        SHOP_READY_TIMEOUT,
                        () ->
                                Optional.of(federation.readiness())
                                        .filter(shop -> shop.isComplete() && shop.surplus() == 0));
        ReplicaReadiness readiness = ready.orElseGet(federation::readiness);
        narrator.printStep(
                (ready.isPresent()
                                ? "the shop is running: "
                                : "continuing before the shop is fully ready: ")
                        + readiness.describe());
    }

    /**
     * Runs the scripted outage, and returns true if every check passed.
     *
     * @param reactionTimeout the time within which DNS answers and fencing must reflect a change
     */
    boolean runStory(Duration reactionTimeout) throws InterruptedException {
        var world = new StoryWorld(fleet, dnsAddress());
        return new OutageStory(federation, world, narrator, clock, reactionTimeout).run();
    }

    DemoFederationClient federation() {
        return federation;
    }

    SimulatedFleet fleet() {
        return fleet;
    }

    DemoFiles files() {
        return files;
    }

    ControlClient client() {
        return client;
    }

    /** Returns a client of the first node's gRPC placement API. */
    GrpcCaller grpc() {
        return grpc;
    }

    /** Starts a relay to the first node's web console, which closes with the demo. */
    ConsoleRelay openConsole() throws InterruptedException {
        return lifecycle.add(
                "console relay",
                ConsoleRelay.start(
                        UserKubeconfig.find(files.kubeconfig().toString(), Map.of()),
                        firstNode.consolePort(),
                        0,
                        clock));
    }

    /** Returns the address of the first node's DNS server. */
    InetSocketAddress dnsAddress() {
        return firstNode.dns();
    }

    @Override
    public void close() {
        lifecycle.close();
    }

    private byte[] randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return bytes;
    }

    private static ClusterName memberNearestToControl(SimulatedFleet fleet) {
        return fleet.members().stream()
                .map(SimulatedCluster::name)
                .min(
                        Comparator.comparingDouble(member ->
                                fleet.network().roundTripMillis(SimulatedNetwork.CONTROL, member)))
                .orElseThrow(() ->
                        new IllegalArgumentException("the demo needs at least one member cluster"));
    }

    private static boolean isNumberedManifest(Path file) {
        return file.getFileName().toString().matches("\\d\\d-.*\\.yaml");
    }

    static ClientException noManifests(Path directory) {
        return new ClientException(
                "no manifests found in "
                        + directory
                        + ": run the demo from the project's root directory, or use --manifests"
                        + " DIR");
    }
}
