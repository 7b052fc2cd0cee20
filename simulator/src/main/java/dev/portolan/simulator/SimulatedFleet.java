package dev.portolan.simulator;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.network.RoundTripTable;
import dev.portolan.simulator.network.SimulatedNetwork;

import io.vertx.core.Vertx;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * A group of simulated member clusters in one process, and the network between them. Thread-safe.
 */
public final class SimulatedFleet implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final SimulatedNetwork network;
    private final List<SimulatedCluster> members;

    private SimulatedFleet(SimulatedNetwork network, List<SimulatedCluster> members) {
        this.network = network;
        this.members = List.copyOf(members);
    }

    /**
     * Starts all members in parallel, and returns once their APIs are listening. Must not be called
     * on an event loop.
     *
     * @param directory the root of the volumes, with one subdirectory per member
     * @param vertx shared by all members; the caller closes it
     * @param random the source of tokens and UIDs; must be thread-safe
     */
    public static SimulatedFleet start(
            SimulatedFleetSpec spec,
            Path directory,
            Vertx vertx,
            InstantSource clock,
            RandomGenerator random)
            throws InterruptedException {
        var network = new SimulatedNetwork(RoundTripTable.ofCloudRegions(), spec.controlLocation());
        List<Future<SimulatedCluster>> starting = new ArrayList<>();
        List<SimulatedCluster> started = new ArrayList<>();
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (SimulatedMemberSpec member : spec.members()) {
                Path memberDirectory = directory.resolve(member.name().value());
                starting.add(
                        executor.submit(() ->
                                new SimulatedCluster(
                                        member,
                                        spec,
                                        memberDirectory,
                                        network,
                                        vertx,
                                        clock,
                                        random)));
            }
            for (Future<SimulatedCluster> future : starting) {
                started.add(future.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            }
        } catch (ExecutionException | TimeoutException e) {
            network.close();
            starting.stream()
                    .filter(future -> future.state() == Future.State.SUCCESS)
                    .forEach(future -> future.resultNow().close());
            throw new IllegalStateException(
                    "cannot start the simulated fleet: " + e.getMessage(), e);
        }
        return new SimulatedFleet(network, started);
    }

    /** Returns the members in the order of the spec. */
    public List<SimulatedCluster> members() {
        return members;
    }

    /**
     * Returns the member with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public SimulatedCluster member(ClusterName name) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "there is no member "
                                        + name
                                        + " in this fleet, only "
                                        + members.stream().map(SimulatedCluster::name).toList()));
    }

    /** Returns the network, for injecting latency and partitions. */
    public SimulatedNetwork network() {
        return network;
    }

    @Override
    public void close() {
        network.close();
        members.forEach(SimulatedCluster::close);
    }
}
