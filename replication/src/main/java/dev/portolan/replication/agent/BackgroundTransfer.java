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
import java.util.function.IntUnaryOperator;

/**
 * Sends generations to one agent on a thread of its own, with a pause between attempts. One thread
 * starts the attempts.
 */
final class BackgroundTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundTransfer.class);
    private static final int MIN_PAUSE_POLLS = 4;
    private static final int MAX_DOUBLINGS = 6;

    private final GroupEnvironment environment;
    private final GenerationSender sender;
    private final IntUnaryOperator pausePolls;
    private volatile boolean running;
    private volatile String failure = "";
    private volatile long nextAttemptNanos;
    private final AtomicInteger failures = new AtomicInteger();

    /** Creates a transfer whose pause grows while the attempts fail. */
    BackgroundTransfer(GroupEnvironment environment) {
        this(
                environment,
                new GenerationSender(environment.self(), environment.options().tls()),
                failed -> MIN_PAUSE_POLLS << failed);
    }

    private BackgroundTransfer(
            GroupEnvironment environment, GenerationSender sender, IntUnaryOperator pausePolls) {
        this.environment = environment;
        this.sender = sender;
        this.pausePolls = pausePolls;
        nextAttemptNanos = environment.nanos();
    }

    /**
     * Creates a transfer that pauses only after a failure, and briefly, because an RPO depends on
     * it.
     */
    static BackgroundTransfer urgent(GroupEnvironment environment, GenerationSender sender) {
        return new BackgroundTransfer(
                environment, sender, failed -> failed == 0 ? 0 : MIN_PAUSE_POLLS);
    }

    /** Returns the error of the last attempt, or an empty string. */
    String failure() {
        return failure;
    }

    boolean isRunning() {
        return running;
    }

    /** Returns true if the attempts have failed for so long that the pause has stopped growing. */
    boolean keepsFailing() {
        return failures.get() == MAX_DOUBLINGS;
    }

    /** Starts an attempt, which calls {@link #send}, unless one is running or has just ended. */
    void tryStart(String group, Runnable attempt) {
        if (!running && environment.nanos() - nextAttemptNanos >= 0) {
            running = true;
            Thread.ofPlatform()
                    .daemon()
                    .name("generation-transfer")
                    .start(() -> run(group, attempt));
        }
    }

    private void run(String group, Runnable attempt) {
        try {
            attempt.run();
            failures.set(0);
            failure = "";
        } catch (ReplicationException e) {
            if (!failure.equals(e.getMessage())) {
                LOG.info("event=transfer-failed group={} reason=\"{}\"", group, e.getMessage());
            }
            failure = String.valueOf(e.getMessage());
            failures.updateAndGet(count -> Math.min(count + 1, MAX_DOUBLINGS));
        } finally {
            nextAttemptNanos =
                    environment.nanos()
                            + environment.options().pollInterval().toNanos()
                                    * pausePolls.applyAsInt(failures.get());
            running = false;
        }
    }

    /**
     * Sends one generation, and returns once the target has stored it. An error starts with the
     * target's name.
     */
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
            GenerationSender.TransferStats stats =
                    sender.send(socket, target.member(), store, manifest, epoch);
            LOG.debug(
                    "event=generation-sent group={} id={} to={} pages={} bytes={}",
                    store.group(),
                    manifest.id(),
                    target.member(),
                    stats.pages(),
                    stats.bytesOnWire());
        } catch (IOException | ReplicationException e) {
            throw new ReplicationException(target.member().value(), e);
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
}
