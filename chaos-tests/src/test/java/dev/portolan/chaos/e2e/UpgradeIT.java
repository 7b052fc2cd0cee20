package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.MEMBERS;
import static dev.portolan.chaos.e2e.LabFederation.ROOT;
import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import dev.portolan.chaos.control.LaterBuild;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

/**
 * Upgrades the control nodes and all agents from the frozen commit to a {@link LaterBuild}, goes
 * back, upgrades again and finishes, under calls to an exported service and commits to a protected
 * PostgreSQL. The frozen commit cannot run on that state again, so {@code scripts/upgrade-story}
 * gives this test a lab of its own.
 */
@EndToEnd
@Tag("long")
@Tag("upgrade")
class UpgradeIT {
    private static final String SHOP = "shop";
    private static final List<String> NODES = List.of("control-1", "control-2", "control-3");

    /** The default, in place of the example's 8 s. */
    private static final Duration LEASE = Duration.ofSeconds(30);

    private static final String CALLS =
            "while sleep 0.3; do timeout 10 wget -qO- web.shop.svc.clusterset.local 2>&1 || echo"
                    + " failed at $(date); done";

    /** The kind of the objects that the later build's new command creates. */
    private static final String REGISTERS =
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: registers.chaos.portolan.dev}
            spec:
              group: chaos.portolan.dev
              scope: Cluster
              names: {plural: registers, kind: Register}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, properties: {value: {type: string}}}}
            """;

    private final LabFederation federation;
    private final Build frozen;
    private final ProtectedPostgres postgres;

    /** The version that each control node and each member's agents should run. */
    private final Map<String, String> versions = new TreeMap<>();

    private final Map<String, Integer> callsByMember = new TreeMap<>();
    private List<String> podsAtStart = List.of();
    private boolean isFinished;

    /** A checkout with a built program. */
    private record Build(Path directory, String version) {
        static Build in(Path directory) {
            String printed = run(directory + "/portolan", "--version");
            return new Build(directory, printed.substring(printed.lastIndexOf(' ') + 1));
        }

        /** Runs {@code scripts/lab} with this build's program. */
        String lab(String... arguments) {
            List<String> command =
                    new ArrayList<>(
                            List.of("env", "LAB_BUILD=" + directory, ROOT + "/scripts/lab"));
            command.addAll(List.of(arguments));
            return CommandResult.run(command, "").success();
        }
    }

    UpgradeIT(LabFederation federation) {
        this.federation = federation;
        frozen =
                Build.in(
                        Path.of(
                                requireNonNull(
                                        System.getenv("LAB_BUILD"),
                                        "run this test with scripts/upgrade-story")));
        postgres =
                new ProtectedPostgres(
                        federation, Map.of("leaseTtl: 8s", "leaseTtl: " + LEASE.toSeconds() + "s"));
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void restartsNoPodAndLosesNoCallOrCommit(@TempDir Path directory) throws IOException {
        Build later = buildLater(directory, LaterBuild.versionAfter(frozen.version()));
        String image = run(later.directory() + "/deploy/build-image", "--quick");
        LabFederation.inEachMember(member -> federation.lab("load", member, image));
        startApplications();
        Instant start = Instant.now();

        replaceControlNodes(later);
        replaceAgents(later);
        replaceAgents(frozen);
        replaceControlNodes(frozen);
        replaceControlNodes(later);
        replaceAgents(later);
        assertNewProtocols();
        finish(later);

        postgres.awaitCommitAfter(Instant.now().plus(LEASE));
        verify(later);
        Duration gap = postgres.longestGapSince(start);
        System.out.println("calls: " + callsByMember + "; longest gap between commits: " + gap);
        assertThat(gap).isLessThan(LEASE.dividedBy(2));
        assertThatTheReplicaHasEveryCommit();
    }

    /**
     * Copies this checkout's program, and puts the overlay into the first jar of its class path.
     */
    private static Build buildLater(Path directory, String version) throws IOException {
        Path overlay = Files.createDirectory(directory.resolve("overlay"));
        LaterBuild.compile(overlay, version);
        run(
                "sh",
                "-c",
                "cd \"$0\" && cp -a --parents portolan scripts deploy/build-image"
                        + " deploy/packaging.bash deploy/jvm replication/src/main/c"
                        + " daemon/target/portolan.jar daemon/target/lib \"$1\"",
                ROOT.toString(),
                directory.toString());
        String jar = directory + "/daemon/target/portolan.jar";
        assertThat(
                        ToolProvider.findFirst("jar")
                                .orElseThrow()
                                .run(
                                        System.out,
                                        System.err,
                                        "-uf",
                                        jar,
                                        "-C",
                                        overlay.toString(),
                                        "dev"))
                .isZero();
        return new Build(directory, version);
    }

    private void startApplications() throws IOException {
        federation.control().apply(REGISTERS);
        WebExample web = WebExample.deploy(federation, SHOP);
        postgres.start();
        String[] everywhere = MEMBERS.toArray(String[]::new);
        web.awaitReplicasOn(everywhere);
        LabFederation.inEachMember(member -> {
            web.awaitResponsesFrom(member, everywhere);
            LabKubectl shop = federation.member(member).in(SHOP);
            shop.run("run", "caller", "--image=busybox:1", "--", "sh", "-c", CALLS);
            shop.run("wait", "--for=condition=Ready", "pod/caller", "--timeout=120s");
        });
        podsAtStart = pods();
        assertThat(podsAtStart).as("6 web servers, 6 clients and PostgreSQL").hasSize(13);
        NODES.forEach(node -> versions.put(node, frozen.version()));
        MEMBERS.forEach(member -> versions.put(member, frozen.version()));
        verify(frozen);
    }

    /** Follows the guide, except that a node ends with {@code kill -9}. */
    private void replaceControlNodes(Build build) {
        for (String node : NODES) {
            if (node.equals("control-" + federation.leader())) {
                build.lab("shell", "portolan", "nodes", "transfer");
            }
            build.lab("stop", node);
            build.lab("start", node);
            versions.put(node, build.version());
            verify(build);
        }
    }

    /** The primary goes first, so that each version sends snapshots to the other at some stage. */
    private void replaceAgents(Build build) {
        String image = "--image=localhost/portolan:" + build.version();
        build.lab("join", postgres.primary(), image);
        versions.put(postgres.primary(), build.version());
        verify(build);

        LabFederation.inEachMember(member -> {
            if (!member.equals(postgres.primary())) {
                build.lab("join", member, image);
            }
        });
        MEMBERS.forEach(member -> versions.put(member, build.version()));
        verify(build);
    }

    private void assertNewProtocols() {
        assertThat(federation.controlLog(1)).contains(LaterBuild.NEW_PROTOCOL + "Raft");
        eventually(() ->
                assertThat(
                                postgres.onPrimary()
                                        .in("portolan-system")
                                        .run(
                                                "logs",
                                                "--selector=app.kubernetes.io/name=portolan-volumes",
                                                "--all-containers",
                                                "--tail=-1"))
                        .contains(
                                LaterBuild.NEW_PROTOCOL + "mover",
                                LaterBuild.NEW_PROTOCOL + "witness"));
    }

    private void finish(Build build) {
        assertThat(stamps()).isEmpty();
        assertThat(build.lab("shell", "portolan", "upgrade", "finish"))
                .endsWith(" to " + LaterBuild.LEVEL);
        isFinished = true;
        eventually(() -> assertThat(stamps()).hasSameSizeAs(NODES));
    }

    private List<String> stamps() {
        return federation.control().run("get", "registers", "-o", "name").lines().toList();
    }

    /** Checks one stage, with the command line of a build. */
    private void verify(Build build) {
        postgres.awaitCopyOfNow();
        federation.awaitHealthy();
        eventually(() -> assertStatus(build));
        assertThat(pods()).containsExactlyInAnyOrderElementsOf(podsAtStart);
        assertThat(postgres.newlyLost()).isEmpty();
        for (String member : MEMBERS) {
            List<String> calls =
                    federation.member(member).in(SHOP).run("logs", "caller").lines().toList();
            assertThat(calls.stream().filter(call -> !call.startsWith("hello from ")))
                    .as("failed calls in " + member)
                    .isEmpty();
            assertThat(calls.size()).isGreaterThan(callsByMember.getOrDefault(member, 0));
            callsByMember.put(member, calls.size());
        }
        System.out.println(Instant.now() + " verified " + versions);
    }

    private void assertStatus(Build build) {
        Document status = Document.parse(build.lab("shell", "portolan", "status", "-o", "json"));
        List<String> hosts = List.of(postgres.primary(), postgres.status("replicas[0].member"));
        Map.of("controlNodes", NODES, "agents", MEMBERS, "volumeAgents", hosts)
                .forEach((kind, names) ->
                        assertThat(status.at("versions", kind))
                                .as(kind)
                                .isEqualTo(Json.tree(byVersion(names))));
        boolean isUnfinished =
                !isFinished && !byVersion(NODES).keySet().equals(Set.of(frozen.version()));
        assertThat(status.items("problems"))
                .hasSize(isUnfinished ? 1 : 0)
                .allSatisfy(problem ->
                        assertThat(problem.asText()).contains("run `portolan upgrade finish`"));
    }

    private Map<String, List<String>> byVersion(List<String> names) {
        return names.stream()
                .sorted()
                .collect(Collectors.groupingBy(name -> requireNonNull(versions.get(name))));
    }

    /** Returns the identity and the restart counts of each pod of the applications. */
    private List<String> pods() {
        String fields =
                "{range .items[*]}{.metadata.namespace} {.metadata.name} {.metadata.uid}"
                        + " {.status.containerStatuses[*].restartCount}{'\\n'}{end}";
        return MEMBERS.stream()
                .flatMap(member ->
                        federation
                                .member(member)
                                .run("get", "pods", "-A", "-o", "jsonpath=" + fields)
                                .lines())
                .filter(pod -> pod.matches("\\S+ (web-.*|caller|client|postgres-0) .*"))
                .toList();
    }

    /** Moves the database to the copy that both versions have sent and received. */
    private void assertThatTheReplicaHasEveryCommit() {
        Instant moveTime = Instant.now();
        postgres.dr("relocate", "--to", postgres.status("replicas[0].member"), "--yes").success();
        assertThat(postgres.awaitRecovery(moveTime).lostCommits()).isZero();
    }

    private static String run(String... command) {
        return CommandResult.run(List.of(command), "").success();
    }
}
