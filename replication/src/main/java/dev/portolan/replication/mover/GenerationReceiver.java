package dev.portolan.replication.mover;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The server side of the data mover: receives snapshot generations from other members' agents until
 * it is closed. Each connection has its own virtual thread. Only complete, verified generations are
 * stored; an aborted transfer leaves nothing behind.
 */
public final class GenerationReceiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationReceiver.class);

    /** Further authenticated connections wait for a free slot. */
    static final int MAX_TRANSFERS = 16;

    /** A further connection evicts the oldest handshake, so strangers cannot block the peers. */
    static final int MAX_HANDSHAKES = 64;

    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(500);
    private static final int MAX_RANGES_PER_FRAME = (1 << 20) / PageRange.ENCODED_BYTES;

    private final ServerSocket listener;
    private final ReceiverPolicy policy;
    private final PeerTls tls;
    private final Duration timeout;
    private final Semaphore slots = new Semaphore(MAX_TRANSFERS);
    private final BlockingQueue<Socket> handshakes = new ArrayBlockingQueue<>(MAX_HANDSHAKES);
    private final Semaphore manifestBudgetBytes = new Semaphore(GenerationManifest.MAX_BYTES);
    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();
    private final Thread acceptor;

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
                Thread.ofVirtual().name("generation-reception").start(() -> serve(socket));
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
        try (plain) {
            plain.setSoTimeout((int) timeout.toMillis());
            PeerTls.Accepted connection = tls.accept(plain);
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
            LOG.info("event=transfer-ended-early reason=\"{}\"", e.getMessage());
        } finally {
            handshakes.remove(plain);
            openSockets.remove(plain);
        }
    }

    private void serve(PeerTls.Accepted connection, Socket plain) throws IOException {
        Socket socket = connection.socket();
        try (var timedOutput =
                new WriteTimeoutOutputStream(socket.getOutputStream(), plain, timeout)) {
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
            var out = new DataOutputStream(new BufferedOutputStream(timedOutput));
            try (var manifestReader = new ManifestFrameReader(manifestBudgetBytes)) {
                receive(connection.peer(), in, out, manifestReader);
            } catch (TransferRefusedException e) {
                LOG.info("event=generation-refused reason=\"{}\"", e.getMessage());
                refuse(out, String.valueOf(e.getMessage()));
            } catch (ReplicationException e) {
                LOG.warn("event=generation-not-stored reason=\"{}\"", e.getMessage());
                refuse(out, String.valueOf(e.getMessage()));
            }
        }
    }

    private static void refuse(DataOutputStream out, String reason) throws IOException {
        new MoverFrame(MoverFrame.Type.REFUSED, reason.getBytes(StandardCharsets.UTF_8)).write(out);
        out.flush();
    }

    private void receive(
            ClusterName peer,
            DataInputStream in,
            DataOutputStream out,
            ManifestFrameReader manifestReader)
            throws IOException {
        TransferHello hello =
                TransferHello.parse(MoverFrame.expect(in, MoverFrame.Type.HELLO).payload());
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
                new MoverFrame(MoverFrame.Type.WELCOME, new byte[0]).write(out);
                out.flush();
                GenerationManifest manifest = parseManifest(manifestReader.read(in), hello);
                try (GenerationAssembler assembler =
                        new GenerationAssembler(admitted.store(), manifest)) {
                    requestPages(out, assembler.reuseLocalPages(new KeepAliveSender(out, timeout)));
                    readPages(in, assembler);
                    Optional<String> rejection = admitted.committer().commit(assembler.staged());
                    if (rejection.isPresent()) {
                        throw new TransferRefusedException(rejection.get());
                    }
                }
                LOG.info(
                        "event=generation-stored group={} id={} from={} bytes={}",
                        hello.group(),
                        manifest.id(),
                        hello.sender(),
                        manifest.contentBytes());
                new MoverFrame(
                                MoverFrame.Type.STORED,
                                manifest.digest().getBytes(StandardCharsets.US_ASCII))
                        .write(out);
                out.flush();
            }
        }
    }

    private static GenerationManifest parseManifest(byte[] bytes, TransferHello hello)
            throws IOException {
        GenerationManifest manifest = GenerationManifest.parse(bytes);
        if (!manifest.id().equals(hello.generation())
                || !manifest.group().equals(hello.group())
                || !manifest.id().epoch().equals(hello.epoch())) {
            throw new TransferRefusedException(
                    "the sender announced "
                            + hello.generation()
                            + " of "
                            + hello.group()
                            + " but sent "
                            + manifest.id()
                            + " of "
                            + manifest.group());
        }
        return manifest;
    }

    /**
     * Sends empty NEED frames while local pages are compared, so that the sender does not time out.
     */
    private static final class KeepAliveSender implements GenerationAssembler.KeepAlive {
        private final DataOutputStream out;
        private final Duration interval;
        private long lastSentNanos = System.nanoTime();

        KeepAliveSender(DataOutputStream out, Duration timeout) {
            this.out = out;
            interval = timeout.dividedBy(4);
        }

        @Override
        public void tick() throws IOException {
            if (System.nanoTime() - lastSentNanos > interval.toNanos()) {
                new MoverFrame(MoverFrame.Type.NEED, new byte[0]).write(out);
                out.flush();
                lastSentNanos = System.nanoTime();
            }
        }
    }

    private static void requestPages(DataOutputStream out, List<PageRange> ranges)
            throws IOException {
        for (int start = 0; start < ranges.size(); start += MAX_RANGES_PER_FRAME) {
            List<PageRange> batch =
                    ranges.subList(start, Math.min(ranges.size(), start + MAX_RANGES_PER_FRAME));
            ByteBuffer payload = ByteBuffer.allocate(batch.size() * PageRange.ENCODED_BYTES);
            batch.forEach(range -> range.write(payload));
            new MoverFrame(MoverFrame.Type.NEED, payload.array()).write(out);
        }
        new MoverFrame(MoverFrame.Type.NEED_END, new byte[0]).write(out);
        out.flush();
    }

    private static void readPages(DataInputStream in, GenerationAssembler assembler)
            throws IOException {
        while (true) {
            MoverFrame frame = MoverFrame.read(in);
            switch (frame.type()) {
                case PAGES -> assembler.writeSegment(PageSegment.parse(frame));
                case COMMIT -> {
                    assembler.requireComplete();
                    return;
                }
                default -> throw new IOException("got " + frame.type() + " instead of PAGES");
            }
        }
    }

    @Override
    public void close() {
        close(listener);
        openSockets.forEach(GenerationReceiver::close);
        acceptor.interrupt();
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.warn("event=receiver-close-failed reason=\"{}\"", e.getMessage());
        }
    }
}
