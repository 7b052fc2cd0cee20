package dev.portolan.demo;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ConsoleRelay;
import dev.portolan.cli.report.DecisionDetails;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.cli.report.VerdictTable;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Revision;
import dev.portolan.simulator.SimulatedFleetSpec;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/** The top-level flow of {@code portolan demo} and its terminal output. */
public final class DemoRunner {
    private static final Duration REACTION_TIMEOUT = Duration.ofSeconds(5);

    private DemoRunner() {}

    /**
     * Starts the demo and prints its placements. Then runs the scripted outage, or accepts fault
     * commands until interrupted.
     *
     * @param nodes called once the log has been redirected
     * @return false if a check of the scripted outage failed
     */
    public static boolean run(
            DemoOptions options, Supplier<NodeLauncher> nodes, PrintWriter out, InstantSource clock)
            throws IOException, InterruptedException {
        if (!Files.isDirectory(options.manifests())) {
            throw DemoFederation.noManifests(options.manifests());
        }
        DemoFiles files = DemoFiles.create();
        // Redirect the log before any logger is created, to keep it off the terminal.
        System.setProperty("portolan.log.to", "FILE");
        System.setProperty("portolan.log.file", files.log().toString());
        DemoNarrator narrator = new DemoNarrator(out, clock);
        try (DemoFederation demo =
                DemoFederation.start(
                        options,
                        nodes.get(),
                        SimulatedFleetSpec.demo(),
                        files,
                        narrator,
                        clock,
                        new SecureRandom())) {
            printPlacements(demo, narrator);
            if (options.story()) {
                return demo.runStory(REACTION_TIMEOUT);
            }
            printSuggestions(demo, narrator);
            Runnable printLink = consoleLinkPrinter(demo, narrator);
            printLink.run();
            narrator.printStep(
                    "ready; logging to "
                            + demo.files().log()
                            + "; Ctrl-C ends the demo and deletes its files");
            readFaultCommands(new FaultConsole(demo.fleet()), printLink, narrator);
            return true;
        } catch (IOException | IllegalStateException | UncheckedIOException e) {
            Optional<ClientException> bindFailure = BindFailures.explain(e);
            if (bindFailure.isPresent()) {
                throw bindFailure.get();
            }
            throw e;
        }
    }

    /** Executes commands from standard input. At the end of the input, blocks until interrupted. */
    private static void readFaultCommands(
            FaultConsole console, Runnable onEmptyLine, DemoNarrator narrator)
            throws IOException, InterruptedException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (line.isBlank()) {
                onEmptyLine.run();
            } else {
                narrator.printStep(console.execute(line));
            }
        }
        new CountDownLatch(1).await();
    }

    private static void printPlacements(DemoFederation demo, DemoNarrator narrator)
            throws InterruptedException {
        narrator.printHeading("Placements");
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("WORKLOAD", "CLUSTERS", "WHY"));
        demo.federation()
                .placements()
                .forEach(placement ->
                        rows.add(
                                List.of(
                                        placement.spec().workload().kind().toLowerCase(Locale.ROOT)
                                                + "/"
                                                + placement.spec().workload().name(),
                                        ExplainReport.formatClusters(placement.spec().clusters()),
                                        placement.status().reason())));
        narrator.printDetail(ExplainReport.table(rows));
        Optional<Placement> frontend = demo.federation().placement("frontend-deployment");
        if (frontend.isPresent()) {
            narrator.printHeading("The scheduler's decision for the frontend");
            narrator.printDetail(explain(demo, frontend.get(), narrator));
        }
    }

    private static String explain(DemoFederation demo, Placement placement, DemoNarrator narrator)
            throws InterruptedException {
        try {
            return ExplainReport.of(
                    placement,
                    DecisionDetails.fetchOriginal(demo.grpc(), placement, Revision.ZERO),
                    Optional.of(DecisionDetails.dryRun(demo.grpc(), placement)),
                    VerdictTable.BRIEF);
        } catch (ClientException e) {
            narrator.printDetail("only the top-ranked clusters are shown: " + e.getMessage());
            return ExplainReport.of(
                    placement, Optional.empty(), Optional.empty(), VerdictTable.BRIEF);
        }
    }

    private static void printSuggestions(DemoFederation demo, DemoNarrator narrator) {
        narrator.printHeading("Try these commands in another terminal");
        int dnsPort = demo.dnsAddress().getPort();
        narrator.printDetail(
                """
                export KUBECONFIG=%s
                kubectl get memberclusters,placements -A -o wide
                kubectl describe placement frontend-deployment -n boutique
                kubectl get deploy -n boutique -w
                kubectl get pods,nodes -n boutique
                kubectl scale deployment/frontend -n boutique --replicas=9
                ./portolan explain deployment/frontend -n boutique
                ./portolan place -f deploy/demo/workload.yaml --dry-run
                dig @127.0.0.1 -p %d frontend.boutique.svc.clusterset.local
                dig @127.0.0.1 -p %d -t SRV _http._tcp.frontend.boutique.svc.clusterset.local
                dig @127.0.0.1 -p %d -b %s frontend.boutique.svc.clusterset.local    # as a pod in %s
                dig @127.0.0.1 -p %d +short -t TXT _why.frontend.boutique.svc.clusterset.local
                """
                        .formatted(
                                demo.files().kubeconfig(),
                                dnsPort,
                                dnsPort,
                                dnsPort,
                                demo.fleet().members().getLast().address(),
                                demo.fleet().members().getLast().name(),
                                dnsPort));
        narrator.printHeading("Type a command here to inject a fault");
        narrator.printDetail(FaultConsole.USAGE);
    }

    /** The demo is useful without the web console, so a build that lacks it only says so. */
    private static Runnable consoleLinkPrinter(DemoFederation demo, DemoNarrator narrator)
            throws InterruptedException {
        narrator.printHeading("Watch it in the web console");
        try {
            ConsoleRelay relay = demo.openConsole();
            return () -> narrator.printDetail(relay.newLink() + "\n" + ConsoleRelay.linkHint());
        } catch (ClientException e) {
            return () -> narrator.printDetail("not available: " + e.getMessage());
        }
    }
}
