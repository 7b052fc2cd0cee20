package dev.portolan.dns.server;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.plugin.ServerContext.ReloadSchedule;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A background task that polls the Corefile and applies changes, including changes to imported
 * files and variables. If the new Corefile is invalid, the error is logged and the old
 * configuration stays active.
 */
public final class CorefileReloader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CorefileReloader.class);

    private final Path path;
    private final CorefileServer server;
    private final RandomGenerator random;
    private final Counter failures;
    private final Thread thread;
    private String lastDigest;

    private CorefileReloader(
            Path path,
            String digest,
            CorefileServer server,
            MeterRegistry registry,
            RandomGenerator random) {
        this.path = path;
        this.lastDigest = digest;
        this.server = server;
        this.random = random;
        this.failures =
                Counter.builder("coredns_reload_failed")
                        .description("Number of failed Corefile reloads.")
                        .register(registry);
        this.thread = Thread.ofVirtual().name("dns-reload").unstarted(this::run);
    }

    /**
     * Starts polling. Returns empty if the Corefile did not come from a file or has no {@code
     * reload} directive.
     */
    public static Optional<CorefileReloader> start(
            Corefile corefile,
            CorefileServer server,
            MeterRegistry registry,
            RandomGenerator random) {
        if (corefile.path().isEmpty() || server.context().reloadSchedule().isEmpty()) {
            return Optional.empty();
        }
        var reloader =
                new CorefileReloader(
                        corefile.path().get(), corefile.digest(), server, registry, random);
        reloader.thread.start();
        return Optional.of(reloader);
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                Optional<ReloadSchedule> reload = server.context().reloadSchedule();
                if (reload.isEmpty()) {
                    log.info("event=dns-reload-off path={}", path);
                    return;
                }
                Thread.sleep(nextDelay(reload.get()));
                reloadIfChanged();
            }
        } catch (InterruptedException e) {
            log.debug("event=dns-reload-stopped path={}", path);
        }
    }

    private Duration nextDelay(ReloadSchedule reload) {
        long jitterMillis = reload.jitter().toMillis();
        return reload.interval()
                .plusMillis(
                        jitterMillis == 0 ? 0 : random.nextLong(-jitterMillis, jitterMillis + 1));
    }

    /** Applies the Corefile if its digest differs from that of the last attempt. */
    void reloadIfChanged() {
        try {
            Corefile corefile = Corefile.read(path);
            String digest = corefile.digest();
            if (!digest.equals(lastDigest)) {
                lastDigest = digest;
                server.reload(corefile);
                log.info("event=dns-reloaded path={}", path);
            }
        } catch (CorefileException | IOException e) {
            failures.increment();
            log.error("event=dns-reload-failed path={} detail=\"{}\"", path, e.getMessage());
        } catch (RuntimeException e) {
            failures.increment();
            log.error("event=dns-reload-failed path={}", path, e);
        }
    }
}
