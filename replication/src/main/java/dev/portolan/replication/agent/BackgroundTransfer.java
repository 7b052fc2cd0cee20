package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.mover.GenerationSender;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends chosen generations to one agent on a thread of its own, with a pause between attempts that
 * grows while they fail. One thread starts the attempts.
 */
final class BackgroundTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundTransfer.class);
    private static final int MIN_PAUSE_POLLS = 4;
    private static final int MAX_DOUBLINGS = 6;

    private final GroupEnvironment environment;
    private final GenerationSender sender;
    private volatile boolean running;
    private volatile long nextAttemptNanos;
    private final AtomicInteger failures = new AtomicInteger();

    BackgroundTransfer(GroupEnvironment environment) {
        this.environment = environment;
        sender = new GenerationSender(environment.self(), environment.options().tls());
        nextAttemptNanos = nanos();
    }

    boolean isRunning() {
        return running;
    }

    /** Returns true if the attempts have failed for so long that the pause has stopped growing. */
    boolean keepsFailing() {
        return failures.get() == MAX_DOUBLINGS;
    }

    /** Starts an attempt, which calls {@link #send}, unless one is running or has just ended. */
    void tryStart(Runnable attempt) {
        if (!running && nanos() - nextAttemptNanos >= 0) {
            running = true;
            Thread.ofPlatform().daemon().name("generation-transfer").start(() -> run(attempt));
        }
    }

    private void run(Runnable attempt) {
        try {
            attempt.run();
            failures.set(0);
        } catch (ReplicationException e) {
            LOG.info(
                    "event=transfer-failed member={} reason=\"{}\"",
                    environment.self(),
                    e.getMessage());
            failures.updateAndGet(count -> Math.min(count + 1, MAX_DOUBLINGS));
        } finally {
            nextAttemptNanos =
                    nanos()
                            + environment.options().pollInterval().toNanos()
                                    * (MIN_PAUSE_POLLS << failures.get());
            running = false;
        }
    }

    /** Sends one generation, and returns once the target has stored it. */
    void send(
            GenerationStore store,
            GenerationManifest manifest,
            VolumeGroup.Target target,
            Epoch epoch) {
        try (Socket socket =
                environment
                        .ports()
                        .network()
                        .connect(
                                new InetSocketAddress(target.address(), target.port()),
                                environment.options().transferTimeout())) {
            sender.send(socket, target.member(), store, manifest, epoch);
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot send "
                            + manifest.id()
                            + " of "
                            + manifest.group()
                            + " to "
                            + target.member(),
                    e);
        }
    }

    /** Sends the generation that a Restore has chosen to the primary. */
    void sendForRestore(GenerationStore store, Generation number, VolumeGroup.Target primary) {
        send(
                store,
                store.find(number)
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "generation "
                                                + number
                                                + " of "
                                                + store.group()
                                                + " is damaged or missing")),
                primary,
                Epoch.NONE);
    }

    private long nanos() {
        return environment.ports().clock().nanos().getAsLong();
    }
}
