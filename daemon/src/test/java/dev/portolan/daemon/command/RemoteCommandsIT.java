package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.daemon.command.CliFixture.CommandResult;
import dev.portolan.daemon.command.ResponseDroppingProxy.Writes;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Tests the output formats, and the report of a lost response, against a running federation. {@link
 * DrCommandIT} covers {@code portolan dr}.
 */
@Timeout(120)
@Tag("slow")
class RemoteCommandsIT {
    private static final int NETWORK_OCTET = 61;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String DEPLOYMENT =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %s, namespace: default}
            spec:
              replicas: 2
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: main, image: "registry.example.org/web:1"}]}
            """;

    @TempDir private static Path directory;
    private static TestFederation federation;
    private static ResponseDroppingProxy proxy;
    private static SimulatedCluster member;

    @BeforeAll
    static void start() throws Exception {
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 1);
        member = federation.fleet().members().getFirst();
        proxy = new ResponseDroppingProxy(federation.kubeconfig(), grpcPort(), Writes.DELIVERED);
        Namespace namespace = Namespace.of("default");
        federation.apply(
                namespace,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: everywhere}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
                  replicas: {mode: Divide, division: Even}
                ---
                """
                        + DEPLOYMENT.formatted("web"));
        federation.apply(
                Namespace.NONE,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: MemberCluster
                metadata: {name: edge}
                spec: {mode: Pull, credentialsRef: {namespace: portolan-system, name: member-edge}}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: ClusterPlacementPolicy
                metadata: {name: classes}
                spec: {resourceSelectors: [{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, name: batch}]}
                ---
                apiVersion: scheduling.k8s.io/v1
                kind: PriorityClass
                metadata: {name: batch}
                value: 1
                """);
        Files.writeString(directory.resolve("new.yaml"), DEPLOYMENT.formatted("new"));
        Files.writeString(directory.resolve("Corefile"), "example.org {\n  whoami\n}\n");
        member.kubeconfig().write(directory.resolve("member"));
        await().atMost(TIMEOUT)
                .until(() ->
                        federation
                                .placement(namespace, "web-deployment")
                                .filter(TestFederation::isReady)
                                .isPresent());
    }

    @AfterAll
    static void stop() {
        proxy.close();
        federation.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    status                                   | /members/0/name
                    nodes                                    | /nodes/0/role
                    doctor MEMBER                            | /MEMBER/0/check
                    explain deployment/web                   | /current/verdicts/0/cluster
                    explain deploy/web                       | /current/verdicts/0/cluster
                    explain deployments.v1.apps/web          | /current/verdicts/0/cluster
                    explain pc/batch                         | /current/verdicts/0/cluster
                    what-if scale deployments.apps/web 3     | /changes/0/workload/name
                    place -f DIR/new.yaml --dry-run          | /clusters/0/cluster
                    what-if lose MEMBER                      | /changes/0/workload/name
                    rebalance --dry-run                      | /moves
                    drain --undo MEMBER                      | /remaining
                    join-token edge                          | /kind
                    dr status                                | /applications
                    encryption status                        | /inUse
                    encryption add-key DIR/keys              | /added
                    backup create DIR/backup-FORMAT          | /revision
                    dns check DIR/Corefile                   | /serverBlocks/0/plugins/0
                    """)
    void printsOnlyADocument(String command, String field) throws IOException {
        String pointer = expand(field);

        CommandResult json = run(command.replace("FORMAT", "json") + " -o json");
        CommandResult yaml = run(command.replace("FORMAT", "yaml") + " -o yaml");

        assertThat(Json.mapper().readTree(json.out()).at(pointer).isMissingNode())
                .as("%s", json)
                .isFalse();
        assertThat(new YAMLMapper().readTree(yaml.out()).at(pointer).isMissingNode())
                .as("%s", yaml)
                .isFalse();
        assertThat(yaml.out()).doesNotStartWith("{");
    }

    @Test
    void drainReportsItsTimeoutAndKeepsProgressOutOfTheDocument() throws IOException {
        CommandResult drain = run("drain MEMBER --timeout 0 -o json");
        run("drain --undo MEMBER");

        assertThat(drain.exitCode()).as("%s", drain).isEqualTo(5);
        assertThat(drain.err()).contains("the drain continues");
        assertThat(Json.mapper().readTree(drain.out()).path("remaining").toString())
                .contains("deployment/web");
    }

    @Test
    void saysThatANodeMayHaveBeenAddedOrRemoved() {
        assertUnknown(proxy.run("nodes add b=127.0.0.1:1"), "portolan nodes");
        assertThat(run("nodes").out()).contains("127.0.0.1:1");

        assertUnknown(proxy.run("nodes remove b"), "portolan nodes");
        assertThat(run("nodes").out()).contains("leader").doesNotContain("127.0.0.1:1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    nodes transfer        | portolan nodes
                    drain --undo MEMBER   | portolan status
                    place -f DIR/new.yaml | kubectl get -f
                    rebalance             | kubectl get rebalances
                    join-token edge       | previous token
                    """)
    void saysThatAChangeMayHaveBeenMade(String command, String check) {
        assertUnknown(proxy.run(expand(command) + " -o json"), check);
    }

    @Test
    void saysThatAMemberMayHaveLeft() {
        federation.apply(
                Namespace.NONE,
                "{apiVersion: portolan.dev/v1alpha1, kind: MemberCluster, metadata: {name:"
                    + " leaving}, spec: {mode: Pull, credentialsRef: {namespace: portolan-system,"
                    + " name: member-leaving}}}");

        assertUnknown(proxy.run("unjoin leaving"), "portolan status");

        assertThat(federation.members()).noneMatch(found -> found.name().value().equals("leaving"));
    }

    @Test
    void saysThatAJoinMayBePartialIfTheMemberDoesNotAnswer() throws IOException {
        try (var memberProxy =
                new ResponseDroppingProxy(directory.resolve("member"), 0, Writes.LOST)) {
            CommandResult join =
                    run(
                            "join MEMBER --skip-dns -o json --member-kubeconfig "
                                    + memberProxy.kubeconfig());

            assertUnknown(join, "run the same command again");
            assertThat(join.err()).contains("in whole or in part");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"place -f DIR/new.yaml --dry-run", "rebalance --dry-run"})
    void saysThatADryRunChangedNothing(String command) {
        CommandResult result = proxy.run(expand(command));

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("no answer from").endsWith("Nothing was changed.\n");
    }

    private static void assertUnknown(CommandResult result, String check) {
        assertThat(result.exitCode()).as("%s", result).isEqualTo(4);
        assertThat(result.err())
                .containsSubsequence(
                        "error: ", "The change may have been made", "To check, ", check)
                .doesNotContain("\tat ");
        assertThat(result.out()).isEmpty();
    }

    private static CommandResult run(String command) {
        return CliFixture.run(
                (expand(command)
                                + " --kubeconfig="
                                + federation.kubeconfig()
                                + " --grpc-port="
                                + grpcPort())
                        .split(" "));
    }

    private static String expand(String command) {
        return command.replace("MEMBER", member.name().value())
                .replace("DIR", directory.toString());
    }

    private static int grpcPort() {
        return federation.nodes().getFirst().grpc().port();
    }
}
