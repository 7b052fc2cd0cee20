package dev.portolan.dns.server;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * The listeners, HTTP endpoints and background tasks of the active Corefile, with support for
 * reloads. Thread-safe.
 */
public final class CorefileServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CorefileServer.class);

    private final SequencedMap<String, PluginSetup> setups;
    private final PluginServices services;
    private final int dnsPort;
    private final String defaultHost;
    private final ListenerSet listeners;
    private List<AutoCloseable> tasks = List.of();
    private HttpEndpointServer endpointServer;

    /** Written under the lock. Volatile, so that probes and metrics never wait for a reload. */
    private volatile ServerContext context;

    private CorefileServer(
            SequencedMap<String, PluginSetup> setups,
            PluginServices services,
            int dnsPort,
            String defaultHost,
            UdpSettings udp)
            throws IOException {
        this.setups = new LinkedHashMap<>(setups);
        this.services = services;
        this.dnsPort = dnsPort;
        this.defaultHost = defaultHost;
        this.listeners = new ListenerSet(services, udp);
        this.endpointServer = HttpEndpointServer.open(List.of());
        this.context = new ServerContext();
    }

    /**
     * Starts to serve a Corefile.
     *
     * @param setups the available plugins by directive name, in chain order
     * @param dnsPort the port for server block keys that have none
     * @param defaultHost the listen address for blocks without {@code bind}; empty for all
     *     addresses
     * @throws CorefileException with all errors in the Corefile
     * @throws IOException if an address cannot be bound
     */
    public static CorefileServer start(
            Corefile corefile,
            SequencedMap<String, PluginSetup> setups,
            PluginServices services,
            int dnsPort,
            String defaultHost,
            UdpSettings udp)
            throws IOException {
        var server = new CorefileServer(setups, services, dnsPort, defaultHost, udp);
        try {
            server.reload(corefile);
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    /**
     * Validates a Corefile without opening sockets. Returns all errors, or an empty list if it is
     * valid.
     */
    public static List<CorefileProblem> check(
            Corefile corefile,
            SequencedMap<String, PluginSetup> setups,
            PluginServices services,
            int dnsPort) {
        try {
            ServerPlanner.plan(corefile, setups, services, dnsPort, "");
            return List.of();
        } catch (CorefileException e) {
            return e.problems();
        }
    }

    /**
     * Switches to another Corefile, keeping the sockets that both use. If this fails, the old
     * Corefile stays active.
     *
     * @throws CorefileException with all errors in the Corefile
     * @throws IOException if an address cannot be bound, or the server is stopping
     */
    public synchronized void reload(Corefile corefile) throws IOException {
        if (context.isStopping()) {
            throw new IOException("cannot reload: the server is stopping");
        }
        ServerPlan plan = ServerPlanner.plan(corefile, setups, services, dnsPort, defaultHost);
        boolean sameEndpoints = endpointKeys(plan.context()).equals(endpointKeys(context));
        List<AutoCloseable> started = new ArrayList<>();
        try {
            if (!sameEndpoints) {
                reopenEndpoints(plan.context());
            }
            plan.context().startupTasks().forEach(task -> started.add(task.get()));
            listeners.apply(plan);
        } catch (IOException | RuntimeException e) {
            stopTasks(started);
            if (!sameEndpoints) {
                reopenEndpoints(context);
            }
            throw e;
        }
        stopTasks(tasks);
        tasks = started;
        plan.context().tasks().forEach(this::startInBackground);
        context = plan.context();
        endpointServer.updateContent(context.httpEndpoints());
    }

    /** Returns the settings that the plugins of the active Corefile registered. */
    public ServerContext context() {
        return context;
    }

    /** Returns the bound address of each listener. Plain DNS uses the same port for UDP and TCP. */
    public synchronized Map<ListenAddress, InetSocketAddress> boundAddresses() {
        return listeners.boundAddresses();
    }

    /** Returns the startup banner, with one line per zone, as in CoreDNS. */
    public synchronized String banner() {
        StringBuilder text = new StringBuilder();
        listeners.boundAddresses().entrySet().stream()
                .sorted(Comparator.comparing(bound -> bound.getKey().toString()))
                .forEach(bound -> {
                    ListenAddress planned = bound.getKey();
                    var actual =
                            new ListenAddress(
                                    planned.scheme(), planned.host(), bound.getValue().getPort());
                    text.append(StartupBanner.of(actual, context.zones(planned.toString())));
                });
        return text.toString();
    }

    /** Returns an in-process responder for an address, or empty if it has no listener. */
    public synchronized Optional<InProcessResponder> inProcessResponder(ListenAddress address) {
        return listeners.inProcessResponder(address);
    }

    /** Returns the addresses of the HTTP endpoints by plugin name. */
    public synchronized Map<String, InetSocketAddress> httpAddresses() {
        return endpointServer.boundAddresses();
    }

    /** Keeps answering for the {@code lameduck} period, then stops. */
    @Override
    public void close() {
        synchronized (this) {
            context.markStopping();
        }
        Duration lameduck = context.lameduck();
        if (lameduck.isPositive()) {
            try {
                Thread.sleep(lameduck);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        stop();
    }

    private synchronized void stop() {
        listeners.close();
        endpointServer.close();
        stopTasks(tasks);
        tasks = List.of();
    }

    private void reopenEndpoints(ServerContext source) throws IOException {
        endpointServer.close();
        endpointServer = HttpEndpointServer.open(source.httpEndpoints());
    }

    /**
     * The new listeners serve already, so a failure must not keep the other tasks from starting.
     */
    private void startInBackground(Supplier<AutoCloseable> task) {
        try {
            tasks.add(task.get());
        } catch (RuntimeException e) {
            log.error("event=dns-task-start-failed", e);
        }
    }

    private static void stopTasks(List<AutoCloseable> tasks) {
        for (AutoCloseable task : tasks) {
            try {
                task.close();
            } catch (Exception e) {
                log.warn("event=dns-task-close-failed", e);
            }
        }
    }

    private static List<String> endpointKeys(ServerContext serverContext) {
        return serverContext.httpEndpoints().stream()
                .map(endpoint -> endpoint.plugin() + " " + endpoint.address())
                .toList();
    }
}
