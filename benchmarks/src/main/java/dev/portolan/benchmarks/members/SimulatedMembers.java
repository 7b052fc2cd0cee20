package dev.portolan.benchmarks.members;

import dev.portolan.api.security.Kubeconfig;
import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.members.agent.AgentTiming;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.net.Pem;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.network.CloudRegion;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import javax.net.ssl.SSLSocket;

/**
 * A large set of simulated member clusters, reached over TLS. Each sends heartbeats by renewing a
 * Lease at the default interval, as Portolan's agent pod does in a real member. Latency probes are
 * off, because probing all pairs would saturate the machine.
 */
final class SimulatedMembers implements AutoCloseable {
    static final String MEMBER_CLUSTERS = "/apis/portolan.dev/v1alpha1/memberclusters";

    /**
     * The number of members that are started concurrently, as one simulated fleet. In larger groups
     * they would exceed their startup timeout.
     */
    private static final int FLEET_SIZE = 5;

    private static final int FIRST_NETWORK = 41;
    private static final CloudRegion LOCATION = CloudRegion.parse("aws/eu-central-1");

    private final Vertx vertx = Vertx.vertx();
    private final List<SimulatedFleet> fleets = new ArrayList<>();
    private final ScheduledExecutorService heartbeats =
            Executors.newSingleThreadScheduledExecutor();

    SimulatedMembers(int count, Path directory) throws InterruptedException {
        var groups =
                IntStream.range(0, count)
                        .mapToObj(SimulatedMembers::plan)
                        .gather(Gatherers.windowFixed(FLEET_SIZE))
                        .toList();
        for (List<SimulatedMemberSpec> plans : groups) {
            var plan =
                    new SimulatedFleetSpec(FIRST_NETWORK + fleets.size(), false, LOCATION, plans);
            fleets.add(
                    SimulatedFleet.start(
                            plan, directory, vertx, InstantSource.system(), new SecureRandom()));
        }
        all().forEach(SimulatedMembers::warmUp);
        long periodMillis = AgentTiming.DEFAULTS.heartbeatInterval().toMillis();
        var phases = new Random(1);
        for (SimulatedCluster member : all()) {
            // A heartbeat that fails shows as a member that is not healthy.
            var _ =
                    heartbeats.scheduleAtFixedRate(
                            () -> renewLease(member),
                            phases.nextLong(periodMillis),
                            periodMillis,
                            TimeUnit.MILLISECONDS);
        }
    }

    List<SimulatedCluster> all() {
        return fleets.stream().flatMap(fleet -> fleet.members().stream()).toList();
    }

    /** Registers all members, and returns once they are healthy. */
    void join(BenchmarkDaemon daemon) {
        join(daemon, all());
    }

    /** Registers some members, and returns once they are healthy. */
    void join(BenchmarkDaemon daemon, List<SimulatedCluster> members) {
        members.forEach(
                member -> storeCredentials(daemon, member.name().value(), member.kubeconfig()));
        for (SimulatedCluster member : members) {
            daemon.create(
                    MEMBER_CLUSTERS,
                    """
                    {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster", "metadata": {"name": "%1$s"},
                     "spec": {"credentialsRef": {"namespace": "portolan-system", "name": "%1$s"}, "gateway": %2$s}}
                    """
                            .formatted(member.name(), Json.tree(member.gateway())));
        }
        BenchmarkPoller.untilTrue(
                Duration.ofMinutes(5),
                Duration.ofSeconds(2),
                "all members to become healthy",
                () -> areHealthy(daemon));
    }

    static void storeCredentials(BenchmarkDaemon daemon, String member, Kubeconfig kubeconfig) {
        daemon.create(
                "/api/v1/namespaces/portolan-system/secrets",
                """
                {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "%s"}, "stringData": %s}
                """
                        .formatted(member, Json.tree(Map.of("kubeconfig", kubeconfig.toYaml()))));
    }

    /**
     * Returns true if every registered member is Ready, with an inventory and a fresh heartbeat.
     */
    boolean areHealthy(BenchmarkDaemon daemon) {
        daemon.process().requireAlive();
        return daemon.api().list(MEMBER_CLUSTERS).stream()
                .map(MemberCluster::read)
                .allMatch(member ->
                        member.isReady()
                                && member.isAgentReady()
                                && !member.status().nodeShapes().isEmpty());
    }

    /**
     * Performs one handshake, because a server builds its TLS context on first use. If hundreds did
     * that at once, the daemon's probes would time out.
     */
    private static void warmUp(SimulatedCluster member) {
        URI api = URI.create(member.apiUrl());
        var sockets =
                Pem.sslContextTrusting("the authority", member.caCertificate()).getSocketFactory();
        try (var socket = (SSLSocket) sockets.createSocket(api.getHost(), api.getPort())) {
            socket.setSoTimeout((int) Duration.ofMinutes(1).toMillis());
            socket.startHandshake();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + member.name(), e);
        }
    }

    private static SimulatedMemberSpec plan(int number) {
        return new SimulatedMemberSpec(
                new ClusterName("member-" + number),
                1 + number % FLEET_SIZE,
                LOCATION,
                List.of("eu-central-1a"),
                List.of(SimulatedMemberSpec.NodeGroup.of("m6i.4xlarge", 10, 16, 64)),
                List.of(
                        new SimulatedMemberSpec.StorageClassSpec(
                                "gp3",
                                "ebs.csi.aws.com",
                                /* isDefault= */ true,
                                /* retain= */ false,
                                Bytes.ofGibi(2048))));
    }

    private static void renewLease(SimulatedCluster member) {
        SingleMemberFixture.upsert(
                member.store(),
                ResourceType.LEASES,
                Document.parse(
                        """
                        {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
                         "metadata": {"namespace": "portolan-system", "name": "portolan-agent", "uid": "lease"},
                         "spec": {"renewTime": "%s"}}
                        """
                                .formatted(Instant.now().truncatedTo(ChronoUnit.MICROS))));
    }

    @Override
    public void close() {
        heartbeats.close();
        fleets.forEach(SimulatedFleet::close);
        vertx.close().await();
    }
}
