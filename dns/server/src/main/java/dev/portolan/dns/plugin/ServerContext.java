package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The server configuration that plugins contribute during setup: listener options, HTTP endpoints,
 * readiness checks and background tasks. There is one instance per loaded Corefile.
 *
 * <p>Setup runs on one thread, block by block. {@link #endBlock} separates the blocks.
 */
public final class ServerContext {
    private Optional<List<String>> bindAddresses = Optional.empty();
    private String viewName = "";
    private Optional<Predicate<Request>> viewFilter = Optional.empty();
    private List<DomainName> metadataZones = List.of();
    private Function<ListenerOptions, ListenerOptions> listenerChanges = Function.identity();
    private ServerBlockOptions blockOptions = ServerBlockOptions.DEFAULT;
    private final List<ServedBlock> servedBlocks = new ArrayList<>();
    private Path root = Path.of("");
    private final ZoneChangeNotifier zoneChanges = new ZoneChangeNotifier();
    private final Map<String, HttpEndpoint> httpEndpoints = new LinkedHashMap<>();
    private final Map<String, BooleanSupplier> readiness = new LinkedHashMap<>();
    private final List<Supplier<AutoCloseable>> tasks = new ArrayList<>();
    private final List<Supplier<AutoCloseable>> startupTasks = new ArrayList<>();
    private Map<Class<?>, Object> sharedObjects = new HashMap<>();
    private Optional<ReloadSchedule> reloadSchedule = Optional.empty();
    private Supplier<String> corefileDigest = () -> "";
    private boolean federated;
    private Duration lameduck = Duration.ZERO;
    private volatile boolean stopping;

    /** The response of an HTTP endpoint. */
    public record HttpContent(int status, String contentType, String body) {
        public static HttpContent text(int status, String body) {
            return new HttpContent(status, "text/plain; charset=utf-8", body);
        }
    }

    /**
     * A plugin's HTTP endpoint, such as {@code /health}.
     *
     * @param address the listen address; port 0 picks a free port
     */
    public record HttpEndpoint(
            String plugin, InetSocketAddress address, String path, Supplier<HttpContent> content) {}

    /**
     * A server block for one zone on one listener.
     *
     * @param server the listener label
     * @param viewName the view name; empty if the block has no view
     * @param plugins the names of the plugins in the chain
     */
    public record ServedBlock(
            String server, DomainName zone, String viewName, List<String> plugins) {
        public ServedBlock {
            plugins = List.copyOf(plugins);
        }
    }

    /** The settings that the plugins of one server block have contributed. */
    public record BlockSettings(
            Optional<List<String>> bindAddresses,
            Optional<Predicate<Request>> viewFilter,
            List<DomainName> metadataZones,
            Function<ListenerOptions, ListenerOptions> listenerChanges,
            ServerBlockOptions options) {}

    /** The polling interval for the Corefile, and its maximum random deviation. */
    public record ReloadSchedule(Duration interval, Duration jitter) {}

    /**
     * Restricts the current block to these addresses. With an empty list, the block is not served.
     */
    public void bind(List<String> addresses) {
        bindAddresses = Optional.of(List.copyOf(addresses));
    }

    /** Returns the bind addresses of the current block, or an empty list if it is unrestricted. */
    public List<String> bindAddresses() {
        return bindAddresses.orElse(List.of());
    }

    /** Sets the view name of the current block; empty if it has no view. */
    public void setViewName(String name) {
        viewName = name;
    }

    /** Returns the view name of the current block, for the {@code view} metric label. */
    public String viewName() {
        return viewName;
    }

    /** Restricts the current block to matching requests. Other blocks for the zone get the rest. */
    public void setViewFilter(Predicate<Request> filter) {
        viewFilter = Optional.of(filter);
    }

    /** Makes the plugins of the current block add metadata to queries in these zones. */
    public void enableMetadata(List<DomainName> zones) {
        metadataZones = List.copyOf(zones);
    }

    /** Adds a change to the listener options of the current block's addresses. */
    public void configureListeners(UnaryOperator<ListenerOptions> change) {
        listenerChanges = listenerChanges.andThen(change);
    }

    /** Changes the options of the current block. */
    public void configureBlock(UnaryOperator<ServerBlockOptions> change) {
        blockOptions = change.apply(blockOptions);
    }

    /** Returns the settings of the current block, and resets them for the next. */
    public BlockSettings endBlock() {
        var settings =
                new BlockSettings(
                        bindAddresses, viewFilter, metadataZones, listenerChanges, blockOptions);
        bindAddresses = Optional.empty();
        viewFilter = Optional.empty();
        metadataZones = List.of();
        listenerChanges = Function.identity();
        blockOptions = ServerBlockOptions.DEFAULT;
        root = Path.of("");
        sharedObjects = new HashMap<>();
        return settings;
    }

    public void addServedBlock(ServedBlock block) {
        servedBlocks.add(block);
    }

    /**
     * Returns an entry per block, zone and listener. The list is complete by the time tasks start.
     */
    public List<ServedBlock> servedBlocks() {
        return List.copyOf(servedBlocks);
    }

    /** Returns the zones of the listener with the given label. */
    public Set<String> zones(String address) {
        return servedBlocks.stream()
                .filter(block -> block.server().equals(address))
                .map(block -> block.zone().toString())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Sets the base directory for relative paths in the current block. */
    public void setRoot(Path directory) {
        root = directory;
    }

    public Path root() {
        return root;
    }

    /**
     * Returns the notifier through which zone plugins announce new versions to the {@code transfer}
     * plugin.
     */
    public ZoneChangeNotifier zoneChanges() {
        return zoneChanges;
    }

    /** Makes an object available to the other plugins of the current block. */
    public <T> void share(Class<T> type, T value) {
        sharedObjects.put(type, value);
    }

    /**
     * Returns a supplier of an object that another plugin of the current block shares. Call the
     * supplier at query time, because that plugin may be set up later.
     */
    public <T> Supplier<Optional<T>> shared(Class<T> type) {
        Map<Class<?>, Object> blockObjects = sharedObjects;
        return () -> Optional.ofNullable(blockObjects.get(type)).map(type::cast);
    }

    /**
     * Registers an HTTP endpoint, unless the plugin already has one at that address.
     *
     * @return true if it was added
     */
    public boolean addHttpEndpoint(HttpEndpoint endpoint) {
        return httpEndpoints.putIfAbsent(endpoint.plugin() + " " + endpoint.address(), endpoint)
                == null;
    }

    /** Adds a readiness check. The server is ready only while all checks pass. */
    public void readyWhen(String plugin, BooleanSupplier ready) {
        readiness.merge(
                plugin,
                ready,
                (first, second) -> () -> first.getAsBoolean() && second.getAsBoolean());
    }

    /**
     * Registers an action to run once before the first query. Validating a Corefile does not run
     * it.
     */
    public void beforeServing(Runnable action) {
        addStartupTask(() -> {
            action.run();
            return () -> {};
        });
    }

    /**
     * Registers a background task that runs while this Corefile is active. It starts after the
     * tasks of the previous Corefile have stopped, so it may own global state such as a gauge.
     */
    public void addTask(Supplier<AutoCloseable> start) {
        tasks.add(start);
    }

    /**
     * Like {@link #addTask}, but starts the task before this Corefile serves its first query.
     * Starting may block for a bounded time.
     */
    public void addStartupTask(Supplier<AutoCloseable> start) {
        startupTasks.add(start);
    }

    /** Sets the time for which the server keeps answering after shutdown begins. */
    public void setLameduck(Duration duration) {
        lameduck = duration;
    }

    public Duration lameduck() {
        return lameduck;
    }

    /** Marks the start of shutdown and of the lameduck period. */
    public void markStopping() {
        stopping = true;
    }

    /** Returns true once shutdown has begun. */
    public boolean isStopping() {
        return stopping;
    }

    /**
     * Sets the source of the {@link dev.portolan.dns.corefile.Corefile#digest} that identifies this
     * configuration.
     */
    public void setCorefileDigest(Supplier<String> digest) {
        corefileDigest = digest;
    }

    public String corefileDigest() {
        return corefileDigest.get();
    }

    /**
     * Records that a plugin answers from the service catalog, the local copy of all exported
     * services. The server must then watch the control cluster to keep it current.
     */
    public void markFederated() {
        federated = true;
    }

    public boolean isFederated() {
        return federated;
    }

    public void setReloadSchedule(ReloadSchedule schedule) {
        reloadSchedule = Optional.of(schedule);
    }

    public List<HttpEndpoint> httpEndpoints() {
        return List.copyOf(httpEndpoints.values());
    }

    /** Returns the names of the plugins that are not ready. */
    public List<String> unreadyPlugins() {
        return readiness.entrySet().stream()
                .filter(entry -> !entry.getValue().getAsBoolean())
                .map(Map.Entry::getKey)
                .toList();
    }

    public List<Supplier<AutoCloseable>> tasks() {
        return List.copyOf(tasks);
    }

    public List<Supplier<AutoCloseable>> startupTasks() {
        return List.copyOf(startupTasks);
    }

    public Optional<ReloadSchedule> reloadSchedule() {
        return reloadSchedule;
    }
}
