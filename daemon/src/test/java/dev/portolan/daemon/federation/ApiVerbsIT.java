package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.workload.RolloutHistory;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests that the objects which the control cluster makes for itself work, and stay there. */
@Timeout(200)
@Tag("slow")
class ApiVerbsIT {
    private static final int NETWORK_OCTET = 83;

    @TempDir private static Path home;
    private static KubectlFederation federation;

    @BeforeAll
    static void start() throws Exception {
        federation = KubectlFederation.start(1, NETWORK_OCTET, home);
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void theHistoryIsNeverPlacedAndGoesWithItsDeployment() throws Exception {
        federation.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all}
                spec:
                  resourceSelectors:
                    - {apiVersion: apps/v1, kind: Deployment}
                    - {apiVersion: apps/v1, kind: ReplicaSet}
                    - {apiVersion: v1, kind: ServiceAccount}
                """);
        federation.run("wait", "--for=create", "serviceaccount/default");
        federation.run("create", "deployment", "web", "--image=web:1", "--replicas=2");
        federation.run("set", "image", "deployment/web", "*=web:2");
        federation.run("rollout", "undo", "deployment/web");
        federation.run("rollout", "status", "deployment/web", "--revision=3");

        assertThat(history().lines()).containsExactlyInAnyOrder("web:1 2", "web:2 ");
        assertThat(federation.run("get", "placements", "-o=name"))
                .isEqualTo("placement.portolan.dev/web-deployment\n");
        federation.awaitPlacementField("web", "{.spec.dependencies}", "");

        federation.run(
                "patch",
                "serviceaccount/default",
                "-p",
                "{\"automountServiceAccountToken\": false}");
        federation.awaitPlacementField("web", "{.spec.dependencies[*].name}", "default");

        federation.run("delete", "deployment/web", "--cascade=foreground");
        assertThat(history()).isEmpty();
        federation.run("wait", "--for=delete", "placement/web-deployment");
    }

    @Test
    void theGenerationOfAnAnnotationIsObservedAndRestartsNothing() throws Exception {
        federation.run("create", "namespace", "notes");
        federation.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all, namespace: notes}
                spec: {resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]}
                """);
        federation.run("create", "deployment", "-n=notes", "web", "--image=web:1");
        federation.run("rollout", "status", "-n=notes", "deployment/web");
        String pods = federation.run("get", "pods", "-n=notes", "-o=name");

        // The members get only the first of these annotations.
        for (String name : List.of("note", "kubectl.kubernetes.io/last-applied-configuration")) {
            federation.run("annotate", "-n=notes", "deployment/web", name + "={}");
            federation.run("rollout", "status", "-n=notes", "deployment/web");
        }

        assertThat(
                        federation.run(
                                "get",
                                "-n=notes",
                                "deployment/web",
                                "-o=jsonpath={.metadata.generation} {.status.observedGeneration}"))
                .isEqualTo("3 3");
        assertThat(federation.run("get", "pods", "-n=notes", "-o=name"))
                .isNotEmpty()
                .isEqualTo(pods);
    }

    @Test
    void serverSideApplyConflictsWithAnEdit() throws Exception {
        String manifest =
                federation.run(
                        "create",
                        "deployment",
                        "edited",
                        "--image=web:1",
                        "--dry-run=client",
                        "-o=yaml");
        federation.run("create", "namespace", "edits");
        federation.run(
                "apply",
                "-n=edits",
                "-f",
                Files.writeString(home.resolve("first.yaml"), manifest).toString());
        federation.run("set", "image", "-n=edits", "deployment/edited", "*=web:2");
        Path third =
                Files.writeString(home.resolve("third.yaml"), manifest.replace("web:1", "web:3"));

        assertThat(
                        federation
                                .kubectl()
                                .run("apply", "-n=edits", "--server-side", "-f", third.toString())
                                .err())
                .contains("conflict with \"kubectl-set\"");
    }

    @Test
    void aServiceAccountTokenAuthenticates() throws Exception {
        federation.run("wait", "--for=create", "serviceaccount/default");
        String token = federation.run("create", "token", "default").strip();

        assertThat(federation.run("--token=" + token, "auth", "whoami"))
                .contains("system:serviceaccount:default:default");
    }

    private static String history() throws Exception {
        return federation.run(
                "get",
                "replicasets",
                "-l",
                RolloutHistory.LABEL,
                "-o=jsonpath={range .items[*]}{.spec.template.spec.containers[0].image}"
                        + " {.status.readyReplicas}{'\\n'}{end}");
    }
}
