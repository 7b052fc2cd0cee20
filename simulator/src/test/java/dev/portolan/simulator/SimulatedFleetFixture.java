package dev.portolan.simulator;

import io.vertx.core.Vertx;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A running fleet for one test, on ephemeral ports in its own loopback address range. */
final class SimulatedFleetFixture implements AutoCloseable {
    private static final AtomicInteger NEXT_NETWORK_OCTET = new AtomicInteger(60);

    final SimulatedFleet fleet;
    private final Vertx vertx = Vertx.vertx();

    SimulatedFleetFixture(int memberCount, Path directory) throws InterruptedException {
        fleet =
                SimulatedFleet.start(
                        SimulatedFleetSpec.demo()
                                .first(memberCount)
                                .onFreePorts(NEXT_NETWORK_OCTET.getAndIncrement()),
                        directory,
                        vertx,
                        InstantSource.system(),
                        new SecureRandom());
    }

    SimulatedCluster member(int index) {
        return fleet.members().get(index);
    }

    @Override
    public void close() throws Exception {
        fleet.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }
}
