package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tests unmodified Helm, kustomize, k9s and an old kubectl against a federation of real members.
 */
@EndToEnd
class ClientToolsIT {
    private static final String CHART = "src/test/charts/greeter";
    private static final String CRD = "crd/greetings.charts.example.com";
    private static final String GREETINGS_ROLE =
            """
            apiVersion: rbac.authorization.k8s.io/v1
            kind: ClusterRole
            metadata: {name: greetings, labels: {portolan.dev/aggregate-to-member: "true"}}
            rules:
              - {apiGroups: [charts.example.com], resources: [greetings], verbs: [get, list, watch, create, patch, delete]}
              - {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], resourceNames: [greetings.charts.example.com], verbs: [create, patch]}
            """;
    private static final String WEB =
            TestNamespace.withPods(
                    """
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: web}
                    spec: {replicas: 2, PODS(web)}
                    """);

    private final LabFederation federation;
    private TestNamespace namespace;
    private LabKubectl control;

    ClientToolsIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeEach
    void placeOnAlphaAndBeta() {
        namespace = TestNamespace.create(federation, "clients");
        control = namespace.control();
        namespace.applyPolicy(
                "all",
                "clusterAffinity: {clusterNames: [alpha, beta]}, " + TestNamespace.EVENLY,
                "apps/v1 Deployment",
                "batch/v1 Job",
                "v1 Pod",
                "charts.example.com/v1 Greeting");
    }

    /** Does the one step that a custom kind needs in each member. */
    @BeforeAll
    void allowGreetingsInMembers() {
        LabFederation.inEachMember(member -> federation.member(member).apply(GREETINGS_ROLE));
    }

    @AfterAll
    void removeGreetingsFromMembers() {
        LabFederation.inEachMember(member ->
                federation
                        .member(member)
                        .run("delete", "clusterrole/greetings", CRD, "--ignore-not-found"));
    }

    @AfterEach
    void deleteNamespace() {
        namespace.delete();
        control.run("delete", CRD, "--ignore-not-found");
    }

    @Test
    void helmManagesAChartWithCrdsAndHooks() {
        manageChartWith("helm");
    }

    @Test
    @Tag("long")
    void helm3ManagesAChartWithCrdsAndHooks() {
        manageChartWith("helm-3");
    }

    private void manageChartWith(String helm) {
        run(helm, "install", "hi", CHART, "--wait", "--timeout=2m").success();

        assertThat(control.field("deployment/hi", "{.status.readyReplicas}")).isEqualTo("2");
        assertThat(control.field("job/hi-migrate", "{.status.succeeded}")).isEqualTo("1");
        assertThat(control.field("greeting/hi", "{.spec.language}")).isEqualTo("en");
        awaitGreetingInMembers("hello");

        run(helm, "upgrade", "hi", CHART, "--set=message=ahoy", "--wait", "--timeout=2m").success();

        awaitGreetingInMembers("ahoy");
        assertThat(run(helm, "test", "hi", "--logs", "--timeout=2m").success())
                .contains("served: ahoy");

        run(helm, "rollback", "hi", "1", "--wait", "--timeout=2m").success();

        awaitGreetingInMembers("hello");
        assertThat(
                        run(helm, "upgrade", "hi", CHART, "--set=hookCommand=false", "--timeout=2m")
                                .err())
                .contains("pre-upgrade hooks failed");

        run(helm, "uninstall", "hi", "--wait", "--timeout=2m").success();

        eventually(() ->
                assertThat(namespace.inMembers("get", "deployments,services", "-o=name"))
                        .isEmpty());
        assertThat(namespace.member("alpha").run("get", "greetings", "-o=name")).isEmpty();
    }

    @Test
    void kustomizeRollsOutAGeneratedConfigMapAndPrunesTheOldOne(@TempDir Path directory)
            throws IOException {
        Files.writeString(
                directory.resolve("web.yaml"),
                WEB.replace(
                        "name: main,", "name: main, envFrom: [{configMapRef: {name: settings}}],"));
        for (String colour : List.of("red", "green")) {
            Files.writeString(
                    directory.resolve("kustomization.yaml"),
                    """
                    resources: [web.yaml]
                    labels: [{pairs: {part-of: shop}}]
                    configMapGenerator: [{name: settings, literals: [COLOUR=%s]}]
                    """
                            .formatted(colour));
            String manifests =
                    CommandResult.run(
                                    List.of(
                                            ExternalPrograms.require("kustomize").toString(),
                                            "build",
                                            directory.toString()),
                                    "")
                            .success();
            control.run(
                    "apply",
                    "--prune",
                    "--selector=part-of=shop",
                    "-f",
                    Files.writeString(directory.resolve("built"), manifests).toString());
            control.run("rollout", "status", "deployment/web", "--timeout=2m");
        }

        assertThat(control.field("configmaps", "{.items[*].data.COLOUR}")).isEqualTo("green");
        eventually(() ->
                assertThat(control.exec("deployment/web", "echo $COLOUR")).isEqualTo("green"));
    }

    @Test
    void anOldKubectlAndK9sShowThePodsOfAllMembers(@TempDir Path directory) throws IOException {
        String oldKubectl = "kubectl-1.17";
        run(
                        oldKubectl,
                        "apply",
                        "-f",
                        Files.writeString(directory.resolve("web.yaml"), WEB).toString())
                .success();
        run(oldKubectl, "rollout", "status", "deployment/web", "--timeout=2m").success();
        List<String> pods =
                namespace.inMembers(
                        "get", "pods", "--no-headers", "-o=custom-columns=:.metadata.name");

        assertThat(pods).hasSize(2);
        assertThat(run(oldKubectl, "get", "pods").success())
                .contains(pods)
                .contains("CLUSTER", "alpha", "beta");
        assertThat(run(oldKubectl, "exec", "deployment/web", "--", "hostname").success())
                .isIn(pods);

        Path screen = Files.createFile(directory.resolve("screen"));
        Process k9s = startK9s(directory, screen);
        try {
            eventually(() ->
                    assertThat(new String(Files.readAllBytes(screen), StandardCharsets.UTF_8))
                            .contains(pods)
                            .contains("Running"));
        } finally {
            k9s.descendants().forEach(ProcessHandle::destroyForcibly);
            k9s.destroyForcibly();
        }
    }

    /** Starts k9s on the pods view, in a pseudo-terminal whose output goes to a file. */
    private Process startK9s(Path home, Path screen) throws IOException {
        String command =
                "stty columns 200 rows 40; exec %s --kubeconfig=%s --namespace=%s --command=pods --splashless --logFile=%s"
                        .formatted(
                                ExternalPrograms.require("k9s"),
                                federation.controlKubeconfig(1),
                                namespace.name(),
                                home.resolve("log"));
        var builder =
                new ProcessBuilder(
                                federation.inLabNetwork(
                                        ExternalPrograms.require("script").toString(),
                                        "-qfc",
                                        command,
                                        "/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(screen.toFile());
        builder.environment().put("HOME", home.toString());
        builder.environment().put("TERM", "xterm");
        return builder.start();
    }

    private void awaitGreetingInMembers(String message) {
        for (String member : List.of("alpha", "beta")) {
            eventually(() ->
                    assertThat(namespace.member(member).field("greeting/hi", "{.spec.message}"))
                            .isEqualTo(message));
        }
    }

    /** Runs a client against the control cluster, in the test's namespace. */
    private CommandResult run(String program, String... arguments) {
        List<String> command =
                federation.inLabNetwork(
                        ExternalPrograms.require(program).toString(),
                        "--kubeconfig=" + federation.controlKubeconfig(1),
                        "--namespace=" + namespace.name());
        command.addAll(List.of(arguments));
        return CommandResult.run(command, "");
    }
}
