package dev.portolan.benchmarks.volumes;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.control.engines.LocalPorts;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The rsync baseline: a daemon on loopback behind a tunnel, as with stunnel, that uses the mover's
 * own TLS. It writes with {@code --fsync}, and with {@code --inplace}, which is its fastest mode
 * but leaves no consistent copy during a transfer.
 */
final class RsyncOverTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RsyncOverTls.class);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int START_ATTEMPTS = 200;

    private final VolumeTools tools;
    private final Closer resources = Closer.create();
    private final ServerSocket entrance = resources.register(new ServerSocket(0, 8, LOOPBACK));
    private final ServerSocket exit = resources.register(new ServerSocket(0, 8, LOOPBACK));
    private final AtomicLong tunnelledBytes = new AtomicLong();
    private final int daemonPort = LocalPorts.findFree(1).getFirst();

    RsyncOverTls(VolumeTools tools, Path target) throws IOException, InterruptedException {
        this.tools = tools;
        String owner = System.getProperty("user.name").equals("root") ? "uid = 0\ngid = 0\n" : "";
        Path configuration =
                Files.writeString(
                        tools.directory().resolve("rsyncd.conf"),
                        """
                        use chroot = no
                        reverse lookup = no
                        %s[copy]
                        path = %s
                        read only = no
                        """
                                .formatted(owner, target));
        List<String> command =
                List.of(
                        "rsync",
                        "--daemon",
                        "--no-detach",
                        "--address=" + LOOPBACK.getHostAddress(),
                        "--port=" + daemonPort,
                        "--config=" + configuration);
        ChildProcess daemon = ChildProcess.start("rsyncd", command, tools.directory());
        resources.register(daemon::close);
        awaitDaemon(daemon);
    }

    private void awaitDaemon(ChildProcess daemon) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < START_ATTEMPTS; attempt++) {
            try {
                new Socket(LOOPBACK, daemonPort).close();
                return;
            } catch (ConnectException e) {
                daemon.requireAlive();
                Thread.sleep(Duration.ofMillis(50));
            }
        }
        close();
        throw new IOException("the rsync daemon does not listen");
    }

    ReplicationPair.Round replicate(Path volume) throws IOException {
        tunnelledBytes.set(0);
        start(() -> {
            Socket client = entrance.accept();
            return connect(
                    client,
                    ReplicationPair.TLS.connect(
                            new Socket(LOOPBACK, exit.getLocalPort()), ReplicationPair.MEMBER));
        });
        start(() ->
                connect(
                        ReplicationPair.TLS.accept(exit.accept()).socket(),
                        new Socket(LOOPBACK, daemonPort)));
        String target =
                "rsync://" + LOOPBACK.getHostAddress() + ":" + entrance.getLocalPort() + "/copy/";
        double seconds =
                tools.time(
                        "rsync", "-aHAX", "--delete", "--inplace", "--fsync", volume + "/", target);
        // Both ends of the tunnel count each byte.
        return new ReplicationPair.Round(seconds, tunnelledBytes.get() / 2);
    }

    private boolean connect(Socket one, Socket other) throws IOException {
        try (one;
                other) {
            one.setTcpNoDelay(true);
            other.setTcpNoDelay(true);
            start(() -> forward(one, other));
            return forward(other, one);
        }
    }

    private boolean forward(Socket from, Socket to) throws IOException {
        byte[] buffer = new byte[256 << 10];
        var in = from.getInputStream();
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            to.getOutputStream().write(buffer, 0, count);
            tunnelledBytes.addAndGet(count);
        }
        return true;
    }

    private static void start(Callable<?> task) {
        Thread.ofPlatform()
                .daemon()
                .name("rsync-tunnel")
                .start(() -> {
                    try {
                        task.call();
                    } catch (Exception e) {
                        // Every connection ends this way. If one ends early, rsync fails.
                        LOG.debug("event=tunnel-closed reason=\"{}\"", e.toString());
                    }
                });
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
