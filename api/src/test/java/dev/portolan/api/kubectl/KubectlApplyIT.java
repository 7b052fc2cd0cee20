package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlApplyIT {
    @Test
    void applyCreatesIsIdempotentAndUpdates(KubectlRunner kubectl) {
        String file = kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT);
        assertThat(kubectl.run("apply", "-f", file).assertSuccess())
                .contains("deployment.apps/web created");
        assertThat(kubectl.run("apply", "-f", file).assertSuccess()).contains("unchanged");

        String newer =
                kubectl.writeFile(
                        "newer.yaml",
                        KubectlManifests.DEPLOYMENT.replace("nginx:1.27", "nginx:1.28"));
        assertThat(kubectl.run("apply", "-f", newer).assertSuccess()).contains("configured");

        assertThat(
                        kubectl.run(
                                        "get",
                                        "deploy",
                                        "web",
                                        "-o",
                                        "jsonpath={.spec.template.spec.containers[*].image}")
                                .assertSuccess())
                .isEqualTo("nginx:1.28 envoy:1.31");
        assertThat(
                        kubectl.run("get", "deploy", "web", "-o", "jsonpath={.metadata.generation}")
                                .assertSuccess())
                .isEqualTo("2");
    }

    @Test
    void applyUpdatesAPlacementPolicy(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("policy.yaml", KubectlManifests.POLICY))
                .assertSuccess();
        String newer =
                kubectl.writeFile(
                        "policy2.yaml",
                        KubectlManifests.POLICY.replace("priority: 3", "priority: 7"));
        assertThat(kubectl.run("apply", "-f", newer).assertSuccess())
                .contains("placementpolicy.portolan.dev/web configured");
        assertThat(
                        kubectl.run("get", "pp", "web", "-o", "jsonpath={.spec.priority}")
                                .assertSuccess())
                .isEqualTo("7");
    }

    @Test
    void warnsOfAPolicyThatSelectsNothingOrNamesAnUnknownCluster(KubectlRunner kubectl) {
        String policy = KubectlManifests.POLICY + "  clusterAffinity: {clusterNames: [atlantis]}\n";
        KubectlRunner.Result result =
                kubectl.run("apply", "-f", kubectl.writeFile("atlantis.yaml", policy));
        assertThat(result.assertSuccess()).contains("created");
        assertThat(result.err())
                .contains(
                        "Warning: PlacementPolicy", "selects nothing yet", "apps/v1 Deployment web")
                .contains("names cluster \"atlantis\", which has not joined");
    }

    @Test
    void dryRunAndDiffStoreNothing(KubectlRunner kubectl) {
        String file = kubectl.writeFile("dry.yaml", KubectlManifests.DEPLOYMENT);
        assertThat(kubectl.run("apply", "--dry-run=server", "-f", file).assertSuccess())
                .contains("created (server dry run)");
        assertThat(kubectl.run("get", "deploy", "web").assertFailure()).contains("NotFound");

        kubectl.run("apply", "-f", file).assertSuccess();
        String newer =
                kubectl.writeFile(
                        "dry2.yaml",
                        KubectlManifests.DEPLOYMENT.replace("replicas: 2", "replicas: 5"));
        KubectlRunner.Result diff = kubectl.run("diff", "-f", newer);
        assertThat(diff.exitCode()).as(diff.err()).isEqualTo(1);
        assertThat(diff.out()).contains("-  replicas: 2", "+  replicas: 5");
        assertThat(
                        kubectl.run("get", "deploy", "web", "-o", "jsonpath={.spec.replicas}")
                                .assertSuccess())
                .isEqualTo("2");
    }
}
