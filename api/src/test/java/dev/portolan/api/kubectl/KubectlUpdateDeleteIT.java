package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.TestApiServer;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlUpdateDeleteIT {
    @Test
    void supportsMergeJsonAndStrategicPatches(KubectlRunner kubectl) {
        applyWeb(kubectl);
        kubectl.run("patch", "deploy", "web", "--type=merge", "-p", "{\"spec\":{\"replicas\":3}}")
                .assertSuccess();
        kubectl.run(
                        "patch",
                        "deploy",
                        "web",
                        "--type=json",
                        "-p",
                        "[{\"op\":\"add\",\"path\":\"/metadata/labels/new\",\"value\":\"yes\"}]")
                .assertSuccess();
        kubectl.run(
                        "patch",
                        "deploy",
                        "web",
                        "--type=strategic",
                        "-p",
                        "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"side\",\"image\":\"envoy:2\"}]}}}}")
                .assertSuccess();
        assertThat(
                        field(
                                kubectl,
                                "deploy/web",
                                "{.spec.replicas} {.metadata.labels.new} "
                                        + "{.spec.template.spec.containers[*].image}"))
                .isEqualTo("3 yes nginx:1.27 envoy:2");
    }

    @Test
    void refusesAStrategicPatchOfAPolicy(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("policy.yaml", KubectlManifests.POLICY))
                .assertSuccess();
        assertThat(
                        kubectl.run(
                                        "patch",
                                        "pp",
                                        "web",
                                        "--type=strategic",
                                        "-p",
                                        "{\"spec\":{\"priority\":9}}")
                                .assertFailure())
                .contains("application/merge-patch+json");
    }

    @Test
    void updatesSpecAndStatusIndependently(KubectlRunner kubectl) {
        applyWeb(kubectl);
        kubectl.run(
                        "patch",
                        "deploy",
                        "web",
                        "--type=merge",
                        "-p",
                        "{\"status\":{\"readyReplicas\":9}}")
                .assertSuccess();
        assertThat(field(kubectl, "deploy/web", "{.status.readyReplicas}")).isEmpty();

        kubectl.run(
                        "patch",
                        "deploy",
                        "web",
                        "--subresource=status",
                        "--type=merge",
                        "-p",
                        "{\"status\":{\"replicas\":1,\"readyReplicas\":1},\"spec\":{\"replicas\":9}}")
                .assertSuccess();
        assertThat(
                        field(
                                kubectl,
                                "deploy/web",
                                "{.status.readyReplicas} {.spec.replicas} {.metadata.generation}"))
                .isEqualTo("1 2 1");
    }

    @Test
    void labelsAnnotatesAndScales(KubectlRunner kubectl) {
        applyWeb(kubectl);
        kubectl.run("label", "deploy", "web", "tier=middle", "--overwrite").assertSuccess();
        kubectl.run("annotate", "deploy", "web", "note=hello").assertSuccess();
        kubectl.run("scale", "deploy", "web", "--replicas=4").assertSuccess();
        kubectl.run("set", "image", "deploy/web", "main=nginx:2").assertSuccess();
        assertThat(
                        field(
                                kubectl,
                                "deploy/web",
                                "{.metadata.labels.tier} {.metadata.annotations.note}"
                                        + " {.spec.replicas} "
                                        + "{.spec.template.spec.containers[0].image}"))
                .isEqualTo("middle hello 4 nginx:2");
    }

    @Test
    void supportsKubectlEdit(KubectlRunner kubectl) throws Exception {
        ExternalPrograms.require("sed");
        applyWeb(kubectl);
        Path editor =
                Path.of(
                        kubectl.writeFile(
                                "editor.sh",
                                "#!/bin/sh\nsed -i 's/replicas: 2/replicas: 6/' \"$1\"\n"));
        Files.setPosixFilePermissions(
                editor, java.nio.file.attribute.PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(
                        kubectl.run(
                                        Map.of("KUBE_EDITOR", editor.toString()),
                                        "edit",
                                        "deploy",
                                        "web")
                                .assertSuccess())
                .contains("deployment.apps/web edited");
        assertThat(field(kubectl, "deploy/web", "{.spec.replicas}")).isEqualTo("6");
    }

    @Test
    void rejectsReplaceWithAStaleResourceVersion(KubectlRunner kubectl) {
        applyWeb(kubectl);
        String older =
                kubectl.writeFile(
                        "older.yaml",
                        kubectl.run("get", "deploy", "web", "-o", "yaml").assertSuccess());
        kubectl.run("scale", "deploy", "web", "--replicas=4").assertSuccess();
        assertThat(kubectl.run("replace", "-f", older).assertFailure())
                .contains("Conflict", "the object has been modified");
        assertThat(field(kubectl, "deploy/web", "{.spec.replicas}")).isEqualTo("4");
    }

    @Test
    void deletesAndWaitsForFinalizers(KubectlRunner kubectl) {
        kubectl.run(
                        "apply",
                        "-f",
                        kubectl.writeFile(
                                "kept.yaml",
                                """
                                apiVersion: v1
                                kind: ConfigMap
                                metadata: {name: kept, finalizers: [example.com/wait]}
                                """))
                .assertSuccess();
        kubectl.run("delete", "cm", "kept", "--wait=false").assertSuccess();
        assertThat(field(kubectl, "cm/kept", "{.metadata.deletionTimestamp}")).isNotEmpty();
        kubectl.run(
                        "patch",
                        "cm",
                        "kept",
                        "--type=merge",
                        "-p",
                        "{\"metadata\":{\"finalizers\":null}}")
                .assertSuccess();
        assertThat(kubectl.run("get", "cm", "kept").assertFailure()).contains("NotFound");

        applyWeb(kubectl);
        assertThat(kubectl.run("delete", "deploy", "web", "--cascade=foreground").assertSuccess())
                .contains("deleted");
        assertThat(kubectl.run("delete", "deploy", "web").assertFailure()).contains("NotFound");
    }

    @Test
    void deletesNothingInADryRun(KubectlRunner kubectl) {
        applyWeb(kubectl);
        assertThat(kubectl.run("delete", "deploy", "web", "--dry-run=server").assertSuccess())
                .contains("server dry run");
        assertThat(field(kubectl, "deploy/web", "{.metadata.deletionTimestamp}")).isEmpty();
    }

    @Test
    void deletesByLabelSelector(KubectlRunner kubectl) {
        kubectl.run(
                        "apply",
                        "-f",
                        kubectl.writeFile("a.yaml", KubectlManifests.configMap("a", "go: away")))
                .assertSuccess();
        kubectl.run(
                        "apply",
                        "-f",
                        kubectl.writeFile("b.yaml", KubectlManifests.configMap("b", "go: nowhere")))
                .assertSuccess();
        kubectl.run("delete", "cm", "-l", "go=away").assertSuccess();
        assertThat(kubectl.run("get", "cm", "-o", "name").assertSuccess().trim())
                .isEqualTo("configmap/b");
    }

    @Test
    void deletingANamespaceDeletesItsContents(KubectlRunner kubectl, TestApiServer server) {
        kubectl.run(
                        "create",
                        "-f",
                        kubectl.writeFile(
                                "ns.yaml",
                                """
                                apiVersion: v1
                                kind: Namespace
                                metadata: {name: doomed}
                                """))
                .assertSuccess();
        kubectl.run(
                        "apply",
                        "-n",
                        "doomed",
                        "-f",
                        kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                .assertSuccess();
        kubectl.run("delete", "ns", "doomed", "--timeout=10s").assertSuccess();
        assertThat(
                        kubectl.run(
                                        "get",
                                        "deploy",
                                        "-A",
                                        "-o",
                                        "jsonpath={.items[*].metadata.namespace}")
                                .assertSuccess())
                .doesNotContain("doomed");
    }

    private static void applyWeb(KubectlRunner kubectl) {
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", KubectlManifests.DEPLOYMENT))
                .assertSuccess();
    }

    private static String field(KubectlRunner kubectl, String object, String path) {
        return kubectl.run("get", object, "-o", "jsonpath=" + path).assertSuccess();
    }
}
