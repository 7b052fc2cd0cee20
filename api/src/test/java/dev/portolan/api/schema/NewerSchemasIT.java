package dev.portolan.api.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.NewerField;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.Map;

/**
 * Takes the schemas of a real kube-apiserver, as they are and with the pod field {@code
 * workloadRef} of Kubernetes 1.35.
 */
@Tag("slow")
class NewerSchemasIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
    private static final String STRICT = "?fieldValidation=Strict";
    private static final String REFERENCE_TO =
            "{\"allOf\": [{\"$ref\": \"#/components/schemas/new\"}]}";

    @Test
    void theBundledSchemasHaveEveryFieldOfTheirVersion() {
        assertThat(NewerSchemas.additions(NewerSchemasIT::published)).isEmpty();
    }

    @Test
    void aNewFieldIsStoredAndMarkedWhileATypoIsRefused() {
        ObjectNode additions =
                NewerSchemas.additions(path ->
                        withPodField(
                                path,
                                "{\"type\": \"object\", \"properties\": {\"name\": {\"type\":"
                                        + " \"string\"}}}"));
        try (TestApiServer server = TestApiServer.ofFederation()) {
            ApiTarget api = ApiTarget.of(server);
            assertThat(api.send("POST", DEPLOYMENTS + STRICT, deployment("name")).code())
                    .isEqualTo(400);
            ObjectNode entries = ObjectSkeleton.of("v1", "ConfigMap", NewerSchemas.KEY);
            entries.putObject("data")
                    .put("1.35", additions.toString())
                    .put("1.36", "not JSON")
                    .put("typo", "{}");
            var _ =
                    api.send(
                            "POST",
                            "/api/v1/namespaces",
                            "{\"metadata\": {\"name\": \"portolan-system\"}}");
            assertThat(
                            api.send(
                                            "POST",
                                            "/api/v1/namespaces/portolan-system/configmaps",
                                            entries.toString())
                                    .code())
                    .isEqualTo(201);

            assertThat(api.send("POST", DEPLOYMENTS + STRICT, deployment("nmae")).text())
                    .contains("workloadRef.nmae");
            Document stored = api.send("POST", DEPLOYMENTS + STRICT, deployment("name")).json();

            assertThat(stored.text("spec", "template", "spec", "workloadRef", "name"))
                    .isEqualTo("gang");
            assertThat(stored.annotations())
                    .containsEntry(NewerField.ANNOTATION, "1.35 spec.template.spec.workloadRef");
            assertThat(api.get("/openapi/v3/apis/apps/v1").text()).contains("workloadRef");
            assertThat(
                            api.send(
                                            "PATCH",
                                            DEPLOYMENTS + "/web",
                                            Map.of("Content-Type", "application/merge-patch+json"),
                                            "{\"spec\": {\"template\": {\"spec\": {\"workloadRef\":"
                                                    + " null}}}}")
                                    .json()
                                    .annotations())
                    .doesNotContainKey(NewerField.ANNOTATION);
        }
    }

    @Test
    void aSchemaThatMultipliesItselfIsRefused() {
        String endless =
                "{\"type\": \"object\", \"properties\": {\"a\": %1$s, \"b\": %1$s, \"c\": %1$s}}"
                        .formatted(REFERENCE_TO);

        assertThatThrownBy(() -> NewerSchemas.additions(path -> withPodField(path, endless)))
                .hasMessageContaining("more than");
    }

    private static Document published(String path) {
        return REFERENCE.target().get("/openapi/v3/" + path).json();
    }

    private static Document withPodField(String path, String schema) {
        return published(path)
                .edit(root -> {
                    if (root.at("/components/schemas/io.k8s.api.core.v1.PodSpec/properties")
                            instanceof ObjectNode fields) {
                        fields.set("workloadRef", Document.parse(REFERENCE_TO).node());
                        root.withObject("/components/schemas")
                                .set("new", Document.parse(schema).node());
                    }
                });
    }

    private static String deployment(String field) {
        return """
        {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}},
         "spec": {"workloadRef": {"%s": "gang"}, "containers": [{"name": "web", "image": "web"}]}}}}
        """
                .formatted(field);
    }
}
