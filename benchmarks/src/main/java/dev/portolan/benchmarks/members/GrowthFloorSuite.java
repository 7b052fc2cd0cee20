package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
        try (var directory = ScratchDirectory.create("portolan-bench-floor");
                var closer = Closer.create()) {
            BenchmarkDaemon.start(directory.path()).close(); // Creates the keys and the token.
            var launcher = new DaemonLauncher(directory.path(), "relay");
            List<BareMember> members = BareMember.startThree(launcher, closer);
            List<String> arguments =
                    new ArrayList<>(List.of(directory.path().toString(), launcher.node()));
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
                            members.stream()
                                    .allMatch(member ->
                                            member.server()
                                                            .api()
                                                            .list(GrowthSuite.collection(namespace))
                                                            .size()
                                                    == GrowthSuite.DEPLOYMENTS_PER_NAMESPACE));
            rows.accept(
                    ResultRow.of(
                            String.format(
                                    Locale.ROOT,
                                    "a bare relay's CPU for loading each of %,d Deployments",
                                    size),
                            (double) relay.process().cpuTime().minus(before).toMillis() / size,
                            "ms",
                            new ResultRow.Goal.AtMost(8)));
        }
    }
}
