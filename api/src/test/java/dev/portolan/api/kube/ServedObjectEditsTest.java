package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.InProcessApiClient.Response;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;

/** Tests the corner cases of writing objects of built-in kinds that are served with defaults. */
class ServedObjectEditsTest {
    private static final String DEPLOYMENT = "/apis/apps/v1/namespaces/default/deployments/web";
    private static final String SERVICE = "/api/v1/namespaces/default/services/web";
    private static final String JOBS = "/apis/batch/v1/namespaces/default/jobs";
    private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";

    private final InProcessApiClient api = new InProcessApiClient();

    @Test
    void renumberingAPortWhileAddingAnotherStoresNoNodePort() {
        apply(
                SERVICE,
                "{apiVersion: v1, kind: Service, spec: {type: NodePort, ports: [{port: 80}]}}");
        ObjectNode service = api.get(SERVICE).json().mutableCopy();
        service.withObject("/spec/ports/0").put("name", "http").put("port", 81);
        service.withArray("/spec/ports").addObject().put("name", "https").put("port", 443);

        assertThat(api.put(SERVICE, service.toString()).code()).isEqualTo(200);

        var key = new ResourceKey(ResourceType.SERVICES, Namespace.of("default"), "web");
        Document stored = api.store().get(key, ReadConsistency.LOCAL).orElseThrow().content();
        assertThat(stored.at("spec").findValues("nodePort")).isEmpty();
    }

    @Test
    void removesALabelThatAJobInheritsFromItsTemplate() {
        createJob("{}");

        Response response =
                api.mergePatch(JOBS + "/web", "{\"metadata\":{\"labels\":{\"app\":null}}}");

        assertThat(response.json().labels()).containsKey("job-name").doesNotContainKey("app");
    }

    @Test
    void selectsAJobByItsGeneratedLabel() {
        createJob("{app: web}");

        assertThat(api.get(JOBS + "?labelSelector=job-name=web").json().items("items")).hasSize(1);
    }

    @Test
    void aPolicySeesAnAppliedScale() {
        createDeployment();
        api.post(
                ADMISSION + "validatingadmissionpolicies",
                """
                {"metadata": {"name": "few"}, "spec": {
                  "matchConstraints": {"resourceRules": [{"apiGroups": ["apps"], "apiVersions": ["v1"],
                    "operations": ["UPDATE"], "resources": ["deployments/scale"]}]},
                  "validations": [{"expression": "object.spec.replicas <= oldObject.spec.replicas + 1"}]}}
                """);
        api.post(
                ADMISSION + "validatingadmissionpolicybindings",
                """
                {"metadata": {"name": "few"}, "spec": {"policyName": "few", "validationActions": ["Deny"]}}
                """);
        String scale = "{apiVersion: autoscaling/v1, kind: Scale, spec: {replicas: %d}}";

        assertThat(apply(DEPLOYMENT + "/scale", scale.formatted(9)).text("message"))
                .contains("ValidatingAdmissionPolicy 'few'");
        assertThat(apply(DEPLOYMENT + "/scale", scale.formatted(2)).code()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"2, 409", "0, 200", "0 2, 200", "2 0, 200", "2 1, 409"})
    void scalingOwnsTheCountUnlessItHasPassedZero(String counts, int codeOfTheNextApply) {
        String manifest =
                "{apiVersion: apps/v1, kind: Deployment, spec: {replicas: 3, selector:"
                    + " {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec:"
                    + " {containers: [{name: web, image: web}]}}}}";
        apply(DEPLOYMENT, manifest);
        for (String count : counts.split(" ")) {
            api.mergePatch(DEPLOYMENT + "/scale", "{\"spec\": {\"replicas\": " + count + "}}");
        }

        Response applied =
                api.call(
                        "PATCH",
                        DEPLOYMENT + "?fieldManager=owner",
                        "application/apply-patch+yaml",
                        manifest);

        assertThat(applied.code()).isEqualTo(codeOfTheNextApply);
    }

    @Test
    void readsANullLabelAsEmpty() {
        Response response =
                api.post(
                        DEPLOYMENT.replace("/web", ""),
                        """
                        {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": null}},
                         "template": {"metadata": {"labels": {"app": null}},
                                      "spec": {"containers": [{"name": "web", "image": "web"}]}}}}
                        """);

        assertThat(response.code()).isEqualTo(201);
        assertThat(response.json().textMap("spec", "selector", "matchLabels"))
                .containsEntry("app", "");
    }

    @Test
    void aNullLabelInTheSelectorOfAWebhookDoesNotStopOtherWrites() {
        Response response =
                api.post(
                        ADMISSION + "validatingwebhookconfigurations",
                        """
                        {"metadata": {"name": "a"}, "webhooks": [{"name": "a.example.com", "sideEffects": "None",
                          "admissionReviewVersions": ["v1"], "clientConfig": {"url": "https://127.0.0.1:1"},
                          "objectSelector": {"matchLabels": {"app": null}}}]}
                        """);

        assertThat(response.code()).isEqualTo(201);
        createDeployment();
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void doesNotRepeatAHugeNameForEachWarning() {
        createDeployment();
        String items =
                String.join(",", Collections.nCopies(30_000, "{\"key\":\"a\",\"path\":\"a\"}"));
        String patch =
                """
                {"spec": {"template": {"spec": {"volumes": [
                  {"name": "%s", "configMap": {"name": "a", "items": [%s]}}]}}}}
                """
                        .formatted("a".repeat(2_000_000), items);

        assertThat(api.mergePatch(DEPLOYMENT, patch).code()).isEqualTo(422);
    }

    private void createDeployment() {
        String deployment =
                """
                apiVersion: apps/v1
                kind: Deployment
                spec:
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec: {containers: [{name: web, image: web}]}
                """;
        assertThat(apply(DEPLOYMENT, deployment).code()).isEqualTo(201);
    }

    private void createJob(String labels) {
        String job =
                """
                apiVersion: batch/v1
                kind: Job
                metadata: {labels: %s}
                spec:
                  template:
                    metadata: {labels: {app: web}}
                    spec: {restartPolicy: Never, containers: [{name: web, image: web}]}
                """
                        .formatted(labels);
        assertThat(apply(JOBS + "/web", job).code()).isEqualTo(201);
    }

    private Response apply(String path, String yaml) {
        return api.call(
                "PATCH",
                path + "?fieldManager=owner&force=true",
                "application/apply-patch+yaml",
                yaml);
    }
}
