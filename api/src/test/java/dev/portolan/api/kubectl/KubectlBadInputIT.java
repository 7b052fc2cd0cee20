package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.TestApiServer;
import dev.portolan.api.security.Kubeconfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.nio.file.Path;
import java.util.Map;

/**
 * Tests the errors that kubectl shows for common mistakes, and that a rejected manifest stores
 * nothing.
 */
@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlBadInputIT {
    @Test
    void debugSaysThatEphemeralContainersAreNotServed(KubectlRunner kubectl) {
        kubectl.run("run", "one", "--image=busybox:1").assertSuccess();

        assertThat(kubectl.run("debug", "one", "--image=busybox:1").assertFailure())
                .contains("ephemeral containers are disabled");
    }

    @Test
    void rejectsAnUnknownField(KubectlRunner kubectl) {
        assertApplyRejected(kubectl, KubectlManifests.POLICY + "  clusterz: [x]\n")
                .contains("strict decoding error: unknown field \"spec.clusterz\"");
    }

    @Test
    void prunesAnUnknownFieldInWarnMode(KubectlRunner kubectl) {
        KubectlRunner.Result result =
                kubectl.run(
                        "apply",
                        "--validate=warn",
                        "-f",
                        kubectl.writeFile(
                                "bad.yaml", KubectlManifests.POLICY + "  clusterz: [x]\n"));
        assertThat(result.assertSuccess()).contains("created");
        assertThat(result.err()).contains("unknown field \"spec.clusterz\"");
        assertThat(kubectl.run("get", "pp", "web", "-o", "yaml").assertSuccess())
                .doesNotContain("clusterz: ");
    }

    @Test
    void rejectsAValueOfTheWrongType(KubectlRunner kubectl) {
        assertApplyRejected(
                        kubectl, KubectlManifests.POLICY.replace("priority: 3", "priority: high"))
                .contains("is invalid", "spec.priority");
    }

    @Test
    void rejectsAMalformedQuantity(KubectlRunner kubectl) {
        assertApplyRejected(
                        kubectl,
                        KubectlManifests.DEPLOYMENT.replace(
                                "image: nginx:1.27",
                                "image: nginx:1.27\n        resources: {requests: {cpu: plenty}}"))
                .contains("plenty");
    }

    @Test
    void rejectsAPolicyWithoutSelectors(KubectlRunner kubectl) {
        assertApplyRejected(
                        kubectl,
                        """
                        apiVersion: portolan.dev/v1alpha1
                        kind: PlacementPolicy
                        metadata: {name: web}
                        spec: {resourceSelectors: []}
                        """)
                .contains("is invalid", "resourceSelectors");
    }

    @Test
    void rejectsAnInvalidName(KubectlRunner kubectl) {
        assertApplyRejected(
                        kubectl,
                        KubectlManifests.POLICY.replace(
                                "name: web\nspec", "name: Not_A_Name\nspec"))
                .contains("metadata.name", "lower-case");
    }

    @Test
    void rejectsAMissingNamespace(KubectlRunner kubectl) {
        assertThat(
                        kubectl.run(
                                        "apply",
                                        "-n",
                                        "nowhere",
                                        "-f",
                                        kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                                .assertFailure())
                .contains("namespaces \"nowhere\" not found");
    }

    @Test
    void rejectsAnUnknownKind(KubectlRunner kubectl) {
        assertApplyRejected(
                        kubectl,
                        KubectlManifests.POLICY.replace(
                                "kind: PlacementPolicy", "kind: PlacementPolice"))
                .contains("no matches for kind \"PlacementPolice\"");
    }

    @Test
    void rejectsAnInvalidToken(KubectlRunner kubectl, TestApiServer server) {
        Path file = Path.of(kubectl.writeFile("stranger", ""));
        server.kubeconfig(new Kubeconfig.Token("guessed")).write(file);
        assertThat(kubectl.run(Map.of("KUBECONFIG", file.toString()), "get", "ns").assertFailure())
                .contains("Unauthorized");
    }

    @Test
    void reportsAMalformedKubeconfig(KubectlRunner kubectl) {
        String file = kubectl.writeFile("broken", "clusters: [");
        assertThat(kubectl.run(Map.of("KUBECONFIG", file), "get", "ns").assertFailure())
                .contains("error loading config");
    }

    private static org.assertj.core.api.AbstractStringAssert<?> assertApplyRejected(
            KubectlRunner kubectl, String manifest) {
        KubectlRunner.Result result =
                kubectl.run("apply", "-f", kubectl.writeFile("bad.yaml", manifest));
        String stderr = result.assertFailure();
        assertThat(kubectl.run("get", "pp,deploy", "-o", "name").assertSuccess()).isEmpty();
        return assertThat(stderr);
    }
}
