package dev.portolan.replication.mover;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The server side of the data mover: receives snapshot generations from other members' agents until
 * it is closed. Only complete, verified generations are stored. The pages of a broken transfer
 * stay, so that the next one resumes.
 */
public final class GenerationReceiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationReceiver.class);

    /** Further authenticated connections wait for a free slot. */
    static final int MAX_TRANSFERS = 16;

    /** A further connection evicts the oldest handshake, so strangers cannot block the peers. */
    static final int MAX_HANDSHAKES = 64;

    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(500);

    private final ServerSocket listener;
    private final ReceiverPolicy policy;
    private final PeerTls tls;
    private final Duration timeout;
    private final Semaphore slots = new Semaphore(MAX_TRANSFERS);
    private final BlockingQueue<Socket> handshakes = new ArrayBlockingQueue<>(MAX_HANDSHAKES);
    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();
    private final Thread acceptor;

    /** Hashing on a virtual thread would starve the others, such as lease renewals. */
    private final ExecutorService receptions =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofPlatform().daemon().name("generation-reception").factory());

    private GenerationReceiver(
            ServerSocket listener, ReceiverPolicy policy, PeerTls tls, Duration timeout) {
        this.listener = listener;
        this.policy = policy;
        this.timeout = timeout;
        this.tls = tls;
        acceptor = Thread.ofVirtual().name("generation-receiver").unstarted(this::accept);
    }

    /**
     * Starts accepting on a bound socket, and takes ownership of it.
     *
     * @param timeout the idle timeout of a transfer
     */
    public static GenerationReceiver start(
            ServerSocket listener, ReceiverPolicy policy, PeerTls tls, Duration timeout) {
        var receiver = new GenerationReceiver(listener, policy, tls, timeout);
        receiver.acceptor.start();
        return receiver;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                openSockets.add(socket);
                while (!handshakes.offer(socket)) {
                    Optional.ofNullable(handshakes.poll()).ifPresent(GenerationReceiver::close);
                }
                receptions.execute(() -> serve(socket));
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    LOG.warn("event=accept-failed reason=\"{}\"", e.getMessage());
                    backOff();
                }
            }
        }
    }

    /** Avoids a busy loop when accept keeps failing, for example without free file descriptors. */
    private void backOff() {
        try {
            Thread.sleep(ACCEPT_BACKOFF);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(Socket plain) {
        boolean authenticated = false;
        try (plain) {
            plain.setSoTimeout((int) timeout.toMillis());
            PeerTls.Accepted connection = tls.accept(plain);
            authenticated = true;
            tls.closeOnRevocation(connection.socket(), plain);
            handshakes.remove(plain);
            if (!slots.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(MAX_TRANSFERS + " other transfers are in progress");
            }
            try {
                serve(connection, plain);
            } finally {
                slots.release();
            }
        } catch (IOException | InterruptedException e) {
            LOG.atLevel(authenticated ? Level.INFO : Level.DEBUG)
                    .log("event=transfer-ended-early reason=\"{}\"", e.getMessage());
        } finally {
            handshakes.remove(plain);
            openSockets.remove(plain);
        }
    }

    private void serve(PeerTls.Accepted connection, Socket plain) throws IOException {
        Socket socket = connection.socket();
        try (var out = new WriteTimeoutOutputStream(socket.getOutputStream(), plain, timeout);
                var channel =
                        new FrameChannel(new BufferedInputStream(socket.getInputStream()), out)) {
            try {
                receive(connection.peer(), channel);
            } catch (TransferRefusedException e) {
                LOG.info("event=generation-refused reason=\"{}\"", e.getMessage());
                refuse(channel, e.type(), e, plain);
            } catch (IOException | ReplicationException e) {
                LOG.warn("event=generation-not-stored reason=\"{}\"", e.getMessage());
                refuse(channel, FrameType.REFUSED, e, plain);
            }
        }
    }

    /** Sends the reason, then discards what the sender still writes: a close would reset it. */
    private void refuse(FrameChannel channel, FrameType type, Exception reason, Socket plain)
            throws IOException {
        channel.send(type, String.valueOf(reason.getMessage()));
        long start = System.nanoTime();
        byte[] discarded = new byte[1 << 16];
        while (plain.getInputStream().read(discarded) >= 0) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new IOException("the sender ignores the refusal");
            }
        }
    }

    private void receive(ClusterName peer, FrameChannel channel) throws IOException {
        TransferHello hello = TransferHello.parse(channel.expect(FrameType.HELLO).bytes());
        if (!hello.sender().equals(peer)) {
            throw new TransferRefusedException(
                    "the sender claims to be "
                            + hello.sender()
                            + " but has the certificate of "
                            + peer);
        }
        switch (policy.admit(hello)) {
            case ReceiverPolicy.Refused(String reason) ->
                    throw new TransferRefusedException(reason);
            case ReceiverPolicy.Admitted admitted -> {
                GenerationManifest manifest =
                        new IncomingTransfer(
                                        channel, new KeepAlive(channel, timeout), hello, admitted)
                                .run();
                LOG.info(
                        "event=generation-stored group={} id={} from={} pages={}",
                        hello.group(),
                        manifest.id(),
                        hello.sender(),
                        manifest.pageCount());
            }
        }
    }

    /**
     * Breaks all transfers, and waits until they no longer write to their stores, for at most the
     * idle timeout.
     */
    @Override
    public void close() {
        close(listener);
        acceptor.interrupt();
        Uninterruptibles.joinUninterruptibly(acceptor);
        openSockets.forEach(GenerationReceiver::close);
        receptions.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(receptions, timeout)) {
            LOG.warn("event=receiver-close-failed reason=\"a transfer still uses its store\"");
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.warn("event=receiver-close-failed reason=\"{}\"", e.getMessage());
        }
    }
}
