package dev.portolan.simulator;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.simulator.cluster.BootstrapObjects;
import dev.portolan.simulator.cluster.ControllerLoop;
import dev.portolan.simulator.cluster.PauseLock;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.cluster.VolumePaths;
import dev.portolan.simulator.journal.PodJournals;
import dev.portolan.simulator.network.CloudRegion;
import dev.portolan.simulator.network.SimulatedNetwork;

import io.vertx.core.Vertx;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;

/**
 * One simulated member cluster: a Kubernetes API over an in-memory store, controllers, volumes
 * backed by real directories, and a gateway, all behind the simulated network.
 *
 * <p>A test can pause it, as with SIGSTOP, or kill and restart it, as in a power loss. Objects and
 * volumes survive both. Thread-safe.
 */
public final class SimulatedCluster implements AutoCloseable {
    private static final int API_PORT = 6443;
    private static final int GATEWAY_PORT = 8080;
    private static final int TOKEN_BYTES = 24;
    private static final Logger LOG = LoggerFactory.getLogger(SimulatedCluster.class);

    private enum Lifecycle {
        RUNNING,
        PAUSED,
        KILLED
    }

    private final SimulatedMemberSpec spec;
    private final boolean fixedPorts;
    private final String address;
    private final SimulatedNetwork network;
    private final InstantSource clock;
    private final InMemoryStore store = new InMemoryStore();
    private final VolumePaths paths;
    private final CertificateAuthority certificateAuthority;
    private final String adminToken;
    private final PauseLock pauseLock = new PauseLock();
    private final ControllerLoop controllers;
    private final PodJournals journals;
    private final SimulatedMetricsServer metrics;
    private final SimulatedClusterDriver driver;
    private final ApiServer apiServer;
    private final GatewayServer gatewayServer;
    private final InetSocketAddress apiAddress;
    private final InetSocketAddress gatewayAddress;
    private final Map<Integer, InetSocketAddress> exposed = new HashMap<>(); // guarded by itself
    private final List<MemberProgram> programs = new CopyOnWriteArrayList<>();
    private volatile Duration answerDelay = Duration.ZERO;
    private Lifecycle lifecycle = Lifecycle.RUNNING; // guarded by this

    /**
     * Starts a member, and returns once its API is listening.
     *
     * @param directory the root directory of its volumes
     * @param random the source of tokens and UIDs; must be thread-safe
     */
    SimulatedCluster(
            SimulatedMemberSpec spec,
            SimulatedFleetSpec fleet,
            Path directory,
            SimulatedNetwork network,
            Vertx vertx,
            InstantSource clock,
            RandomGenerator random) {
        this.spec = spec;
        this.fixedPorts = fleet.fixedPorts();
        this.network = network;
        this.clock = clock;
        String prefix = fleet.addressPrefix(spec);
        address = prefix + ".1";
        paths = new VolumePaths(directory);
        network.join(spec.name(), spec.location(), prefix);
        certificateAuthority = CertificateAuthority.inMemory(spec.name() + "-ca", clock);
        adminToken = randomToken(random);
        metrics = new SimulatedMetricsServer(store, clock);
        var options =
                ApiServerOptions.of(spec.name().value(), address, 0, certificateAuthority)
                        .withTokens(
                                new BearerTokens(
                                        Map.of(
                                                adminToken,
                                                UserIdentity.administrator("portolan-admin"))))
                        .withAddedRoutes(metrics.routes())
                        .withInterceptor((_, _, stored) -> {
                            Uninterruptibles.sleepUninterruptibly(answerDelay);
                            return stored.get();
                        })
                        .withGarbageCollection();
        BootstrapObjects.of(spec, options.kubernetesVersion(), clock.instant())
                .forEach(store::write);
        controllers = new ControllerLoop(spec, store, paths, prefix);
        journals = new PodJournals(spec.name(), paths, pauseLock, clock);
        apiServer =
                ApiServer.start(
                        vertx,
                        options,
                        store,
                        new KindCatalog(KindRegistry.member(), store),
                        clock,
                        random);
        gatewayServer = GatewayServer.start(vertx, address);
        apiAddress = expose(API_PORT, new InetSocketAddress(address, apiServer.port()));
        gatewayAddress = expose(GATEWAY_PORT, new InetSocketAddress(address, gatewayServer.port()));
        driver =
                new SimulatedClusterDriver(
                        spec.name(), store, controllers, journals, pauseLock, clock);
        driver.start();
        LOG.info("event=member-started member={} api={}", spec.name(), apiUrl());
    }

    public ClusterName name() {
        return spec.name();
    }

    public CloudRegion cloudRegion() {
        return spec.location();
    }

    public SimulatedMemberSpec spec() {
        return spec;
    }

    /**
     * Returns the address of the member's listeners, which its programs also use as their source
     * address.
     */
    public String address() {
        return address;
    }

    /** Returns the member's address range in CIDR notation. */
    public String addressRange() {
        return address.substring(0, address.lastIndexOf('.')) + ".0/24";
    }

    /** Returns the API server's {@code https://address:port} on the simulated network. */
    public String apiUrl() {
        return "https://" + address + ":" + apiAddress.getPort();
    }

    /** Returns the probe endpoint, where {@code GET /healthz} responds with 200. */
    public Gateway gateway() {
        return new Gateway(address, gatewayAddress.getPort());
    }

    /** Returns the PEM certificate of the authority that signed the API server's certificate. */
    public String caCertificate() {
        return certificateAuthority.certificatePem();
    }

    /** Returns a bearer token with full permissions on this member. */
    public String adminToken() {
        return adminToken;
    }

    /** Returns an administrator's kubeconfig for this member. */
    public Kubeconfig kubeconfig() {
        return new Kubeconfig(
                name().value(), apiUrl(), caCertificate(), new Kubeconfig.Token(adminToken));
    }

    /** Returns the backing store, for tests that bypass the API and the network. */
    public ResourceStore store() {
        return store;
    }

    /** Returns the directory of a claim's volume, which may not exist yet. */
    public Path claimDirectory(Namespace namespace, String claim) {
        return paths.claim(namespace, claim);
    }

    /**
     * Installs the gate for volume writes; by default all writes are permitted. The gate stays
     * installed across a kill, so the program that owns it must close it when it stops.
     */
    public void setWriteGate(WriteGate gate) {
        journals.setWriteGate(gate);
    }

    /** Sets the CPU and memory usage that the member reports for its running pods from now on. */
    public void setPodLoad(PodLoad load) {
        metrics.setLoad(load);
    }

    /** Makes the API server wait for this long before it handles each request for objects. */
    public void setAnswerDelay(Duration delay) {
        answerDelay = delay;
    }

    /** Returns the number of simulated pods' volume writes that the gate has denied. */
    public long deniedWrites() {
        return journals.deniedCount();
    }

    /**
     * Publishes a program's listener on the simulated network. Exposing the same port again, as
     * after a restart, keeps the published address.
     *
     * @param port the port to publish; an ephemeral one is used unless the fleet has fixed ports
     * @param backend the listener's real address
     * @return the address that clients connect to
     */
    public InetSocketAddress expose(int port, InetSocketAddress backend) {
        synchronized (exposed) {
            var listen = new InetSocketAddress(address, fixedPorts ? port : 0);
            InetSocketAddress previous = exposed.get(port);
            if (previous != null) {
                network.withdraw(previous);
                listen = previous;
            }
            InetSocketAddress exposedAddress = network.expose(spec.name(), listen, backend);
            exposed.put(port, exposedAddress);
            return exposedAddress;
        }
    }

    /** Runs a program in this member, now and after each restart, until the member is closed. */
    public synchronized void install(MemberProgram program) {
        programs.add(program);
        if (lifecycle != Lifecycle.KILLED) {
            program.start(this);
        }
    }

    /**
     * Calls {@code tick} every {@value SimulatedClusterDriver#TICK_MILLIS} ms while the member
     * runs; it must not block.
     */
    public void onTick(Runnable tick) {
        driver.onTick(tick);
    }

    /** Returns true if the member is neither paused nor killed. */
    public boolean isRunning() {
        return pauseLock.isRunning();
    }

    /** Blocks while the member is paused or killed. */
    public void awaitRunning() throws InterruptedException {
        pauseLock.awaitRunning();
    }

    /**
     * Suspends all work between two steps and freezes the member's connections. Clocks keep
     * running.
     */
    public synchronized void pause() throws InterruptedException {
        requireState(Lifecycle.RUNNING, "paused");
        lifecycle = Lifecycle.PAUSED;
        network.setFrozen(name(), true);
        suspendSteps("pause");
    }

    /**
     * Stops or continues the controllers, while the API serves on. They visit all objects after
     * each change, so a bulk load is much cheaper without them.
     */
    public void setControllersRunning(boolean running) {
        driver.setControllersRunning(running);
    }

    /** Resumes a paused member. */
    public synchronized void resume() {
        requireState(Lifecycle.PAUSED, "resumed");
        lifecycle = Lifecycle.RUNNING;
        LOG.info("event=member-resumed member={}", name());
        pauseLock.resume();
        network.setFrozen(name(), false);
    }

    /** Simulates a power loss: resets connections and stops all programs. */
    public synchronized void kill() throws InterruptedException {
        if (lifecycle == Lifecycle.KILLED) {
            throw new IllegalStateException(name() + " is already killed");
        }
        lifecycle = Lifecycle.KILLED;
        network.setDown(name(), true);
        network.setFrozen(name(), false);
        suspendSteps("kill");
        journals.close();
        programs.forEach(MemberProgram::stop);
    }

    /** Restarts a killed member, including its pods and programs. */
    public synchronized void restart() {
        requireState(Lifecycle.KILLED, "restarted");
        lifecycle = Lifecycle.RUNNING;
        LOG.info("event=member-restarted member={}", name());
        controllers.afterPowerLoss(clock.instant());
        pauseLock.resume();
        network.setDown(name(), false);
        programs.forEach(program -> program.start(this));
    }

    @Override
    public synchronized void close() {
        if (lifecycle != Lifecycle.KILLED) {
            programs.forEach(MemberProgram::stop);
        }
        driver.close();
        journals.close();
        apiServer.close();
        gatewayServer.close();
        store.close();
    }

    private void suspendSteps(String reason) throws InterruptedException {
        if (!pauseLock.pause()) {
            LOG.warn("event=member-step-still-running member={} reason={}", name(), reason);
        }
        LOG.info("event=member-suspended member={} reason={}", name(), reason);
    }

    private void requireState(Lifecycle expected, String action) {
        if (lifecycle != expected) {
            throw new IllegalStateException(
                    name() + " is " + lifecycle + " and cannot be " + action);
        }
    }

    private static String randomToken(RandomGenerator random) {
        byte[] bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
