package dev.portolan.replication.lease;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.ConnectionShares;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.mover.PeerTls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Answers the lease requests of other members' primaries over mutual TLS. It has a listener of its
 * own and takes no lock of the agent, so transfers and snapshots cannot delay a vote.
 */
public final class WitnessServer implements AutoCloseable {
    /** The time after which the server closes a connection without requests. */
    public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(WitnessServer.class);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(100);

    /** A primary keeps one connection for each volume group. */
    private static final int MAX_CONNECTIONS = 2048;

    static final int MAX_HANDSHAKES = 512;

    private final ServerSocket listener;
    private final PeerTls tls;
    private final Function<GroupName, Optional<VolumeGroup>> volumeGroups;
    private final ConnectionShares<Thread> handshakes = new ConnectionShares<>(MAX_HANDSHAKES);
    private final ConnectionShares<Thread> sessions = new ConnectionShares<>(MAX_CONNECTIONS);
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("witness-", 0).factory());

    private WitnessServer(
            ServerSocket listener,
            PeerTls tls,
            Function<GroupName, Optional<VolumeGroup>> volumeGroups) {
        this.listener = listener;
        this.tls = tls;
        this.volumeGroups = volumeGroups;
    }

    /**
     * Starts a server, which owns the listener.
     *
     * @param volumeGroups reads a VolumeGroup from the member's API server, never from a cache;
     *     throws {@link ReplicationException} if that fails
     */
    public static WitnessServer start(
            ServerSocket listener,
            PeerTls tls,
            Function<GroupName, Optional<VolumeGroup>> volumeGroups) {
        var server = new WitnessServer(listener, tls, volumeGroups);
        server.threads.execute(server::acceptConnections);
        return server;
    }

    private void acceptConnections() {
        try {
            while (!listener.isClosed()) {

                try {
                    acceptOne();
                } catch (IOException e) {
                    LOG.debug("event=witness-accept-failed reason=\"{}\"", e.getMessage());
                    Thread.sleep(ACCEPT_BACKOFF);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=witness-stopped");
        }
    }

    private void acceptOne() throws IOException {
        Socket plain = listener.accept();
        try {
            threads.execute(() -> serve(plain));
        } catch (RejectedExecutionException closing) {
            plain.close();
        }
    }

    /** An interrupt closes the socket on which a virtual thread blocks, and so displaces it. */
    private void serve(Socket plain) {
        Thread own = Thread.currentThread();
        handshakes.add(plain.getInetAddress(), own).ifPresent(Thread::interrupt);
        try (plain) {
            plain.setSoTimeout((int) HANDSHAKE_TIMEOUT.toMillis());
            PeerTls.Accepted accepted = tls.accept(plain);
            handshakes.remove(plain.getInetAddress(), own);
            sessions.add(accepted.peer(), own).ifPresent(Thread::interrupt);
            try {
                accepted.socket().setSoTimeout((int) IDLE_TIMEOUT.toMillis());
                var protocol = new WitnessProtocol(accepted.socket());
                while (!listener.isClosed()) {
                    WitnessProtocol.Request request = protocol.readRequest();
                    protocol.write(vote(tls.verify(accepted.socket()), request));
                }
            } finally {
                sessions.remove(accepted.peer(), own);
            }
        } catch (IOException e) {
            LOG.debug(
                    "event=witness-connection-ended peer={} reason=\"{}\"",
                    plain.getRemoteSocketAddress(),
                    e.toString());
        } finally {
            handshakes.remove(plain.getInetAddress(), own);
        }
    }

    private WitnessVote vote(ClusterName primary, WitnessProtocol.Request request) {
        try {
            return WitnessVote.cast(
                    volumeGroups.apply(request.group()), request.group(), primary, request.epoch());
        } catch (ReplicationException e) {
            LOG.debug(
                    "event=witness-read-failed group={} reason=\"{}\"",
                    request.group(),
                    e.getMessage());
            return new WitnessVote.Refused("it cannot read its VolumeGroup from its API server");
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            LOG.warn("event=witness-close-failed reason=\"{}\"", e.getMessage());
        }
        // An interrupt closes the socket on which a virtual thread blocks.
        threads.shutdownNow();
    }
}
