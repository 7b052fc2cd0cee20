package dev.portolan.replication.lease;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.mover.PeerTls;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;

/**
 * Asks one witness for votes. The connection stays open, so that a renewal costs one round trip and
 * no TLS handshake. A broken connection is replaced at once. Not thread-safe.
 */
public final class WitnessClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WitnessClient.class);

    private final ClusterName witness;
    private final Dialer dialer;
    private final PeerTls tls;
    private @Nullable Socket plain;
    private @Nullable Session session;

    private record Session(Socket socket, WitnessProtocol protocol) {}

    /** Opens a TCP connection to the witness, with a read timeout. */
    public interface Dialer {
        Socket dial() throws IOException;
    }

    public WitnessClient(ClusterName witness, Dialer dialer, PeerTls tls) {
        this.witness = witness;
        this.dialer = dialer;
        this.tls = tls;
    }

    /** Returns the vote. A witness that does not answer in time counts as refusing. */
    public WitnessVote ask(GroupName group, Epoch epoch) {
        boolean isReused = session != null;
        try {
            Session current = session;
            if (current == null) {
                Socket socket = dialer.dial();
                plain = socket;
                Socket secured = tls.connect(socket, witness);
                current = new Session(secured, new WitnessProtocol(secured));
                session = current;
            }
            var _ = tls.verify(current.socket());
            current.protocol().write(new WitnessProtocol.Request(group, epoch));
            return current.protocol().readVote();
        } catch (IOException e) {
            // On the same connection, a late vote would pass for the answer to the next request.
            close();
            // The witness may have restarted, or ended an overlap of authorities.
            return isReused && !(e instanceof SocketTimeoutException)
                    ? ask(group, epoch)
                    : new WitnessVote.Refused("it does not answer: " + e);
        }
    }

    @Override
    public void close() {
        Socket socket = plain;
        plain = null;
        session = null;
        if (socket != null) {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.debug(
                        "event=witness-close-failed witness={} reason=\"{}\"",
                        witness,
                        e.getMessage());
            }
        }
    }
}
