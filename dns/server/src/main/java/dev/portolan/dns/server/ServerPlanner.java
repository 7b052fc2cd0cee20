package dev.portolan.dns.server;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.ServerBlock;
import dev.portolan.dns.corefile.ServerKey;
import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.ServerContext.ServedBlock;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;

/**
 * A builder that sets up the plugins of a Corefile and produces a {@link ServerPlan}. Collects all
 * errors instead of stopping at the first.
 */
final class ServerPlanner {
    /** Advice for users of unsupported directives, by directive name. */
    private static final Map<String, String> ALTERNATIVES =
            Map.of("on", "use your service manager to run commands at startup or shutdown");

    private final SequencedMap<String, PluginSetup> setups;
    private final PluginServices services;
    private final int dnsPort;
    private final String defaultHost;
    private final List<CorefileProblem> problems = new ArrayList<>();
    private final ServerContext context = new ServerContext();
    private final Map<ListenAddress, Map<DomainName, List<ZoneRouter.Candidate>>> chainsByAddress =
            new LinkedHashMap<>();
    private final ZoneConflicts zoneConflicts = new ZoneConflicts();
    private final Map<ListenAddress, ListenerOptions> listenerOptions = new HashMap<>();

    private ServerPlanner(
            SequencedMap<String, PluginSetup> setups,
            PluginServices services,
            int dnsPort,
            String defaultHost) {
        this.setups = new LinkedHashMap<>(setups);
        this.services = services;
        this.dnsPort = dnsPort;
        this.defaultHost = defaultHost;
    }

    /**
     * Builds the plan without opening sockets.
     *
     * @param setups the available plugins by directive name, in chain order
     * @param dnsPort the port for keys that have none
     * @param defaultHost the listen address for blocks without {@code bind}; empty for all
     *     addresses
     * @throws CorefileException with the errors of all directives
     */
    static ServerPlan plan(
            Corefile corefile,
            SequencedMap<String, PluginSetup> setups,
            PluginServices services,
            int dnsPort,
            String defaultHost) {
        var planner = new ServerPlanner(setups, services, dnsPort, defaultHost);
        planner.context.setCorefileDigest(corefile::digest);
        corefile.blocks().forEach(planner::addBlock);
        if (!planner.problems.isEmpty()) {
            throw new CorefileException(planner.problems);
        }
        Map<ListenAddress, ZoneRouter> routers = new LinkedHashMap<>();
        planner.chainsByAddress.forEach((address, zones) ->
                routers.put(address, new ZoneRouter(address.toString(), zones)));
        return new ServerPlan(routers, planner.listenerOptions, planner.context);
    }

    private void addBlock(ServerBlock definition) {
        String view = viewName(definition);
        context.setViewName(view);
        Map<CorefileToken, List<ServerKey>> keys = parseKeys(definition);
        List<DomainName> zones =
                keys.values().stream().flatMap(List::stream).map(ServerKey::zone).toList();
        List<Plugin> plugins = setUpPlugins(definition, zones);
        ServerContext.BlockSettings block = context.endBlock();
        var chain = new PluginChain(plugins, block.metadataZones(), block.options());
        var candidate = new ZoneRouter.Candidate(chain, block.viewFilter());
        List<String> names = plugins.stream().map(Plugin::name).toList();
        List<String> hosts = block.bindAddresses().orElse(List.of(defaultHost));
        keys.forEach((token, parsedKeys) -> {
            for (ServerKey key : parsedKeys) {
                for (ListenAddress address : addresses(token, key, hosts)) {
                    addRoute(token, key, address, candidate);
                    configureListener(token, key, address, block.listenerChanges());
                    context.addServedBlock(
                            new ServedBlock(address.toString(), key.zone(), view, names));
                }
            }
        });
    }

    /** Returns the name of the block's view, or an empty string. */
    private static String viewName(ServerBlock definition) {
        return definition.named("view").stream()
                .flatMap(directive -> directive.argValues().stream())
                .findFirst()
                .orElse("");
    }

    private List<ListenAddress> addresses(CorefileToken token, ServerKey key, List<String> hosts) {
        Optional<ListenAddress.Scheme> scheme = ListenAddress.Scheme.find(key.transport());
        if (scheme.isEmpty()) {
            addProblem(token, key, ": " + key.transport() + " is not available");
            return List.of();
        }
        return hosts.stream()
                .map(host -> new ListenAddress(scheme.get(), host, key.port()))
                .toList();
    }

    /**
     * Applies a block's listener options. Conflicting TLS settings are an error, because an address
     * has only one certificate.
     */
    private void configureListener(
            CorefileToken token,
            ServerKey key,
            ListenAddress address,
            Function<ListenerOptions, ListenerOptions> configure) {
        ListenerOptions before = listenerOptions.getOrDefault(address, ListenerOptions.DEFAULT);
        ListenerOptions after = configure.apply(before);
        listenerOptions.put(address, after);
        if (address.scheme() != ListenAddress.Scheme.DNS
                && before.tls().isPresent()
                && !after.tls().equals(before.tls())) {
            addProblem(
                    token,
                    key,
                    ": another server block of " + address + " has different TLS settings");
        }
    }

    private Map<CorefileToken, List<ServerKey>> parseKeys(ServerBlock definition) {
        Map<CorefileToken, List<ServerKey>> keys = new LinkedHashMap<>();
        for (CorefileToken token : definition.keys()) {
            try {
                keys.put(token, ServerKey.parse(token.text(), dnsPort));
            } catch (IllegalArgumentException e) {
                addProblem(token, String.valueOf(e.getMessage()));
            }
        }
        return keys;
    }

    private void addRoute(
            CorefileToken token,
            ServerKey key,
            ListenAddress address,
            ZoneRouter.Candidate candidate) {
        chainsByAddress
                .computeIfAbsent(address, _ -> new HashMap<>())
                .computeIfAbsent(key.zone(), zone -> new ArrayList<>())
                .add(candidate);
        if (candidate.view().isEmpty()) {
            var binding = new ZoneConflicts.ZoneBinding(key.zone(), address);
            zoneConflicts
                    .register(binding)
                    .ifPresent(conflict ->
                            addProblem(token, "cannot serve " + binding + " - " + conflict));
        }
    }

    private void addProblem(CorefileToken token, ServerKey key, String message) {
        addProblem(token, "cannot serve " + key + message);
    }

    private void addProblem(CorefileToken token, String message) {
        problems.add(new CorefileProblem(token.file(), token.line(), message));
    }

    private List<Plugin> setUpPlugins(ServerBlock definition, List<DomainName> zones) {
        List<Plugin> plugins = new ArrayList<>();
        Set<String> unsupported = new LinkedHashSet<>(definition.directives().keySet());
        setups.forEach((name, setup) -> {
            if (unsupported.remove(name)) {
                setUpPlugin(name, setup, definition.named(name), zones).ifPresent(plugins::add);
            }
        });
        unsupported.forEach(name -> rejectUnsupported(name, definition));
        return plugins;
    }

    private void rejectUnsupported(String name, ServerBlock definition) {
        String advice = ALTERNATIVES.containsKey(name) ? ": " + ALTERNATIVES.get(name) : "";
        String message = "plugin/" + name + ": not available in Portolan" + advice;
        problems.addAll(definition.named(name).getFirst().error(message).problems());
    }

    private Optional<Plugin> setUpPlugin(
            String name, PluginSetup setup, List<Directive> directives, List<DomainName> zones) {
        try {
            return setup.setUp(new SetupInput(directives, zones, services, context));
        } catch (CorefileException e) {
            for (CorefileProblem problem : e.problems()) {
                problems.add(
                        new CorefileProblem(
                                problem.file(),
                                problem.line(),
                                "plugin/" + name + ": " + problem.message()));
            }
            return Optional.empty();
        }
    }
}
