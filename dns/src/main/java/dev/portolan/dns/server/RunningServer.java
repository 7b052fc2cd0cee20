package dev.portolan.dns.server;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Problem;
import dev.portolan.dns.plugin.ServerParts;
import dev.portolan.dns.plugin.Services;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The listeners, HTTP endpoints and background tasks of the active Corefile, with support for reloads. Thread-safe.
 */
public final class RunningServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RunningServer.class);

    private final Services services;
    private final int dnsPort;
    private final String defaultHost;
    private final Listeners listeners;
    private List<AutoCloseable> tasks = List.of();
    private HttpPages pages;
    private ServerParts parts;

    private RunningServer(Services services, int dnsPort, String defaultHost, UdpSettings udp)
            throws IOException {
        this.services = services;
        this.dnsPort = dnsPort;
        this.defaultHost = defaultHost;
        this.listeners = new Listeners(services, udp);
        this.pages = HttpPages.open(List.of());
        this.parts = new ServerParts();
    }

    /**
 * Starts to serve a Corefile.
 * @throws CorefileException with all errors in the Corefile
 * @throws IOException if an address cannot be bound
 */
    public static RunningServer start(
            Corefile corefile, Services services, int dnsPort, String defaultHost, UdpSettings udp)
            throws IOException {
        var server = new RunningServer(services, dnsPort, defaultHost, udp);
        try {
            server.change(corefile);
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    /**
 * Validates a Corefile without opening sockets. Returns all errors, or an empty list if it is valid.
 */
    public static List<Problem> check(Corefile corefile, Services services, int dnsPort) {
        try {
            Planner.plan(corefile, services, dnsPort, "");
            return List.of();
        } catch (CorefileException e) {
            return e.problems();
        }
    }

    /**
 * Switches to another Corefile, keeping the sockets that both use. If this fails, the old Corefile stays active.
 * @throws CorefileException with all errors in the Corefile
 * @throws IOException if an address cannot be bound
 */
    public synchronized void change(Corefile corefile) throws IOException {
        ServerPlan plan = Planner.plan(corefile, services, dnsPort, defaultHost);
        boolean samePages = addresses(plan.parts()).equals(addresses(parts));
        HttpPages before = pages;
        if (!samePages) {
            before.close();
            try {
                pages = HttpPages.open(plan.parts().pages());
            } catch (IOException e) {
                pages = HttpPages.open(parts.pages());
                throw e;
            }
        }
        List<AutoCloseable> started = start(plan.parts().preparations());
        try {
            listeners.change(plan);
        } catch (IOException | RuntimeException e) {
            stop(started);
            throw e;
        }
        stop(tasks);
        started.addAll(start(plan.parts().tasks()));
        tasks = started;
        parts = plan.parts();
        pages.show(parts.pages());
    }

    /**
 * Returns the settings that the plugins of the active Corefile registered.
 */
    public synchronized ServerParts parts() {
        return parts;
    }

    /**
 * Returns the bound address of each listener. Plain DNS uses the same port for UDP and TCP.
 */
    public synchronized Map<ListenAddress, InetSocketAddress> bound() {
        return listeners.bound();
    }

    /**
 * Returns the startup banner, with one line per zone, as in CoreDNS.
 */
    public synchronized String banner() {
        StringBuilder text = new StringBuilder();
        listeners.bound().entrySet().stream()
                .sorted(Comparator.comparing(bound -> bound.getKey().toString()))
                .forEach(bound -> {
                    ListenAddress planned = bound.getKey();
                    var at =
                            new ListenAddress(
                                    planned.scheme(), planned.host(), bound.getValue().getPort());
                    text.append(Banner.of(at, parts.zones(planned.toString())));
                });
        return text.toString();
    }

    /**
 * Returns an in-process responder for an address, or empty if it has no listener.
 */
    public synchronized Optional<PacketAnswers> packets(ListenAddress address) {
        return listeners.packets(address);
    }

    /**
 * Returns the addresses of the HTTP endpoints by plugin name.
 */
    public synchronized Map<String, InetSocketAddress> pages() {
        return pages.bound();
    }

    @Override
    public synchronized void close() {
        parts.stop();
        Duration lameduck = parts.lameduck();
        if (lameduck.isPositive()) {
            try {
                Thread.sleep(lameduck);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        listeners.close();
        pages.close();
        stop(tasks);
        tasks = List.of();
    }

    private static List<AutoCloseable> start(List<Supplier<AutoCloseable>> tasks) {
        List<AutoCloseable> started = new ArrayList<>();
        tasks.forEach(task -> started.add(task.get()));
        return started;
    }

    private static void stop(List<AutoCloseable> tasks) {
        for (AutoCloseable task : tasks) {
            try {
                task.close();
            } catch (Exception e) {
                log.warn("event=dns.task.close-failed", e);
            }
        }
    }

    private static List<String> addresses(ServerParts of) {
        return of.pages().stream().map(page -> page.plugin() + " " + page.address()).toList();
    }
}
