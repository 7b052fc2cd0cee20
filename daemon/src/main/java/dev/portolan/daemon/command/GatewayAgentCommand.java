package dev.portolan.daemon.command;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.daemon.cluster.InformerKubernetesSource;
import dev.portolan.discovery.gateway.HaproxyConfig;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogListWatcher;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.LocalResolver;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.gateway.GatewayAgent;
import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.members.gateway.HaproxyApplier;
import dev.portolan.model.gateway.ServiceRoutes;

import io.fabric8.kubernetes.client.Config;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code portolan gateway-agent}: the process beside HAProxy in each pod of a managed gateway. */
@Command(
        name = "gateway-agent",
        description =
                "Configures the HAProxy of a managed gateway, and answers for clusterset.local in"
                        + " its member. `portolan join --gateway managed` installs it.")
public final class GatewayAgentCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = MembersOptions.DEFAULTS.requestTimeout();
    private static final int MONITOR_PORT = 8404;

    /**
     * The time for which a stopping pod still answers, until no node sends to it. HAProxy's hook
     * waits as long.
     */
    private static final Duration LAME_DUCK = Duration.ofSeconds(15);

    @Mixin private AgentMemberOption member;

    @Option(
            names = "--pod-addresses",
            required = true,
            split = ",",
            paramLabel = "IP",
            description = "The addresses of this pod.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "The directory that is shared with HAProxy (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("/run/gateway");

    @Mixin private LogFormatOption logFormat;

    @Override
    public Integer call() throws IOException, InterruptedException {
        logFormat.apply(GatewayObjects.NAME, member.name().value());
        member.requirePod("the gateway's agent", "portolan join --gateway managed");
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> Uninterruptibles.sleepUninterruptibly(LAME_DUCK)));
        try (var lifecycle = new ComponentLifecycle()) {
            MemberClientFactory clients =
                    lifecycle.add("clients", new MemberClientFactory(TIMEOUT));
            var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            var noCatalog =
                    CatalogListWatcher.forStore(lifecycle.add("catalog", new InMemoryStore()));
            lifecycle.add(
                    "dns",
                    DnsServer.start(
                            DnsOptions.DEFAULT,
                            Corefile.parse(LocalResolver.COREFILE),
                            noCatalog,
                            new InformerKubernetesSource(clients::vertx, registry),
                            registry,
                            InstantSource.system(),
                            new SecureRandom()));
            var connection =
                    new MemberConnection(
                            member.name(),
                            clients.open(new KubernetesClientSettings(Config.autoConfigure(null))),
                            TIMEOUT);
            var sockets =
                    new HaproxyConfig.Sockets(
                            addresses,
                            GatewayObjects.PORT,
                            MONITOR_PORT,
                            ServiceRoutes.FIRST_PORT,
                            ServiceRoutes.PORTS);
            lifecycle
                    .add(
                            "gateway",
                            new GatewayAgent(connection, new HaproxyApplier(directory, sockets)))
                    .run();
            return 1;
        }
    }
}
