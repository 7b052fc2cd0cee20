package dev.portolan.daemon.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * A background thread that rereads files at an interval. Polling also detects the symlink swaps by
 * which Kubernetes updates mounted Secrets.
 */
public final class ReloadLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadLoop.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** A reload action. If it throws, the previous content must stay in effect. */
    @FunctionalInterface
    public interface Reload {
        void run() throws IOException;
    }

    private final Thread thread;

    // written by the loop
    private volatile Optional<String> failure = Optional.empty();

    /**
     * Starts the loop.
     *
     * @param setting the setting that configures the files, for log messages
     */
    public ReloadLoop(String setting, Reload reload) {
        thread = Thread.ofVirtual().name("reload-" + setting).start(() -> run(setting, reload));
    }

    /** Returns the reason for which the last reload has failed, if it has. */
    public Optional<String> failure() {
        return failure;
    }

    private void run(String setting, Reload reload) {
        while (true) {
            try {
                Thread.sleep(INTERVAL);
                reload.run();
                failure = Optional.empty();
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                var reason = Optional.of(String.valueOf(e.getMessage()));
                if (!reason.equals(failure)) {
                    LOG.warn("event=reload-failed setting={} reason=\"{}\"", setting, e.toString());
                }
                failure = reason;
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
