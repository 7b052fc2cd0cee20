package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench growth-floor}: the load of {@link GrowthSuite} on a {@link
 * BareRelay}.
 */
public final class GrowthFloorSuite implements BenchmarkSuite {
    private static final List<String> JVM_OPTIONS =
            List.of("@deploy/jvm/daemon.options", "-XX:+UseTransparentHugePages", "-Xmx4g");

    @Override
    public String name() {
        return "growth-floor";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return new GrowthSuite().requiredTools();
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int size = quick ? 500 : 10_000;
        for (boolean places : List.of(true, false)) {
            String label =
                    places ? "a relay that also places and writes a fixed status" : "a bare relay";
            rows.accept(
                    ResultRow.atMost(
                            String.format(
                                    Locale.ROOT,
                                    "CPU for loading each of %,d Deployments, of %s",
                                    size,
                                    label),
                            cpuMillis(size, places) / size,
                            "ms",
                            8));
        }
    }

    private static double cpuMillis(int size, boolean places) throws Exception {
        try (var directory = ScratchDirectory.create("portolan-bench-floor");
                var closer = Closer.create()) {
            var daemon = BenchmarkDaemon.start(directory.path()); // Creates the keys and the token.
            closer.register(daemon::close);
            var launcher = new DaemonLauncher(directory.path(), "relay");
            List<BareMember> members = BareMember.startThree(launcher, closer);
            String samples = places ? samples(daemon, members) : "{}";
            daemon.process().close();
            List<String> arguments =
                    new ArrayList<>(List.of(directory.path().toString(), launcher.node(), samples));
            members.forEach(member ->
                    arguments.addAll(
                            List.of(
                                    member.server().url(),
                                    member.server().kubeconfig().caCertificatePem())));
            var relay =
                    BenchmarkDaemon.await(
                            launcher,
                            ChildProcess.start(
                                    "relay",
                                    ChildProcess.javaCommand(
                                            JVM_OPTIONS, BareRelay.class, arguments),
                                    directory.path()));
            closer.register(relay::close);
            relay.awaitIdle();
            Duration before = relay.process().cpuTime();
            GrowthSuite.load(
                    relay,
                    0,
                    size,
                    namespace ->
                            places
                                    ? GrowthSuite.isApplied(relay, namespace)
                                    : hasArrived(members, namespace));
            return (double) relay.process().cpuTime().minus(before).toMillis();
        }
    }

    private static boolean hasArrived(List<BareMember> members, int namespace) {
        return members.stream()
                .map(member -> member.server().api().list(GrowthSuite.collection(namespace)))
                .allMatch(copies -> copies.size() == GrowthSuite.DEPLOYMENTS_PER_NAMESPACE);
    }

    /**
     * Lets the daemon load a namespace beyond those of the measurement, and returns its objects.
     */
    private static String samples(BenchmarkDaemon daemon, List<BareMember> members)
            throws Exception {
        GrowthSuite.federate(daemon, members);
        GrowthSuite.load(
                daemon, 10_000, 10_100, namespace -> GrowthSuite.isApplied(daemon, namespace));
        Map<String, List<Document>> samples = new HashMap<>();
        samples.put("deployments", daemon.api().list("/apis/apps/v1/deployments").subList(0, 1));
        for (String plural : List.of("placements", "memberclusters", "clusterplacementpolicies")) {
            samples.put(
                    plural,
                    daemon.api().list("/apis/portolan.dev/v1alpha1/" + plural).stream()
                            .limit(members.size())
                            .toList());
        }
        return Json.tree(samples).toString();
    }
}
