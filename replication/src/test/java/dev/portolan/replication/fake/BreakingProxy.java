package dev.portolan.replication.fake;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Forwards TCP connections to a port on loopback, and breaks each one that carries a pattern. */
public final class BreakingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Pattern forbidden;

    public BreakingProxy(int targetPort, String pattern) throws IOException {
        forbidden = Pattern.compile(pattern);
        Thread.startVirtualThread(() -> accept(targetPort));
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept(int targetPort) {
        try {
            while (true) {
                Socket client = listener.accept();
                var server = new Socket(listener.getInetAddress(), targetPort);
                Thread.startVirtualThread(() -> forward(client, server));
                Thread.startVirtualThread(() -> forward(server, client));
            }
        } catch (IOException _) {
            // The proxy was closed.
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] bytes = new byte[1 << 16];
        try (from;
                to) {
            for (int count = from.getInputStream().read(bytes);
                    count >= 0
                            && !forbidden
                                    .matcher(
                                            new String(
                                                    bytes, 0, count, StandardCharsets.ISO_8859_1))
                                    .find();
                    count = from.getInputStream().read(bytes)) {
                to.getOutputStream().write(bytes, 0, count);
            }
        } catch (IOException _) {
            // The other direction has ended the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
