package dev.portolan.model.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadInterpreterTest {
    private static final Document PROXY =
            Document.parse(
                    """
                    {"apiVersion": "example.com/v1", "kind": "Proxy",
                     "metadata": {"namespace": "shop", "name": "edge"},
                     "spec": {"size": 3, "cpu": "250m", "pods": {"spec": {"priorityClassName": "critical",
                              "containers": [{"name": "main", "resources": {"requests": {"cpu": "2"}}}]}}},
                     "status": {"serving": 2, "phase": "Up"}}
                    """);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    replicasPath  | .metadata.name  | must be a path below .spec
                    requests      | {'cpu':         | mismatched input
                    requests      | self.spec       | undeclared reference to 'self'
                    healthy       | 1 + 1           | must evaluate to bool, not int
                    readyReplicas | size(copies)    | only spec.status can use
                    """)
    void refusesAMalformedFieldAtAdmission(String field, String text, String message) {
        assertThatThrownBy(() -> ResourceInterpreter.validate(manifest(field, text)))
                .hasMessageStartingWith("spec." + field + ": ")
                .hasMessageContaining(message);
    }

    @Test
    void requestsComeFromTheExpressionOrThePodTemplate() {
        assertThat(cpu(interpreter("requests", "{'cpu': object.spec.cpu}"), PROXY)).isEqualTo(250);
        assertThat(cpu(interpreter("podTemplate", "object.spec.pods"), PROXY)).isEqualTo(2000);
    }

    @Test
    void aPodTemplateCannotClaimAPriorityClass() {
        assertThat(
                        interpreter("podTemplate", "object.spec.pods")
                                .podTemplate(PROXY)
                                .path("spec")
                                .has("priorityClassName"))
                .isFalse();
    }

    @Test
    void aMissingFieldIsNamedWithItsPath() {
        WorkloadInterpreter interpreter =
                interpreter(
                        "parts",
                        "[object.spec].map(job, {'count': 1, 'template': job.pods.template})");
        assertThatThrownBy(() -> interpreter.parts(PROXY))
                .hasMessageEndingWith("job.pods.template is not set");
    }

    @Test
    void requestsCannotDependOnTheStatus() {
        assertThatThrownBy(
                        () -> cpu(interpreter("requests", "{'cpu': object.status.serving}"), PROXY))
                .hasMessageContainingAll(
                        "spec.requests of ResourceInterpreter proxies.example.com failed",
                        "status");
    }

    @Test
    void readinessComesFromTheCountOrFromHealth() {
        assertThat(interpreter("readyReplicas", "object.status.serving").readyReplicas(PROXY))
                .contains(2);
        assertThat(
                        interpreter("readyReplicas", "object.status.serving")
                                .readyReplicas(PROXY.edit(root -> root.remove("status"))))
                .contains(0);
        assertThat(interpreter("healthy", "object.status.phase == 'Up'").readyReplicas(PROXY))
                .contains(3);
        assertThat(interpreter("healthy", "object.status.phase == 'Down'").readyReplicas(PROXY))
                .contains(0);
        assertThat(interpreter("requests", "{}").readyReplicas(PROXY)).isEmpty();
    }

    @Test
    void aDependencyCannotBeAClusterScopedKind() {
        assertThatThrownBy(() ->
                        interpreter("dependencies", "[{'kind': 'ClusterRole', 'name': 'admin'}]")
                                .dependencies(PROXY))
                .hasMessageContainingAll("spec.dependencies", "a kind among");
    }

    @Test
    void aTenantsObjectCannotMakeAnExpressionCostly() {
        Document large =
                PROXY.edit(root -> {
                    for (int i = 0; i < 10_000; i++) {
                        root.withArray("/spec/shards").add(i);
                    }
                });
        WorkloadInterpreter quadratic =
                interpreter(
                        "requests",
                        "{'cpu': object.spec.shards.filter(a, object.spec.shards.all(b, b >="
                                + " 0)).size()}");
        assertThatThrownBy(() -> cpu(quadratic, large))
                .hasMessageContainingAll("spec.requests", "cost limit exceeded");
    }

    private static long cpu(WorkloadInterpreter interpreter, Document template) {
        return interpreter
                .request(template, interpreter.podTemplate(template).path("spec"))
                .cpu()
                .value();
    }

    private static WorkloadInterpreter interpreter(String field, String text) {
        ResourceInterpreter.validate(manifest(field, text));
        return WorkloadInterpreter.of(
                ResourceInterpreter.read(manifest(field, text)),
                Json.mapper().createObjectNode().put("specReplicasPath", ".spec.size"));
    }

    private static Document manifest(String field, String text) {
        return Document.empty()
                .edit(root -> {
                    root.putObject("metadata").put("name", "proxies.example.com");
                    root.putObject("spec").put(field, text);
                });
    }
}
