package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.TestApiServer;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Locale;

/** Tests {@code kubectl rollout history}, {@code undo} and {@code restart}. */
@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlRolloutIT {
    private static String manifest(String kind, int release) {
        return """
        apiVersion: apps/v1
        kind: %s
        metadata:
          name: web
          annotations: {kubernetes.io/change-cause: release %2$d}
        spec:
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: web, image: "web:%2$d"}]
        """
                .formatted(kind, release);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet", "DaemonSet"})
    void undoRestoresTheTemplateAsItWasWritten(
            String kind, KubectlRunner kubectl, TestApiServer server) {
        String workload = kind + "/web";
        apply(kubectl, kind, 1);
        String namespace =
                kubectl.run("get", workload, "-o=jsonpath={.metadata.namespace}").assertSuccess();
        var key =
                new ResourceKey(
                        new ResourceType("apps", kind.toLowerCase(Locale.ROOT) + "s"),
                        Namespace.of(namespace),
                        "web");
        JsonNode first = storedTemplate(server, key);
        apply(kubectl, kind, 2);
        assertThat(history(kubectl, workload)).containsExactly("1 release 1", "2 release 2");

        kubectl.run("rollout", "undo", workload).assertSuccess();

        assertThat(storedTemplate(server, key)).isEqualTo(first);
        assertThat(history(kubectl, workload))
                .map(line -> line.charAt(0))
                .containsExactly('2', '3');
        assertThat(kubectl.run("rollout", "history", workload, "--revision=2").assertSuccess())
                .contains("web:2");

        kubectl.run("rollout", "restart", workload).assertSuccess();
        assertThat(history(kubectl, workload))
                .map(line -> line.charAt(0))
                .containsExactly('2', '3', '4');
    }

    private static void apply(KubectlRunner kubectl, String kind, int release) {
        kubectl.run("apply", "-f", kubectl.writeFile("rollout.yaml", manifest(kind, release)))
                .assertSuccess();
    }

    private static JsonNode storedTemplate(TestApiServer server, ResourceKey key) {
        return server.store()
                .get(key, ReadConsistency.LOCAL)
                .orElseThrow()
                .content()
                .at("spec", "template");
    }

    private static List<String> history(KubectlRunner kubectl, String workload) {
        return kubectl.run("rollout", "history", workload)
                .assertSuccess()
                .lines()
                .filter(line -> line.matches("\\d.*"))
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }
}
