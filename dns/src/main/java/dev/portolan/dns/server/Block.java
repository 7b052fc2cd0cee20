package dev.portolan.dns.server;

import dev.portolan.dns.plugin.BlockTerms;
import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.RepeatCounter;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The chained plugins of one server block. Shared by all zones and listeners of the block, and thread-safe.
 */
final class Block {
    private static final Logger log = LoggerFactory.getLogger(Block.class);

    private final Handler chain;
    private final List<Plugin> plugins;
    private final List<DomainName> described;
    private final BlockTerms terms;
    private final List<Plugin> observers;
    private final List<Plugin> repeatObservers;
    private final boolean mayBlock;
    private final boolean servesChaos;
    private final boolean isSteady;
    private final boolean isSteadyForClients;
    private final List<RepeatCounter> repeatCounters;

    /**
 * Links the plugins.
 * @param plugins the plugins in chain order
 * @param described the zones whose queries get metadata
 */
    Block(List<Plugin> plugins, List<DomainName> described, BlockTerms terms) {
        Handler handler = plugins.isEmpty() ? Block::refuse : nobodyAfter(plugins.getLast());
        for (int i = plugins.size() - 1; i >= 0; i--) {
            Plugin plugin = plugins.get(i);
            plugin.follow(handler);
            handler = link(plugin, handler);
            for (Plugin before : plugins.subList(0, i)) {
                handler = before.watch(plugin, handler);
            }
        }
        this.chain = handler;
        this.plugins = List.copyOf(plugins);
        this.described = List.copyOf(described);
        this.terms = terms;
        this.observers = plugins.stream().filter(Plugin::observes).toList();
        this.repeatObservers = plugins.stream().filter(Plugin::observesRepeats).toList();
        this.mayBlock = plugins.stream().anyMatch(Plugin::mayBlock);
        this.isSteady = described.isEmpty() && isSteady(plugins, Plugin::version);
        this.isSteadyForClients = described.isEmpty() && isSteady(plugins, Plugin::clientVersion);
        this.repeatCounters =
                plugins.stream()
                        .filter(RepeatCounter.class::isInstance)
                        .map(RepeatCounter.class::cast)
                        .toList();
        this.servesChaos = plugins.stream().anyMatch(Plugin::servesChaos);
    }

    /**
 * Returns the sum of all {@link Plugin#version}s, or {@link Plugin#UNSTEADY} if responses must not be cached.
 */
    long version() {
        if (!isSteady || !terms.open().getAsBoolean()) {
            return Plugin.UNSTEADY;
        }
        long version = 0;
        for (Plugin plugin : plugins) {
            version += plugin.version();
        }
        return version;
    }

    /**
 * Returns the sum of all {@link Plugin#clientVersion}s, or {@link Plugin#UNSTEADY} if client-specific responses must not be cached.
 */
    long clientVersion() {
        if (!isSteadyForClients || !terms.open().getAsBoolean()) {
            return Plugin.UNSTEADY;
        }
        long version = 0;
        for (Plugin plugin : plugins) {
            version += plugin.clientVersion();
        }
        return version;
    }

    private static boolean isSteady(List<Plugin> plugins, ToLongFunction<Plugin> version) {
        return plugins.stream().mapToLong(version).noneMatch(one -> one == Plugin.UNSTEADY);
    }

    /**
 * Returns true if any plugin observes or counts response cache hits.
 */
    boolean tellsOfRepeats() {
        return observesRepeats() || !repeatCounters.isEmpty();
    }

    boolean observesRepeats() {
        return !repeatObservers.isEmpty();
    }

    void observeRepeat(Exchange exchange) {
        for (Plugin observer : repeatObservers) {
            observer.observe(exchange);
        }
    }

    /**
 * Updates the plugins' metrics for a request that the response cache answered.
 */
    void countRepeat(Request request) {
        for (RepeatCounter counter : repeatCounters) {
            counter.repeated(request);
        }
    }

    /**
 * Lets each plugin add metadata, if metadata is enabled for the query's zone.
 */
    void describe(Request request) {
        for (DomainName zone : described) {
            if (request.query().name().isWithin(zone)) {
                plugins.forEach(plugin -> plugin.describe(request));
                return;
            }
        }
    }

    /**
 * Returns the request with its EDNS payload size capped at this block's limit.
 */
    Request admit(Request request) {
        Optional<Query.Edns> edns = request.query().edns();
        return edns.isEmpty() || edns.get().payload() <= terms.payload()
                ? request
                : request.withQuery(request.query().withPayload(terms.payload()));
    }

    private static Handler link(Plugin plugin, Handler next) {
        if (!plugin.mayBlock()) {
            return request -> plugin.serve(request, next);
        }
        return request -> {
            if (!plugin.answersAtOnce(request)) {
                ListenerThread.refuseToWait();
            }
            return plugin.serve(request, next);
        };
    }

    /**
 * Runs the chain. An exception in a plugin is logged and results in SERVFAIL.
 * @throws MustWait if the query would block an I/O thread
 */
    Reply serve(Request request) {
        if (!terms.open().getAsBoolean()) {
            return refuse(request);
        }
        try {
            return chain.handle(request);
        } catch (MustWait e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            log.error(
                    "event=dns.plugin.failed server={} name={} type={}",
                    request.server(),
                    request.query().name(),
                    request.query().type(),
                    e);
            return Reply.failure(ResponseCode.SERVFAIL, "", "a plugin failed: " + e);
        }
    }

    void observe(Exchange exchange) {
        for (Plugin observer : observers) {
            observer.observe(exchange);
        }
    }

    /**
 * Returns the rules that decide when the TC flag is set.
 */
    Rules rules() {
        return terms.rules();
    }

    List<Plugin> observers() {
        return observers;
    }

    boolean hasObservers() {
        return !observers.isEmpty();
    }

    boolean servesChaos() {
        return servesChaos;
    }

    /**
 * Returns true if a cheap check suggests that this query will reach a blocking plugin.
 */
    boolean mayBlock(Request request) {
        if (!mayBlock) {
            return false;
        }
        for (Plugin plugin : plugins) {
            if (plugin.answersAtOnce(request)) {
                return false;
            }
            if (plugin.mayBlock()) {
                return true;
            }
        }
        return true;
    }

    private static Reply refuse(Request request) {
        return Reply.failure(ResponseCode.REFUSED, "", "");
    }

    private static Handler nobodyAfter(Plugin last) {
        String reason = "plugin/" + last.name() + ": no next plugin found";
        return _ -> Reply.failure(ResponseCode.SERVFAIL, "", reason);
    }
}
