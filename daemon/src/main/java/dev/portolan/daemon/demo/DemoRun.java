package dev.portolan.daemon.demo;

import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.command.ExplainReport;
import dev.portolan.daemon.command.Preview;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Revision;
import dev.portolan.simulator.FleetPlan;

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

/**
 * The top-level flow of {@code portolan demo} and its terminal output.
 */
public final class DemoRun {
    private static final Duration ANSWERS_FOLLOW = Duration.ofSeconds(5);

    private DemoRun() {}

    /**
 * Starts the demo and prints its placements. Then runs the scripted outage, or accepts fault commands until interrupted.
 * @return false if a check of the scripted outage failed
 */
    public static boolean run(DemoOptions options, PrintWriter out, InstantSource clock)
            throws IOException, InterruptedException {
        if (!Files.isDirectory(options.manifests())) {
            throw Demo.noManifests(options.manifests());
        }
        DemoFiles files = DemoFiles.create();
        // Redirect the log before any logger is created, to keep it off the terminal.
        System.setProperty("portolan.log.to", "FILE");
        System.setProperty("portolan.log.file", files.log().toString());
        Narrator narrator = new Narrator(out, clock);
        try (Demo demo =
                Demo.start(options, FleetPlan.demo(), files, narrator, clock, new SecureRandom())) {
            show(demo, narrator);
            if (options.story()) {
                return demo.play(ANSWERS_FOLLOW);
            }
            suggest(demo, narrator);
            listen(new Plug(demo.fleet()), narrator);
            return true;
        } catch (IOException | IllegalStateException | UncheckedIOException e) {
            Optional<ClientException> taken = TakenAddress.behind(e);
            if (taken.isPresent()) {
                throw taken.get();
            }
            throw e;
        }
    }

    /**
 * Executes commands from standard input. At the end of the input, blocks until interrupted.
 */
    private static void listen(Plug plug, Narrator narrator)
            throws IOException, InterruptedException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (!line.isBlank()) {
                narrator.say(plug.pull(line));
            }
        }
        new CountDownLatch(1).await();
    }

    private static void show(Demo demo, Narrator narrator) throws InterruptedException {
        narrator.chapter("Placements");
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
                                        ExplainReport.clusters(placement.spec().clusters()),
                                        placement.status().reason())));
        narrator.show(ExplainReport.table(rows));
        Optional<Placement> frontend = demo.federation().placement("frontend-deployment");
        if (frontend.isPresent()) {
            narrator.chapter("The scheduler's decision for the frontend");
            narrator.show(explain(demo, frontend.get(), narrator));
        }
    }

    private static String explain(Demo demo, Placement placement, Narrator narrator)
            throws InterruptedException {
        try {
            return ExplainReport.of(
                    placement,
                    Preview.then(demo.placing(), placement, Revision.ZERO),
                    Optional.of(Preview.now(demo.placing(), placement)));
        } catch (ClientException e) {
            narrator.show("only the top-ranked clusters are shown: " + e.getMessage());
            return ExplainReport.of(placement, Optional.empty(), Optional.empty());
        }
    }

    private static void suggest(Demo demo, Narrator narrator) {
        narrator.chapter("Try these commands in another terminal");
        int dns = demo.dnsAddress().getPort();
        narrator.show(
                """
                export KUBECONFIG=%s
                kubectl get memberclusters,placements -A -o wide
                kubectl describe placement frontend-deployment -n boutique
                kubectl get deploy -n boutique -w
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
                                dns,
                                dns,
                                dns,
                                demo.fleet().members().getLast().address(),
                                demo.fleet().members().getLast().name(),
                                dns));
        narrator.say(
                "ready; logging to " + demo.files().log() + "; Ctrl-C ends the demo and deletes its files");
    }
}
