package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.ClusterIndexUpdater;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.LocalAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sets up the Corefile directive {@code kubernetes [ZONES...] { … }} and its watches. {@link
 * KubernetesOptionsParser} parses the options.
 */
public final class KubernetesSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(KubernetesSetup.class);

    private final KubernetesSource source;

    public KubernetesSetup(KubernetesSource source) {
        this.source = source;
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        if (zones.stream().allMatch(DomainName::isReverse)) {
            throw directive.error("non-reverse zone name must be used");
        }
        var options = new KubernetesOptionsParser(input, zones);
        directive.block().forEach(options::parseLine);
        options.requireConsistent(directive);

        var updater = new ClusterIndexUpdater(input.services().clock());
        var localAddresses = LocalAddresses.of(input.context().bindAddresses());
        var cluster = new ServedCluster(options.dnsSettings(), updater, localAddresses);
        var listener = new ProgrammingLatencyRecorder(updater, input.services());
        Duration startupTimeout = options.startupTimeout();
        ServerContext parts = input.context();
        parts.addStartupTask(() ->
                startWatching(source, options.watchRequest(), listener, updater, startupTimeout));
        parts.readyWhen("kubernetes", updater::isSynced);
        parts.share(ServedCluster.class, cluster);
        return Optional.of(new KubernetesPlugin(cluster, input.rules()));
    }

    /**
     * Starts the watches and waits up to the startup timeout for the initial sync, so that a new
     * Corefile starts with a complete index.
     */
    private static AutoCloseable startWatching(
            KubernetesSource source,
            KubernetesSource.WatchRequest request,
            KubernetesSource.Listener listener,
            ClusterIndexUpdater updater,
            Duration startupTimeout) {
        AutoCloseable watch = source.watch(request, listener);
        try {
            if (!updater.awaitSynced(startupTimeout)) {
                log.warn(
                        "event=dns-kubernetes-not-synced waitedMs={} access={}",
                        startupTimeout.toMillis(),
                        request.access());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return watch;
    }
}
