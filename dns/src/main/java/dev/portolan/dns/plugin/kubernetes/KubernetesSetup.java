package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.ClusterFeed;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.kubernetes.NamesSettings;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.OwnAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerParts;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sets up the Corefile directive {@code kubernetes [ZONES...] { … }} and its watches. {@link KubernetesOptions} parses the options.
 */
public final class KubernetesSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(KubernetesSetup.class);

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        if (zones.stream().allMatch(NamesSettings::isReverse)) {
            throw directive.problem("non-reverse zone name must be used");
        }
        var options = new KubernetesOptions(input, zones);
        for (Directive line : directive.block()) {
            options.read(directive, line);
        }
        options.requireConsistent(directive);

        var feed = new ClusterFeed(input.services().clock());
        var own = OwnAddresses.of(input.parts().bindAddresses());
        var cluster = new ServedCluster(options.names(), feed, own);
        KubernetesSource source = input.services().kubernetes();
        var observed = new ProgrammingTimes(feed, input.services());
        Duration patience = options.startupTimeout();
        ServerParts parts = input.parts();
        parts.preparation(() -> follow(source, options.wanted(), observed, feed, patience));
        parts.readyWhen(name(), feed::isSynced);
        parts.offer(ServedCluster.class, cluster);
        return Optional.of(new KubernetesPlugin(cluster, input.rules()));
    }

    /**
 * Starts the watches and waits up to the startup timeout for the initial sync, so that a new Corefile starts with a complete index.
 */
    private static AutoCloseable follow(
            KubernetesSource source,
            KubernetesSource.Wanted wanted,
            KubernetesSource.Listener listener,
            ClusterFeed feed,
            Duration patience) {
        AutoCloseable following = source.follow(wanted, listener);
        try {
            if (!feed.awaitSynced(patience)) {
                log.warn(
                        "event=dns.kubernetes.not-synced waitedMs={} access={}",
                        patience.toMillis(),
                        wanted.access());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return following;
    }
}
