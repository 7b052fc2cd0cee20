package dev.portolan.daemon.command;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.ClientException;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentPauseGate;
import dev.portolan.members.agent.AgentSelfCheck;
import dev.portolan.members.agent.AgentTiming;
import dev.portolan.members.agent.KubernetesAgentApi;
import dev.portolan.members.agent.MemberAgent;
import dev.portolan.members.agent.PeerProbe;
import dev.portolan.members.agent.ProbeServer;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.VertxFutures;
import dev.portolan.members.pull.PullAgent;
import dev.portolan.members.pull.PullOptions;
import dev.portolan.members.pull.TokenRecovery;
import dev.portolan.members.summary.SummaryPublisher;

import io.fabric8.kubernetes.client.Config;
import io.vertx.core.Vertx;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.function.BooleanSupplier;

/** {@code portolan agent}: the process that {@code portolan join} runs in a pod of each member. */
@Command(
        name = "agent",
        description =
                "Runs a member cluster's agent: heartbeat, latency probes, the summary of nodes and"
                        + " pods and, in pull mode, the tunnel. `portolan join` installs it.")
public final class AgentCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = MembersOptions.DEFAULTS.requestTimeout();

    /** The part of the heap for nodes and pods. The rest is for list pages and the tunnel. */
    private static final long CACHE_BYTES = Runtime.getRuntime().maxMemory() * 5 / 8;

    @Mixin private AgentMemberOption member;

    @Option(
            names = "--node-address",
            required = true,
            paramLabel = "IP",
            description = "The address at which other members reach this pod's node.")
    private String nodeAddress;

    @Option(
            names = "--probe-address",
            paramLabel = "IP",
            description = "The local address that answers probes (default: all).")
    private String probeAddress = "0.0.0.0";

    @Option(
            names = "--probe-port",
            paramLabel = "PORT",
            description = "The port that answers probes (default: ${DEFAULT-VALUE}).")
    private int probePort = 8080;

    @Option(
            names = "--control",
            paramLabel = "URL",
            description = "The API URL of a control node; repeat it for each node.")
    private List<URI> controlNodes = new ArrayList<>();

    @Option(
            names = "--pushed-by",
            paramLabel = "UID",
            description =
                    "The federation that connects to this member. Without it, --control enables"
                            + " pull mode.")
    private Optional<String> pushedBy = Optional.empty();

    @Option(
            names = "--control-ca",
            paramLabel = "FILE",
            description =
                    "The control cluster's certificate authority (default: ${DEFAULT-VALUE}).")
    private Path controlAuthority = Path.of("/etc/portolan/control-ca.crt");

    @Mixin private LogFormatOption logFormat;

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        logFormat.apply("portolan-agent", member.name().value());
        member.requirePod("the agent", "portolan join");
        try (var lifecycle = new ComponentLifecycle()) {
            run(lifecycle, Config.autoConfigure(null));
            return 1;
        } catch (IOException e) {
            throw new ClientException("the agent cannot start", e);
        }
    }

    /** Returns or throws when a loop has died, so that the kubelet restarts the agent. */
    private void run(ComponentLifecycle lifecycle, Config inCluster)
            throws IOException, InterruptedException, ExecutionException {
        InstantSource clock = InstantSource.system();
        MemberClientFactory clients = lifecycle.add("clients", new MemberClientFactory(TIMEOUT));
        Vertx vertx = clients.vertx();
        var connection =
                new MemberConnection(
                        member.name(),
                        clients.open(new KubernetesClientSettings(inCluster)),
                        TIMEOUT);
        var api = new KubernetesAgentApi(connection);
        Optional<PullAgent> pull =
                controlNodes.isEmpty() || pushedBy.isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                new PullAgent(connection, pullOptions(inCluster), vertx, clock));
        startProbeServer(vertx, () -> pull.map(PullAgent::hasConnected).orElse(true));
        lifecycle.add(
                "agent",
                MemberAgent.start(
                        member.name(),
                        api,
                        new PeerProbe(vertx, Optional.empty(), AgentTiming.DEFAULTS.probeTimeout()),
                        AgentPauseGate.OPEN,
                        AgentTiming.DEFAULTS,
                        clock));

        var loops = new ExecutorCompletionService<Boolean>(Thread::startVirtualThread);
        var _ =
                loops.submit(() -> {
                    new AgentSelfCheck(api, vertx, nodeAddress).run();
                    return true;
                });
        var _ =
                loops.submit(() -> {
                    new SummaryPublisher(
                                    connection,
                                    api::writeSummary,
                                    AgentTiming.DEFAULTS.heartbeatInterval(),
                                    CACHE_BYTES)
                            .run(AgentPauseGate.OPEN);
                    return true;
                });
        if (pull.isPresent()) {
            var _ =
                    loops.submit(() -> {
                        pull.get().run();
                        return true;
                    });
        } else if (!controlNodes.isEmpty()) {
            var recovery =
                    new TokenRecovery(
                            connection,
                            new FederationUid(pushedBy.orElseThrow()),
                            pullOptions(inCluster),
                            vertx);
            var _ =
                    loops.submit(() -> {
                        recovery.run(TokenRecovery.INTERVAL);
                        return true;
                    });
        }
        loops.take().get();
    }

    private PullOptions pullOptions(Config inCluster) throws IOException {
        return new PullOptions(
                controlNodes,
                Files.readString(controlAuthority),
                URI.create(inCluster.getMasterUrl()),
                Files.readString(Path.of(inCluster.getCaCertFile())));
    }

    private void startProbeServer(Vertx vertx, BooleanSupplier ready)
            throws IOException, InterruptedException {
        VertxFutures.await(
                ProbeServer.create(vertx, ready).listen(probePort, probeAddress),
                Duration.ofMinutes(1));
    }
}
