package dev.portolan.dns.server;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Directives;
import dev.portolan.dns.corefile.Problem;
import dev.portolan.dns.corefile.ServerBlock;
import dev.portolan.dns.corefile.ServerKey;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginList;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerParts;
import dev.portolan.dns.plugin.ServerParts.ServedBlock;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A builder that sets up the plugins of a Corefile and produces a {@link ServerPlan}. Collects all errors instead of stopping at the first.
 */
final class Planner {
    private final Services services;
    private final int dnsPort;
    private final String defaultHost;
    private final List<Problem> problems = new ArrayList<>();
    private final ServerParts parts = new ServerParts();
    private final Map<ListenAddress, Map<DomainName, List<ZoneRouter.Served>>> served =
            new LinkedHashMap<>();
    private final Claims claims = new Claims();
    private final Map<ListenAddress, Listening> listening = new HashMap<>();

    private Planner(Services services, int dnsPort, String defaultHost) {
        this.services = services;
        this.dnsPort = dnsPort;
        this.defaultHost = defaultHost;
    }

    /**
 * Builds the plan without opening sockets.
 * @param dnsPort the port for keys that have none
 * @param defaultHost the listen address for blocks without {@code bind}; empty for all addresses
 * @throws CorefileException with the errors of all directives
 */
    static ServerPlan plan(Corefile corefile, Services services, int dnsPort, String defaultHost) {
        var planner = new Planner(services, dnsPort, defaultHost);
        planner.parts.version(corefile::digest);
        corefile.blocks().forEach(planner::add);
        if (!planner.problems.isEmpty()) {
            throw new CorefileException(planner.problems);
        }
        Map<ListenAddress, ZoneRouter> routers = new LinkedHashMap<>();
        planner.served.forEach((address, zones) ->
                routers.put(address, new ZoneRouter(address.toString(), zones)));
        return new ServerPlan(routers, planner.listening, planner.parts);
    }

    private void add(ServerBlock definition) {
        String view = view(definition);
        parts.viewName(view);
        Map<Token, List<ServerKey>> keys = keys(definition);
        List<DomainName> zones =
                keys.values().stream().flatMap(List::stream).map(ServerKey::zone).toList();
        List<Plugin> plugins = plugins(definition, zones);
        var block =
                new ZoneRouter.Served(
                        new Block(plugins, parts.takeDescribed(), parts.takeTerms()),
                        parts.takeView());
        List<String> names = plugins.stream().map(Plugin::name).toList();
        UnaryOperator<Listening> how = parts.takeListening();
        parts.root(Path.of(""));
        parts.forgetOffers();
        List<String> hosts = parts.takeBindAddresses().orElse(List.of(defaultHost));
        keys.forEach((token, all) -> {
            for (ServerKey key : all) {
                for (ListenAddress address : addresses(token, key, hosts)) {
                    serve(token, key, address, block);
                    listen(token, key, address, how);
                    parts.served(new ServedBlock(address.toString(), key.zone(), view, names));
                }
            }
        });
    }

    /**
 * Returns the name of the block's view, or an empty string.
 */
    private static String view(ServerBlock definition) {
        return definition.named("view").stream()
                .flatMap(directive -> directive.words().stream())
                .findFirst()
                .orElse("");
    }

    private List<ListenAddress> addresses(Token token, ServerKey key, List<String> hosts) {
        Optional<ListenAddress.Scheme> scheme = ListenAddress.Scheme.find(key.transport());
        if (scheme.isEmpty()) {
            problem(token, key, ": " + key.transport() + " is not available");
            return List.of();
        }
        return hosts.stream()
                .map(host -> new ListenAddress(scheme.get(), host, key.port()))
                .toList();
    }

    /**
 * Applies a block's listener options. Conflicting TLS settings are an error, because an address has only one certificate.
 */
    private void listen(
            Token token, ServerKey key, ListenAddress address, UnaryOperator<Listening> how) {
        Listening before = listening.getOrDefault(address, Listening.DEFAULT);
        Listening after = how.apply(before);
        listening.put(address, after);
        if (address.scheme() != ListenAddress.Scheme.DNS
                && before.tls().isPresent()
                && !after.tls().equals(before.tls())) {
            problem(token, key, ": another server block of " + address + " has different TLS settings");
        }
    }

    private Map<Token, List<ServerKey>> keys(ServerBlock definition) {
        Map<Token, List<ServerKey>> keys = new LinkedHashMap<>();
        for (Token token : definition.keys()) {
            try {
                keys.put(token, ServerKey.parse(token.text(), dnsPort));
            } catch (IllegalArgumentException e) {
                problem(token, String.valueOf(e.getMessage()));
            }
        }
        return keys;
    }

    private void serve(Token token, ServerKey key, ListenAddress address, ZoneRouter.Served block) {
        served.computeIfAbsent(address, at -> new HashMap<>())
                .computeIfAbsent(key.zone(), zone -> new ArrayList<>())
                .add(block);
        if (block.view().isEmpty()) {
            var claim = new Claims.Claim(key.zone(), address);
            claims.take(claim)
                    .ifPresent(
                            conflict -> problem(token, "cannot serve " + claim + " - " + conflict));
        }
    }

    private void problem(Token token, ServerKey key, String what) {
        problem(token, "cannot serve " + key + what);
    }

    private void problem(Token token, String what) {
        problems.add(new Problem(token.file(), token.line(), what));
    }

    private List<Plugin> plugins(ServerBlock definition, List<DomainName> zones) {
        List<Plugin> plugins = new ArrayList<>();
        for (String name : Directives.ORDER) {
            List<Directive> directives = definition.named(name);
            if (!directives.isEmpty()) {
                plugin(name, directives, zones).ifPresent(plugins::add);
            }
        }
        return plugins;
    }

    private Optional<Plugin> plugin(
            String name, List<Directive> directives, List<DomainName> zones) {
        Optional<PluginSetup> setup = PluginList.find(name);
        if (setup.isEmpty()) {
            problems.addAll(directives.getFirst().problem(PluginList.refusal(name)).problems());
            return Optional.empty();
        }
        try {
            return setup.get().setUp(new SetupInput(directives, zones, services, parts));
        } catch (CorefileException e) {
            for (Problem problem : e.problems()) {
                problems.add(
                        new Problem(
                                problem.file(),
                                problem.line(),
                                "plugin/" + name + ": " + withoutPrefix(problem.message())));
            }
            return Optional.empty();
        }
    }

    private static String withoutPrefix(String message) {
        String prefix = "Error during parsing: ";
        return message.startsWith(prefix) ? message.substring(prefix.length()) : message;
    }
}
