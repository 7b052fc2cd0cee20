package dev.portolan.config;

import dev.portolan.model.net.HostPort;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The parser and validator of the daemon's settings, which also defines their defaults and ranges.
 * It does no I/O: the caller supplies the file's text, the environment and the flags.
 */
public final class ConfigReader {
    private static final int MAX_DNS_NAME_LENGTH = 253;
    private static final int MAX_PORT = 65_535;

    private static final String DNS_LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final int MAX_REPLIES_PER_SECOND = 1_000_000;
    private static final Set<Integer> CLUSTER_SIZES = new TreeSet<>(Set.of(1, 3, 5));

    private final List<ConfigProblem> problems = new ArrayList<>();
    private final SettingsReader settings;

    private ConfigReader(ConfigSources sources) {
        this.settings = new SettingsReader(sources, problems);
    }

    /** Returns the validated settings, or every problem that was found. */
    public static ConfigResult read(ConfigSources sources) {
        ConfigReader reader = new ConfigReader(sources);
        PortolanConfig config = reader.config();
        reader.settings.reportUnknownKeys();
        return reader.problems.isEmpty()
                ? new ConfigResult.Valid(config)
                : new ConfigResult.Invalid(reader.problems);
    }

    /** Returns the text of a settings file that is equivalent to valid {@code --set} flags. */
    public static String toSettingsFile(Map<String, String> flags) {
        ConfigReader reader = new ConfigReader(new ConfigSources("", "", Map.of(), flags));
        var _ = reader.config();
        Map<String, Object> values = new TreeMap<>(flags);
        values.putAll(reader.settings.overriddenLists());
        return YamlSettings.render(values);
    }

    private PortolanConfig config() {
        PortolanConfig.Node node = node();
        PortolanConfig.Api api = api(node.dataDir());
        return new PortolanConfig(
                node,
                control(node.name()),
                storage(),
                api,
                grpc(),
                console(api.listen()),
                new PortolanConfig.Xds(settings.hostPortOrOff("xds.listen", Optional.empty())),
                fairness(),
                new SecurityConfigReader(settings).read(),
                dns(),
                members(),
                inventory(),
                new PortolanConfig.Alerts(
                        settings.number(
                                "alerts.maxMembersPercent",
                                PortolanConfig.Alerts.DEFAULTS.maxMembersPercent(),
                                0,
                                100)),
                volumes(),
                telemetry());
    }

    private PortolanConfig.Node node() {
        String name = dnsLabel("node.name", "portolan-1");
        return new PortolanConfig.Node(name, settings.path("node.dataDir", "/var/lib/portolan"));
    }

    private PortolanConfig.Control control(String nodeName) {
        HostPort raft = settings.hostPort("control.raft", "127.0.0.1:7443");
        List<PortolanConfig.Peer> peers = new ArrayList<>();
        for (String element : settings.elementKeys("control.peers")) {
            Optional<String> name = settings.required(element + ".name", text -> text);
            Optional<HostPort> address = settings.required(element + ".address", HostPort::parse);
            if (name.isPresent() && address.isPresent()) {
                peers.add(new PortolanConfig.Peer(name.get(), address.get()));
            }
        }
        boolean join = settings.booleanValue("control.join");
        var engineSettings = new EngineConfigReader(settings);
        PortolanConfig.Engine engine = engineSettings.engine();
        engineSettings.checkMembership(engine, !peers.isEmpty(), join);
        if (join) {
            checkJoin(nodeName, peers);
        } else {
            checkPeers(nodeName, peers);
        }
        Duration electionTimeout =
                settings.duration(
                        "control.electionTimeout",
                        Duration.ofMillis(1500),
                        Duration.ofMillis(200),
                        Duration.ofSeconds(30));
        Duration heartbeat =
                settings.duration(
                        "control.heartbeat",
                        Duration.ofMillis(250),
                        Duration.ofMillis(20),
                        Duration.ofSeconds(10));
        if (heartbeat.multipliedBy(3).compareTo(electionTimeout) > 0) {
            settings.reportProblem(
                    "control.heartbeat",
                    "must be at most a third of control.electionTimeout, or elections never end");
        }
        int history = settings.number("control.history", 100_000, 1_000, 10_000_000);
        int historyMegabytes = settings.number("control.historyMegabytes", 64, 1, 1_000_000);
        int requestsPerClient = settings.number("control.requestsPerClient", 1024, 64, 1_000_000);
        return new PortolanConfig.Control(
                engine,
                engineSettings.etcd(engine),
                raft,
                peers,
                join,
                electionTimeout,
                heartbeat,
                history,
                historyMegabytes,
                requestsPerClient,
                nodeTls());
    }

    private Optional<PortolanConfig.NodeTls> nodeTls() {
        Map<String, Optional<Path>> files = new LinkedHashMap<>();
        for (String file : List.of("certificate", "key", "authority")) {
            files.put("control.tls." + file, settings.optionalPath("control.tls." + file));
        }
        List<Path> configured = files.values().stream().flatMap(Optional::stream).toList();
        if (configured.isEmpty()) {
            return Optional.empty();
        }
        if (configured.size() == files.size()) {
            return Optional.of(
                    new PortolanConfig.NodeTls(
                            configured.get(0), configured.get(1), configured.get(2)));
        }
        files.forEach((key, file) -> {
            if (file.isEmpty()) {
                settings.reportProblem(
                        key,
                        "is missing: set all of "
                                + String.join(", ", files.keySet())
                                + ", or none to use the certificate authority in api.pki");
            }
        });
        return Optional.empty();
    }

    private void checkPeers(String nodeName, List<PortolanConfig.Peer> peers) {
        if (peers.isEmpty()) {
            return;
        }
        if (!CLUSTER_SIZES.contains(peers.size())) {
            settings.reportProblem(
                    "control.peers", "a control cluster has 1, 3 or 5 nodes, not " + peers.size());
        }
        checkPeerNames(nodeName, peers);
    }

    /**
     * Checks the settings of a joining node. Any cluster size is allowed, because nodes are added
     * one at a time.
     */
    private void checkJoin(String nodeName, List<PortolanConfig.Peer> peers) {
        // The name must be explicit: the default is probably taken by the first node.
        var _ = settings.required("node.name", text -> text);
        checkPeerNames(nodeName, peers);
        if (peers.stream().allMatch(peer -> peer.name().equals(nodeName))) {
            settings.reportProblem(
                    "control.peers", "must include a running node to join: {name, address}");
        }
    }

    private void checkPeerNames(String nodeName, List<PortolanConfig.Peer> peers) {
        if (peers.stream().noneMatch(peer -> peer.name().equals(nodeName))) {
            settings.reportProblem("control.peers", "must include this node, " + nodeName);
        }
        if (peers.stream().map(PortolanConfig.Peer::name).distinct().count() < peers.size()) {
            settings.reportProblem("control.peers", "lists a node twice");
        }
    }

    private PortolanConfig.Api api(Path dataDir) {
        List<PortolanConfig.Token> tokens = new ArrayList<>();
        for (String element : settings.elementKeys("api.tokens")) {
            Optional<Path> file = settings.required(element + ".tokenFile", Path::of);
            Optional<String> user = settings.required(element + ".user", text -> text);
            List<String> groups = settings.textList(element + ".groups");
            if (file.isPresent() && user.isPresent()) {
                tokens.add(new PortolanConfig.Token(file.get(), user.get(), groups));
            }
        }
        return new PortolanConfig.Api(
                settings.hostPort("api.listen", "0.0.0.0:8443"),
                settings.path("api.pki", dataDir.resolve("pki").toString()),
                serverNames(),
                tokens);
    }

    private List<String> serverNames() {
        List<String> names = settings.textList("api.names");
        for (String name : names) {
            if (!isHost(name)) {
                settings.reportProblem(
                        "api.names",
                        "\""
                                + name
                                + "\" is not a DNS name or an IP address: write it without a"
                                + " scheme, brackets or a port");
            }
        }
        return names;
    }

    private static boolean isHost(String name) {
        if (!name.contains(":") && !name.matches("[0-9.]+")) {
            return name.length() <= MAX_DNS_NAME_LENGTH && name.matches("(\\*\\.)?\\w[\\w.-]*");
        }
        try {
            // The JDK also accepts abbreviations such as 10.1, brackets and zones. Certificates do
            // not.
            var _ = InetAddress.ofLiteral(name);
            return name.matches("(\\d+\\.){3}\\d+|[\\p{XDigit}:]*:[\\p{XDigit}:.]+");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private PortolanConfig.Fairness fairness() {
        PortolanConfig.Fairness defaults = PortolanConfig.Fairness.DEFAULT;
        return new PortolanConfig.Fairness(
                settings.number("fairness.cpuPercent", defaults.cpuPercent(), 1, 100),
                settings.duration(
                        "fairness.cpuBurst",
                        defaults.cpuBurst(),
                        Duration.ofSeconds(1),
                        Duration.ofHours(1)),
                settings.number("fairness.watches", defaults.watches(), 64, 10_000));
    }

    private PortolanConfig.Grpc grpc() {
        return new PortolanConfig.Grpc(settings.hostPort("grpc.listen", "0.0.0.0:8444"));
    }

    /** Nodes that share a host move their API ports, and would collide on the console's default. */
    private PortolanConfig.Console console(HostPort api) {
        return new PortolanConfig.Console(
                settings.hostPortOrOff(
                        "console.listen",
                        api.port() == 8443
                                ? Optional.of(new HostPort(api.host(), 8445))
                                : Optional.empty()));
    }

    private PortolanConfig.Dns dns() {
        return new PortolanConfig.Dns(
                settings.optionalPath("dns.corefile"),
                nearestMember(),
                settings.hostPort("dns.listen", "0.0.0.0:1053"),
                settings.hostPort("dns.health", "0.0.0.0:8080"),
                settings.hostPort("dns.ready", "0.0.0.0:8181"),
                settings.hostPort("dns.metrics", "127.0.0.1:9153"),
                new PortolanConfig.DnsUdp(
                        settings.booleanValue("dns.udp.cookies"),
                        settings.optionalPath("dns.udp.cookieSecretFile"),
                        settings.number("dns.udp.repliesPerSecond", 0, 0, MAX_REPLIES_PER_SECOND)),
                settings.duration(
                        "dns.slowStart",
                        Duration.ofSeconds(30),
                        Duration.ZERO,
                        Duration.ofHours(1)),
                settings.textList("dns.globalZones"));
    }

    private Optional<String> nearestMember() {
        String near = settings.text("dns.near", "");
        if (!near.isEmpty() && !near.matches(DNS_LABEL)) {
            settings.reportProblem(
                    "dns.near",
                    "\""
                            + near
                            + "\" is not a valid member cluster name: use lower-case letters,"
                            + " digits and '-'");
            return Optional.empty();
        }
        return near.isEmpty() ? Optional.empty() : Optional.of(near);
    }

    private PortolanConfig.Members members() {
        return new PortolanConfig.Members(
                settings.duration(
                        "members.unreachableAfter",
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(1),
                        Duration.ofHours(1)),
                settings.duration(
                        "members.observe",
                        Duration.ofSeconds(10),
                        Duration.ofMillis(200),
                        Duration.ofMinutes(10)));
    }

    private PortolanConfig.Inventory inventory() {
        var defaults = PortolanConfig.Inventory.DEFAULTS;
        return new PortolanConfig.Inventory(
                dnsLabel("inventory.namespace", defaults.namespace()),
                dnsLabel("inventory.clusterSet", defaults.clusterSet()),
                dnsLabel("inventory.accessProvider", defaults.accessProvider()));
    }

    private String dnsLabel(String key, String defaultValue) {
        String name = settings.text(key, defaultValue);
        if (!name.matches(DNS_LABEL)) {
            settings.reportProblem(
                    key,
                    "\"" + name + "\" is not a DNS label: use lower-case letters, digits and '-'");
        }
        return name;
    }

    private PortolanConfig.Telemetry telemetry() {
        return new PortolanConfig.Telemetry(
                traceCollector(),
                settings.read("telemetry.logFormat", LogFormat.TEXT, LogFormat::parse),
                settings.booleanValue("telemetry.history"));
    }

    private Optional<URI> traceCollector() {
        String traces = settings.text("telemetry.traces", "");
        if (traces.isEmpty()) {
            return Optional.empty();
        }
        try {
            URI url = new URI(traces);
            if (url.getHost() != null
                    && url.getUserInfo() == null
                    && url.getPort() <= MAX_PORT
                    && url.getScheme() != null
                    && List.of("http", "https").contains(url.getScheme())) {
                return Optional.of(url);
            }
        } catch (URISyntaxException e) {
            // Reported below, like a URL that parses but is not HTTP.
        }
        // The URL is not repeated, because it may contain a password.
        settings.reportProblem(
                "telemetry.traces",
                "is not a collector URL: write http://HOST:4318/v1/traces, without a user or"
                        + " password");
        return Optional.empty();
    }

    private PortolanConfig.Storage storage() {
        var defaults = PortolanConfig.Storage.forHeap(Runtime.getRuntime().maxMemory());
        return new PortolanConfig.Storage(
                storageLimit("storage.namespace", defaults.namespace()),
                storageLimit("storage.total", defaults.total()));
    }

    private PortolanConfig.StorageLimit storageLimit(
            String key, PortolanConfig.StorageLimit defaults) {
        return new PortolanConfig.StorageLimit(
                settings.number(key + ".objects", defaults.objects(), 1, 100_000_000),
                settings.number(key + ".megabytes", defaults.megabytes(), 1, 1_000_000));
    }

    private PortolanConfig.Volumes volumes() {
        return new PortolanConfig.Volumes(
                settings.duration(
                        "volumes.drift",
                        Duration.ofSeconds(1),
                        Duration.ofMillis(100),
                        Duration.ofMinutes(1)));
    }
}
