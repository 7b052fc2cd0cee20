package dev.portolan.daemon.command;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.ClientException;
import dev.portolan.config.LogFormat;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.node.AccessTokens;
import dev.portolan.daemon.node.AdminKubeconfig;
import dev.portolan.daemon.node.DataDirectory;
import dev.portolan.daemon.node.IdleCollections;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.daemon.node.ReloadLoop;
import dev.portolan.telemetry.JsonLogs;

import io.vertx.core.Vertx;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.security.SecureRandom;
import java.security.Security;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/** {@code portolan daemon}: runs one control node until the process is terminated. */
@Command(name = "daemon", description = "Runs one node of the control cluster (portoland).")
public final class DaemonCommand implements Callable<Integer> {
    /**
     * The time that requests in flight get at shutdown. Watches never end, so they use all of it.
     */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    @Mixin private SettingsOptions settings;

    @Option(
            names = "--join",
            description =
                    "If this node has no data, waits to be added to a running control cluster. Same"
                            + " as --set control.join=true.")
    private boolean join;

    /** The token and the authorities in {@code admin.kubeconfig}. */
    private volatile List<String> written = List.of();

    @Override
    public Integer call() throws Exception {
        // A restarted pod has a new address. The JVM's own cache would hide it from peers for 30 s.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        PortolanConfig config =
                requireJoinFiles(settings.read(join ? Map.of("control.join", "true") : Map.of()));
        if (config.telemetry().logFormat() == LogFormat.JSON) {
            JsonLogs.enable("portolan", config.node().name());
        }
        DataDirectory.check(config); // before the first file is written
        IdleCollections.limit();
        ComponentLifecycle lifecycle = new ComponentLifecycle();
        CountDownLatch shutdown = lifecycle.closeOnShutdown();
        Vertx vertx = lifecycle.addVertx();
        SecureRandom random = new SecureRandom();
        AccessTokens access = AccessTokens.read(config, random);
        PortolanNode node =
                lifecycle.add(
                        "node",
                        PortolanNode.start(
                                config,
                                new PortolanNode.Environment(
                                        vertx,
                                        access.tokens(),
                                        PortolanNode.LoopTiming.of(config),
                                        InstantSource.system(),
                                        random)));
        lifecycle.add("requests", () -> node.api().drain(DRAIN_TIMEOUT));
        lifecycle.add("leadership", node.control()::transferLeadership);
        writeKubeconfig(config, node, access);
        lifecycle.add(
                "tokens",
                new ReloadLoop(
                        "api.tokens",
                        () -> {
                            AccessTokens current = AccessTokens.read(config, random);
                            access.tokens().replaceWith(current.tokens());
                            writeKubeconfig(config, node, current);
                        }));
        node.awaitLeaderLoops();
        shutdown.await();
        return 0;
    }

    private static PortolanConfig requireJoinFiles(PortolanConfig config) {
        List<String> missing = NodeJoinFiles.missing(config);
        if (!missing.isEmpty()) {
            throw new ClientException(
                    "this node cannot join a cluster yet:\n" + String.join("\n", missing));
        }
        return config;
    }

    /**
     * Writes {@code admin.kubeconfig} at startup and when the token or the authority changes. Other
     * reloads leave the user's edits in place.
     */
    private void writeKubeconfig(PortolanConfig config, PortolanNode node, AccessTokens access)
            throws IOException {
        String authorities = node.authority().certificatePem();
        String token = access.adminToken().orElse("");
        if (!token.isEmpty() && !written.equals(List.of(token, authorities))) {
            AdminKubeconfig.write(config, node.api().url(), node.authority(), token);
            written = List.of(token, authorities);
        }
    }
}
