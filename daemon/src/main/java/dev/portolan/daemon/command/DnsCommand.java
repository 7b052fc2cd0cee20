package dev.portolan.daemon.command;

import dev.portolan.daemon.Lifecycle;
import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.client.GrpcCaller;
import dev.portolan.daemon.cluster.FollowedClusters;
import dev.portolan.daemon.resolver.FollowedObjects;
import dev.portolan.discovery.SlowStart;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.KeptCatalog;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Problem;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * {@code portolan dns}: a standalone DNS resolver to run near a member cluster. It replicates the service catalog from the control cluster and answers from its local copy. The copy is saved to disk, so the resolver can restart while the control cluster is down.
 */
@Command(
        name = "dns",
        description =
                "Runs a standalone DNS resolver. It syncs from the control cluster, and keeps answering while that is unreachable.")
public final class DnsCommand implements Callable<Integer> {
    /**
 * The interval between checks whether a reloaded Corefile needs the control cluster.
 */
    private static final Duration LOOK = Duration.ofSeconds(5);

    @Spec private CommandSpec spec;
    @Mixin private ServerOptions server;

    @Option(names = "--corefile", paramLabel = "FILE", description = "The Corefile to serve (default: ${DEFAULT-VALUE}).")
    private Path corefile = Path.of("Corefile");

    @Option(
            names = "--state",
            paramLabel = "FILE",
            description = "The file that caches the service catalog across restarts (default: ${DEFAULT-VALUE}).")
    private Path state = Path.of("/var/lib/portolan/dns.state");

    @Option(
            names = "--near",
            paramLabel = "MEMBER",
            description = "The member cluster nearest to this resolver. Answers for clients outside all members are ordered by latency from it.")
    private String near = "";

    @Option(
            names = "--cookies",
            description = "Issues and validates DNS cookies (RFC 7873).")
    private boolean cookies;

    @Option(
            names = "--cookie-secret",
            paramLabel = "FILE",
            description =
                    "A file with 32 hexadecimal digits. Use the same on all resolvers that share an address (default: a generated secret).")
    private Optional<Path> cookieSecret = Optional.empty();

    @Option(
            names = "--replies-per-second",
            paramLabel = "N",
            description =
                    "The rate limit of UDP responses per client network, for clients without a valid cookie; 0 disables it (default: ${DEFAULT-VALUE}).")
    private int repliesPerSecond;

    @Option(
            names = "--slow-start",
            paramLabel = "SECONDS",
            description =
                    "The time over which a new or recovered member ramps up to its full share of answers; 0 disables the ramp (default: ${DEFAULT-VALUE}).")
    private long slowStart = SlowStart.DEFAULT.length().toSeconds();

    /**
 * Serves queries as soon as the sockets are bound. The client of the control cluster is created afterwards, and only if the Corefile serves federated zones.
 */
    @Override
    public Integer call() throws Exception {
        Lifecycle lifecycle = new Lifecycle();
        CountDownLatch ended = lifecycle.closeWithProcess();
        CompletableFuture<GrpcCaller> caller = new CompletableFuture<>();
        DnsServer dns = lifecycle.add("dns", start(lifecycle, caller));
        if (dns.isFederated()) {
            caller.complete(caller());
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(dns.banner());
        out.flush();
        followWhenWanted(dns, caller, ended);
        ended.await();
        return 0;
    }

    private GrpcCaller caller() {
        return new GrpcCaller(server.kubeconfig(), server.port());
    }

    /**
 * Creates the client once a reloaded Corefile serves federated zones. A failure is printed once and retried.
 */
    private void followWhenWanted(
            DnsServer dns, CompletableFuture<GrpcCaller> caller, CountDownLatch ended)
            throws InterruptedException {
        String said = "";
        while (!caller.isDone() && !ended.await(LOOK.toSeconds(), TimeUnit.SECONDS)) {
            try {
                if (dns.isFederated()) {
                    caller.complete(caller());
                }
            } catch (ClientException e) {
                String problem = "error: " + e.getMessage();
                if (!problem.equals(said)) {
                    spec.commandLine().getErr().println(problem);
                    said = problem;
                }
            }
        }
    }

    private DnsServer start(Lifecycle lifecycle, CompletableFuture<GrpcCaller> caller) {
        FollowedObjects objects =
                lifecycle.add("follower", new FollowedObjects(caller, KeptCatalog.in(state)));
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        var clusters = new FollowedClusters(lifecycle.addVertxForLater(), registry);
        try {
            return DnsServer.start(
                    new DnsOptions(
                            DnsOptions.DEFAULT.dnsPort(),
                            "",
                            Optional.of(near).filter(name -> !name.isEmpty()).map(ClusterName::new),
                            UdpSettings.of(cookies, cookieSecret, repliesPerSecond),
                            new SlowStart(Duration.ofSeconds(slowStart))),
                    readable(corefile),
                    objects,
                    clusters,
                    registry,
                    InstantSource.system(),
                    new SecureRandom());
        } catch (CorefileException e) {
            throw new ClientException(describe(e.problems()));
        } catch (IOException e) {
            var said = new ClientException(String.valueOf(e.getMessage()));
            said.initCause(e);
            throw said;
        }
    }

    @Command(
            name = "check",
            description = "Validates a Corefile, and prints its zones and plugins or all its errors.")
    int check(@Parameters(paramLabel = "COREFILE", description = "The Corefile to validate.") Path file) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        List<Problem> problems;
        Optional<Corefile> read = Optional.empty();
        try {
            read = Optional.of(readable(file));
            problems = DnsServer.check(read.get(), DnsOptions.DEFAULT);
        } catch (CorefileException e) {
            problems = e.problems();
        }
        if (!problems.isEmpty() || read.isEmpty()) {
            spec.commandLine().getErr().println(describe(problems));
            return 1;
        }
        read.get()
                .blocks()
                .forEach(block ->
                        out.println(
                                block.keys().stream()
                                                .map(key -> key.text())
                                                .reduce((one, more) -> one + " " + more)
                                                .orElse("")
                                        + ": "
                                        + block.directives().keySet().stream()
                                                .reduce((one, more) -> one + " " + more)
                                                .orElse("nothing")));
        out.flush();
        return 0;
    }

    private static Corefile readable(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new ClientException(file + " cannot be read");
        }
        return Corefile.read(file);
    }

    private static String describe(List<Problem> problems) {
        return String.join("\n", problems.stream().map(Problem::toString).toList());
    }
}
