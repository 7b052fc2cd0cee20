package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Map;

/** Tests tokens, autoscalers, events, pruning and health checks with kubectl. */
@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlOtherVerbsIT {
    private static final String DEPLOYMENT =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, labels: {app: web}}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: web, image: "web:1"}]}
            """;
    private static final String CONFIG_MAP =
            "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: old, labels: {app: web}}}\n";

    @Test
    void aTokenActsAsItsServiceAccountUntilThatIsDeleted(KubectlRunner kubectl) {
        kubectl.run("create", "serviceaccount", "ci").assertSuccess();
        String namespace =
                kubectl.run("get", "sa/ci", "-o=jsonpath={.metadata.namespace}").assertSuccess();
        kubectl.run(
                        "create",
                        "rolebinding",
                        "ci",
                        "--clusterrole=view",
                        "--serviceaccount=" + namespace + ":ci")
                .assertSuccess();
        String token =
                "--token="
                        + kubectl.run("create", "token", "ci", "--duration=10m")
                                .assertSuccess()
                                .strip();

        kubectl.run(token, "get", "configmaps").assertSuccess();
        assertThat(kubectl.run(token, "create", "token", "ci").assertFailure())
                .contains("cannot create resource \"serviceaccounts/token\"");
        assertThat(kubectl.run("create", "token", "ci", "--duration=1m").assertFailure())
                .contains("may not specify a duration less than 10 minutes");

        kubectl.run("delete", "sa/ci").assertSuccess();
        assertThat(kubectl.run(token, "get", "configmaps").assertFailure())
                .contains("You must be logged in");
    }

    @Test
    void aTokenForAnotherAudiencePassesOnlyItsReview(KubectlRunner kubectl) {
        kubectl.run("create", "serviceaccount", "ci").assertSuccess();
        kubectl.run("create", "secret", "generic", "session").assertSuccess();
        String token =
                kubectl.run(
                                "create",
                                "token",
                                "ci",
                                "--audience=vault",
                                "--bound-object-kind=Secret",
                                "--bound-object-name=session")
                        .assertSuccess()
                        .strip();
        String review =
                kubectl.writeFile(
                        "review.yaml",
                        "apiVersion: authentication.k8s.io/v1\n"
                                + "kind: TokenReview\n"
                                + "spec: {audiences: [vault], token: "
                                + token
                                + "}");

        assertThat(kubectl.run("--token=" + token, "auth", "whoami").assertFailure())
                .contains("Unauthorized");
        assertThat(
                        kubectl.run("create", "-f", review, "-o=jsonpath={.status.user.username}")
                                .assertSuccess())
                .endsWith(":ci");
        kubectl.run("delete", "secret/session").assertSuccess();
        assertThat(
                        kubectl.run("create", "-f", review, "-o=jsonpath={.status.error}")
                                .assertSuccess())
                .isEqualTo("invalid bearer token");
    }

    @Test
    void autoscaleStoresVersionTwo(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", DEPLOYMENT)).assertSuccess();
        kubectl.run("autoscale", "deployment/web", "--max=5", "--cpu-percent=40").assertSuccess();

        assertThat(
                        kubectl.run(
                                        "get",
                                        "hpa/web",
                                        "-o=jsonpath={.apiVersion}"
                                            + " {.spec.metrics[0].resource.target.averageUtilization}")
                                .assertSuccess())
                .isEqualTo("autoscaling/v2 40");
        assertThat(kubectl.run("get", "horizontalpodautoscalers.v1.autoscaling").assertSuccess())
                .contains("Deployment/web", "40%");
    }

    @Test
    void aWatchOfEventsV1SeesCoreEvents(KubectlRunner kubectl) {
        kubectl.run("create", "serviceaccount", "ci").assertSuccess();
        String namespace =
                kubectl.run("get", "sa/ci", "-o=jsonpath={.metadata.namespace}").assertSuccess();
        try (var watch =
                kubectl.start(
                        Map.of(),
                        "get",
                        "events.events.k8s.io",
                        "--watch",
                        "-o=jsonpath={.regarding.name}:{.note},")) {
            kubectl.run(
                            "create",
                            "-f",
                            kubectl.writeFile(
                                    "event.yaml",
                                    "apiVersion: v1\n"
                                            + "kind: Event\n"
                                            + "metadata: {name: e}\n"
                                            + "message: first\n"
                                            + "involvedObject: {kind: Job, name: job, namespace: "
                                            + namespace
                                            + "}"))
                    .assertSuccess();
            await().atMost(Duration.ofSeconds(30)).until(watch::out, "job:first,"::equals);
            kubectl.run("patch", "event/e", "-p", "{\"message\": \"second\"}").assertSuccess();
            await().atMost(Duration.ofSeconds(30))
                    .until(watch::out, "job:first,job:second,"::equals);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--selector=app=web", "--applyset=shop"})
    void applyPrunesWhatLeftTheManifest(String set, KubectlRunner kubectl) {
        Map<String, String> environment = Map.of("KUBECTL_APPLYSET", "true");
        kubectl.run(
                        environment,
                        "apply",
                        "--prune",
                        set,
                        "-f",
                        kubectl.writeFile("prune.yaml", DEPLOYMENT + CONFIG_MAP))
                .assertSuccess();

        String output =
                kubectl.run(
                                environment,
                                "apply",
                                "--prune",
                                set,
                                "-f",
                                kubectl.writeFile("prune.yaml", DEPLOYMENT))
                        .assertSuccess();

        assertThat(output.lines())
                .containsExactly("deployment.apps/web unchanged", "configmap/old pruned");
    }

    @Test
    void healthEndpointsListTheirChecks(KubectlRunner kubectl) {
        assertThat(kubectl.run("get", "--raw", "/readyz?verbose").assertSuccess())
                .isEqualTo("[+]ping ok\n[+]etcd ok\nreadyz check passed\n");
        assertThat(kubectl.run("get", "--raw", "/readyz/etcd").assertSuccess()).isEqualTo("ok");
    }
}
