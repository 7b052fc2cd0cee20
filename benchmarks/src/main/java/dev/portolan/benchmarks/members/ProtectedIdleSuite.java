package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.demo.VolumeAgentProgram;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.simulator.SimulatedCluster;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The suite {@code portolan bench members-protected}: the daemon's CPU use with many idle protected
 * applications, each with one volume group and the default RPO.
 */
public final class ProtectedIdleSuite implements BenchmarkSuite {
    private static final String PORTOLAN = "/apis/portolan.dev/v1alpha1";
    private static final int APPLICATIONS_PER_NAMESPACE = 20;
    private static final int APPLICATIONS_PER_MEMBER = 4;

    @Override
    public String name() {
        return "members-protected";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int memberCount = quick ? 5 : 50;
        int count = memberCount * APPLICATIONS_PER_MEMBER;
        // Each group takes one snapshot in 100 s.
        Duration window = Duration.ofSeconds(quick ? 10 : 100);
        try (var directory = ScratchDirectory.create("portolan-bench-protected");
                var members = new SimulatedMembers(memberCount, directory.path());
                var daemon = BenchmarkDaemon.start(directory.path())) {
            startAgents(members, directory.path().resolve("agents"));
            members.join(daemon);
            createPolicies(daemon);
            for (int first = 0; first < count; first += APPLICATIONS_PER_NAMESPACE) {
                int end = first + APPLICATIONS_PER_NAMESPACE;
                IntStream.range(first, end).forEach(number -> protect(daemon, number));
                BenchmarkPoller.untilTrue(
                        Duration.ofMinutes(2),
                        Duration.ofSeconds(1),
                        end + " applications to become Protected",
                        () -> countProtected(daemon) == end);
            }
            Thread.sleep(window.dividedBy(2));
            double percent = daemon.measureCorePercent(window);
            if (countProtected(daemon) != count) {
                throw new IllegalStateException(
                        "an application lost its protection during the measurement");
            }
            String label =
                    "%s idle protected groups on %s simulated members, daemon's CPU"
                            .formatted(count, memberCount);
            rows.accept(ResultRow.atMost(label, percent, "% of a core", 10));
        }
    }

    private static void startAgents(SimulatedMembers members, Path directory) {
        Instant now = Instant.now();
        PeerAuthority authority = PeerAuthority.create(now);
        for (SimulatedCluster member : members.all()) {
            // All agents share the daemon's cores, so they read their caches less often than by
            // default.
            VolumeAgentOptions options =
                    VolumeAgentOptions.defaults(authority.issue(member.name(), now).tls())
                            .withPollInterval(Duration.ofSeconds(2));
            member.install(
                    new VolumeAgentProgram(
                            directory.resolve(member.name().value()),
                            options,
                            InstantSource.system()));
        }
    }

    private static void createPolicies(BenchmarkDaemon daemon) {
        daemon.create(
                PORTOLAN + "/clusterplacementpolicies",
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "ClusterPlacementPolicy", "metadata": {"name": "all"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "StatefulSet"}], "replicas": {"mode": "Divide"}}}
                """);
        daemon.create(
                PORTOLAN + "/replicationpolicies",
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "ReplicationPolicy", "metadata": {"name": "all"}, "spec": {"topologyKey": "cluster"}}
                """);
    }

    private static void protect(BenchmarkDaemon daemon, int number) {
        String namespace = "team-" + number / APPLICATIONS_PER_NAMESPACE;
        if (number % APPLICATIONS_PER_NAMESPACE == 0) {
            daemon.createNamespace(namespace);
        }
        daemon.create(
                "/apis/apps/v1/namespaces/" + namespace + "/statefulsets",
                """
                {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "%1$s"},
                 "spec": {"replicas": 1, "selector": {"matchLabels": {"app": "%1$s"}},
                  "template": {"metadata": {"labels": {"app": "%1$s"}}, "spec": {"containers": [{"name": "main", "image": "postgres",
                   "resources": {"requests": {"cpu": "4"}}, "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}},
                  "volumeClaimTemplates": [{"metadata": {"name": "data"},
                   "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}]}}
                """
                        .formatted("db-" + number));
        daemon.create(
                PORTOLAN + "/namespaces/" + namespace + "/protectedapplications",
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "ProtectedApplication", "metadata": {"name": "%1$s"},
                 "spec": {"policy": "all", "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "%1$s"},
                  "groups": [{"name": "data", "pvcSelector": {"matchLabels": {"app": "%1$s"}}}]}}
                """
                        .formatted("db-" + number));
    }

    private static long countProtected(BenchmarkDaemon daemon) {
        return daemon.api().list(PORTOLAN + "/protectedapplications").stream()
                .filter(application -> application.text("status", "phase").equals("Protected"))
                .count();
    }
}
