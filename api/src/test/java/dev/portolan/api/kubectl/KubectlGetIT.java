package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.util.Map;

@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlGetIT {
    @Test
    void printsDefaultAndWideTables(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                .assertSuccess();
        assertThat(kubectl.run("get", "deploy").assertSuccess())
                .contains("NAME", "READY", "web", "0/2")
                .doesNotContain("nginx");
        assertThat(kubectl.run("get", "deploy", "-o", "wide").assertSuccess())
                .contains("IMAGES", "nginx:1.27");
    }

    @Test
    void printsYamlJsonNamesAndDescriptions(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                .assertSuccess();
        assertThat(kubectl.run("get", "deploy", "web", "-o", "yaml").assertSuccess())
                .contains(
                        "apiVersion: apps/v1",
                        "kind: Deployment",
                        "uid:",
                        "creationTimestamp:",
                        "generation: 1");
        assertThat(kubectl.run("get", "deploy", "-o", "json").assertSuccess())
                .contains("\"kind\": \"List\"");
        assertThat(kubectl.run("get", "all", "-o", "name").assertSuccess())
                .contains("deployment.apps/web");
        assertThat(kubectl.run("describe", "deploy", "web").assertSuccess())
                .contains("Image:", "nginx:1.27");
    }

    @Test
    void selectsByLabelsAndFields(KubectlRunner kubectl) {
        for (String tier : new String[] {"edge", "middle", "data"}) {
            kubectl.run(
                            "apply",
                            "-f",
                            kubectl.writeFile(
                                    tier + ".yaml",
                                    KubectlManifests.configMap(tier, "tier: " + tier)))
                    .assertSuccess();
        }
        assertThat(names(kubectl, "-l", "tier=edge")).isEqualTo("edge");
        assertThat(names(kubectl, "-l", "tier!=edge")).isEqualTo("data middle");
        assertThat(names(kubectl, "-l", "tier in (edge, data)")).isEqualTo("data edge");
        assertThat(names(kubectl, "-l", "!tier")).isEmpty();
        assertThat(names(kubectl, "--field-selector", "metadata.name=middle")).isEqualTo("middle");
        assertThat(names(kubectl, "--chunk-size=1")).isEqualTo("data edge middle");
    }

    @Test
    void showsAllNamespaces(KubectlRunner kubectl) {
        kubectl.run(
                        "apply",
                        "-f",
                        kubectl.writeFile(
                                "lone.yaml", KubectlManifests.configMap("lone", "which: here")))
                .assertSuccess();
        assertThat(kubectl.run("get", "cm", "-A", "-l", "which=here").assertSuccess())
                .contains("NAMESPACE", "lone");
    }

    @Test
    void watchPrintsChanges(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                .assertSuccess();
        try (KubectlRunner.RunningCommand watch =
                kubectl.start(
                        Map.of(),
                        "get",
                        "deploy",
                        "-w",
                        "-l",
                        "tier=edge",
                        "--output-watch-events")) {
            await().atMost(Duration.ofSeconds(10)).until(() -> watch.out().contains("ADDED"));
            kubectl.run("scale", "deploy", "web", "--replicas", "7").assertSuccess();
            await().atMost(Duration.ofSeconds(10)).until(() -> watch.out().contains("0/7"));
            kubectl.run("label", "deploy", "web", "--overwrite", "tier=middle").assertSuccess();
            await().atMost(Duration.ofSeconds(10)).until(() -> watch.out().contains("DELETED"));
        }
    }

    @Test
    void waitMatchesAFieldAndRolloutStatusTimesOut(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                .assertSuccess();
        kubectl.run("wait", "deploy/web", "--for=jsonpath={.spec.replicas}=2", "--timeout=10s")
                .assertSuccess();
        assertThat(kubectl.run("rollout", "status", "deploy/web", "--timeout=1s").assertFailure())
                .contains("timed out");
    }

    private static String names(KubectlRunner kubectl, String... flags) {
        String[] arguments = new String[flags.length + 4];
        System.arraycopy(
                new String[] {"get", "cm", "-o", "jsonpath={.items[*].metadata.name}"},
                0,
                arguments,
                0,
                4);
        System.arraycopy(flags, 0, arguments, 4, flags.length);
        return kubectl.run(arguments).assertSuccess();
    }
}
