package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.Map;

@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlServerSideApplyIT {
    private static final String TWO_KEYS =
            """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings}
            data: {colour: blue, size: big}
            """;
    private static final String ONE_KEY =
            """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings}
            data: {colour: green}
            """;

    @Test
    void createsAndDropsAnOwnedField(KubectlRunner kubectl) {
        assertThat(apply(kubectl, "first", TWO_KEYS).assertSuccess())
                .contains("configmap/settings serverside-applied");
        apply(kubectl, "first", ONE_KEY).assertSuccess();
        assertThat(data(kubectl)).isEqualTo("{\"colour\":\"green\"}");
    }

    @Test
    void keepsFieldsOfOtherManagers(KubectlRunner kubectl) {
        apply(kubectl, "first", TWO_KEYS).assertSuccess();
        apply(kubectl, "second", TWO_KEYS.replace("{colour: blue, size: big}", "{shape: round}"))
                .assertSuccess();
        apply(kubectl, "first", TWO_KEYS.replace(", size: big", "")).assertSuccess();
        assertThat(data(kubectl)).contains("\"shape\":\"round\"").doesNotContain("size");
    }

    @Test
    void refusesAConflictUntilItIsForced(KubectlRunner kubectl) {
        apply(kubectl, "first", TWO_KEYS).assertSuccess();
        assertThat(apply(kubectl, "second", ONE_KEY).assertFailure())
                .contains(
                        "Apply failed with 1 conflict", "conflict with \"first\"", ".data.colour");
        assertThat(data(kubectl)).contains("blue");

        kubectl.run(
                        "apply",
                        "--server-side",
                        "--force-conflicts",
                        "--field-manager",
                        "second",
                        "-f",
                        kubectl.writeFile("force.yaml", ONE_KEY))
                .assertSuccess();
        assertThat(data(kubectl)).contains("green", "size");
    }

    @Test
    void takesOverFromClientSideApplyButNotFromAnEdit(KubectlRunner kubectl) {
        String manifest =
                """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec: {containers: [{name: web, image: "web:1"}]}
                """;
        kubectl.run("apply", "-f", kubectl.writeFile("web.yaml", manifest)).assertSuccess();
        kubectl.run(Map.of("KUBE_EDITOR", "sed -i s/web:1$/web:2/"), "edit", "deployment/web")
                .assertSuccess();

        assertThat(apply(kubectl, "kubectl", manifest.replace("web:1", "web:3")).assertFailure())
                .contains(
                        "conflict with \"kubectl-edit\" using apps/v1",
                        ".containers[name=\"web\"].image");
    }

    private static KubectlRunner.Result apply(
            KubectlRunner kubectl, String manager, String manifest) {
        return kubectl.run(
                "apply",
                "--server-side",
                "--field-manager",
                manager,
                "-f",
                kubectl.writeFile(manager + ".yaml", manifest));
    }

    private static String data(KubectlRunner kubectl) {
        return kubectl.run("get", "cm", "settings", "-o", "jsonpath={.data}").assertSuccess();
    }
}
