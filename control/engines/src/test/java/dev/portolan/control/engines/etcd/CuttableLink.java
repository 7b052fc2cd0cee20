package dev.portolan.control.engines.etcd;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy to etcd that can drop all connections and refuse new ones, or discard all traffic.
 */
final class CuttableLink implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final URI target;
    private boolean isCut; // guarded by this
    private volatile boolean isSilent;

    CuttableLink(URI target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    EtcdOptions options() {
        return new EtcdOptions(
                List.of(URI.create("http://127.0.0.1:" + listener.getLocalPort())),
                EtcdOptions.DEFAULT_PREFIX,
                Optional.empty());
    }

    synchronized void cut() throws IOException {
        isCut = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** Keeps connections open and accepts new ones, but forwards nothing from now on. */
    void silence() {
        isSilent = true;
    }

    boolean isUsed() {
        return !sockets.isEmpty();
    }

    synchronized void heal() {
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException closed) {
                // The loop's condition notices a closed listener.
            }
        }
    }

    private synchronized void connect(Socket client) throws IOException {
        try {
            if (!isCut) {
                Socket server = new Socket(target.getHost(), target.getPort());
                for (Socket socket : List.of(client, server)) {
                    socket.setTcpNoDelay(true);
                    sockets.add(socket);
                }
                Thread.startVirtualThread(() -> forward(client, server));
                Thread.startVirtualThread(() -> forward(server, client));
            }
        } finally {
            if (!sockets.contains(client)) {
                client.close();
            }
        }
    }

    private void forward(Socket from, Socket to) {
        try (from;
                to) {
            byte[] buffer = new byte[16_384];
            for (int size; (size = from.getInputStream().read(buffer)) >= 0; ) {
                to.getOutputStream().write(buffer, 0, isSilent ? 0 : size);
            }
        } catch (IOException reset) {
            // Closing both sockets passes the reset on.
        } finally {
            sockets.remove(from);
        }
    }
}
