package dev.portolan.daemon.command;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.command.ControlAccessOptions;
import dev.portolan.cli.command.OutputOptions;
import dev.portolan.daemon.cluster.InformerKubernetesSource;
import dev.portolan.daemon.resolver.OldGenerationLimiter;
import dev.portolan.daemon.resolver.RemoteCatalogSource;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.server.UdpSettings;
import dev.portolan.model.cluster.ClusterName;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * {@code portolan dns}: a standalone DNS resolver to run near a member cluster. It replicates the
 * service catalog, which describes all exported services, from the control cluster and answers from
 * its local copy. The copy is saved to disk, so the resolver can restart while the control cluster
 * is down.
 */
@Command(
        name = "dns",
        description =
                "Runs a standalone DNS resolver. It syncs from the control cluster, and keeps"
                        + " answering while that is unreachable.")
public final class DnsCommand implements Callable<Integer> {
    /** The interval between checks whether a reloaded Corefile needs the control cluster. */
    private static final Duration COREFILE_POLL_INTERVAL = Duration.ofSeconds(5);

    @Spec private CommandSpec spec;
    @Mixin private ControlAccessOptions server;
    @Mixin private LogFormatOption logFormat;

    @Option(
            names = {"--corefile", "-conf"},
            paramLabel = "FILE",
            description = "The Corefile to serve (default: ${DEFAULT-VALUE}).")
    private Path corefile = Path.of("Corefile");

    @Option(
            names = "--state",
            paramLabel = "FILE",
            description =
                    "The file that caches the service catalog across restarts (default:"
                            + " ${DEFAULT-VALUE}).")
    private Path stateFile = Path.of("/var/lib/portolan/dns.state");

    @Option(
            names = "--near",
            paramLabel = "MEMBER",
            description =
                    "The member cluster nearest to this resolver. Answers for clients outside all"
                            + " members are ordered by latency from it.")
    private Optional<ClusterName> nearestMember = Optional.empty();

    @Option(names = "--cookies", description = "Issues and validates DNS cookies (RFC 7873).")
    private boolean cookies;

    @Option(
            names = "--cookie-secret",
            paramLabel = "FILE",
            description =
                    "A file with 32 hexadecimal digits. Use the same on all resolvers that share an"
                            + " address (default: a generated secret).")
    private Optional<Path> cookieSecretFile = Optional.empty();

    @Option(
            names = "--replies-per-second",
            paramLabel = "N",
            description =
                    "The rate limit of UDP responses per client network, for clients without a"
                            + " valid cookie; 0 disables it (default: ${DEFAULT-VALUE}).")
    private int repliesPerSecond;

    @Option(
            names = "--slow-start",
            paramLabel = "SECONDS",
            description =
                    "The time over which a new or recovered member ramps up to its full share of"
                            + " answers; 0 disables the ramp (default: ${DEFAULT-VALUE}).")
    private long slowStartSeconds = SlowStart.DEFAULT.duration().toSeconds();

    /**
     * Serves queries as soon as the sockets are bound. The client of the control cluster is created
     * afterwards, and only if the Corefile has federated zones, which are answered from the
     * catalog. Any other Corefile needs no kubeconfig for the control cluster.
     */
    @Override
    public Integer call() throws Exception {
        logFormat.apply("portolan-resolver", "");
        ComponentLifecycle lifecycle = new ComponentLifecycle();
        CountDownLatch shutdown = lifecycle.closeOnShutdown();
        CompletableFuture<GrpcCaller> caller = new CompletableFuture<>();
        DnsServer dns = lifecycle.add("dns", start(lifecycle, caller));
        if (dns.isFederated()) {
            caller.complete(connect());
        }
        lifecycle.add("heap limit", OldGenerationLimiter.start());
        PrintWriter out = spec.commandLine().getOut();
        out.print(dns.banner());
        out.flush();
        connectWhenNeeded(dns, caller, shutdown);
        shutdown.await();
        return 0;
    }

    private GrpcCaller connect() {
        return new GrpcCaller(server.kubeconfig(), server.grpcPort());
    }

    /**
     * Creates the client once a reloaded Corefile serves federated zones. A failure is printed once
     * and retried.
     */
    private void connectWhenNeeded(
            DnsServer dns, CompletableFuture<GrpcCaller> caller, CountDownLatch shutdown)
            throws InterruptedException {
        String lastProblem = "";
        while (!caller.isDone()
                && !shutdown.await(COREFILE_POLL_INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
            try {
                if (dns.isFederated()) {
                    caller.complete(connect());
                }
            } catch (ClientException e) {
                String problem = "error: " + e.getMessage();
                if (!problem.equals(lastProblem)) {
                    spec.commandLine().getErr().println(problem);
                    lastProblem = problem;
                }
            }
        }
    }

    private DnsServer start(ComponentLifecycle lifecycle, CompletableFuture<GrpcCaller> caller) {
        RemoteCatalogSource objects =
                lifecycle.add(
                        "follower",
                        new RemoteCatalogSource(caller, CatalogCacheFile.open(stateFile)));
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        var kubernetesSource = new InformerKubernetesSource(lifecycle.addLazyVertx(), registry);
        try {
            return DnsServer.start(
                    new DnsOptions(
                            DnsOptions.DEFAULT.dnsPort(),
                            "",
                            nearestMember,
                            UdpSettings.of(cookies, cookieSecretFile, repliesPerSecond),
                            new SlowStart(Duration.ofSeconds(slowStartSeconds))),
                    readCorefile(corefile),
                    objects,
                    kubernetesSource,
                    registry,
                    InstantSource.system(),
                    new SecureRandom());
        } catch (CorefileException e) {
            throw new ClientException(describe(e.problems()));
        } catch (IOException e) {
            var failure = new ClientException(String.valueOf(e.getMessage()));
            failure.initCause(e);
            throw failure;
        }
    }

    @Command(
            name = "check",
            description =
                    "Validates a Corefile, and prints its zones and plugins or all its errors.")
    int check(
            @Parameters(paramLabel = "COREFILE", description = "The Corefile to validate.")
                    Path file,
            @Mixin OutputOptions output)
            throws IOException {
        List<CorefileProblem> problems;
        List<ServerBlockSummary> blocks = new ArrayList<>();
        try {
            Corefile parsed = readCorefile(file);
            problems = DnsServer.check(parsed, DnsOptions.DEFAULT);
            for (var block : parsed.blocks()) {
                blocks.add(
                        new ServerBlockSummary(
                                block.keys().stream().map(key -> key.text()).toList(),
                                List.copyOf(block.directives().keySet())));
            }
        } catch (CorefileException e) {
            problems = e.problems();
        }
        var result = new CheckResult(file.toString(), problems.isEmpty(), problems, blocks);
        if (!result.valid()) {
            output.printProblems(describe(problems));
        }
        output.print(
                result,
                result.valid()
                        ? String.join("\n", blocks.stream().map(ServerBlockSummary::text).toList())
                        : "");
        return result.valid() ? 0 : 1;
    }

    record CheckResult(
            String file,
            boolean valid,
            List<CorefileProblem> problems,
            List<ServerBlockSummary> serverBlocks) {}

    record ServerBlockSummary(List<String> zones, List<String> plugins) {
        String text() {
            return String.join(" ", zones)
                    + ": "
                    + (plugins.isEmpty() ? "nothing" : String.join(" ", plugins));
        }
    }

    private static Corefile readCorefile(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new ClientException(file + " cannot be read");
        }
        return Corefile.read(file);
    }

    private static String describe(List<CorefileProblem> problems) {
        return String.join("\n", problems.stream().map(CorefileProblem::toString).toList());
    }
}
