package dev.portolan.daemon.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;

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

    /**
     * Starts the loop.
     *
     * @param setting the setting that configures the files, for log messages
     */
    public ReloadLoop(String setting, Reload reload) {
        thread = Thread.ofVirtual().name("reload-" + setting).start(() -> run(setting, reload));
    }

    private static void run(String setting, Reload reload) {
        String lastFailure = "";
        while (true) {
            try {
                Thread.sleep(INTERVAL);
                reload.run();
                lastFailure = "";
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                if (!e.toString().equals(lastFailure)) {
                    LOG.warn("event=reload-failed setting={} reason=\"{}\"", setting, e.toString());
                }
                lastFailure = e.toString();
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
