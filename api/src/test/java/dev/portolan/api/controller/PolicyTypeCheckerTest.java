package dev.portolan.api.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.kube.InProcessApiClient;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PolicyTypeCheckerTest {
    private static final String POLICIES =
            "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
    private static final ResourceKey KEY = ResourceKey.of(ResourceType.ADMISSION_POLICIES, "a");

    private final InProcessApiClient api = new InProcessApiClient(false, TranslationAdmission.NONE);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    deployments               | object.spec.template.spec.containers.all(c, c.name in params.data) |
                    deployments               | object.metadata.labels.a == oldObject.metadata.name                |
                    *                         | object.typo == 1                                                   |
                    deployments               | object.spec.replicas > object.kind                                 | no matching overload
                    deployments               | params.typo == 1                                                   | undefined field
                    daemonsets                | object.spec.replicas > 1                                           | apps/v1, Kind=DaemonSet:
                    customresourcedefinitions | object.spec.typo == 1                                              | undefined field
                    """)
    void reportsTheErrorsOfAnExpressionOnce(String resource, String expression, String warning) {
        api.expect(
                201,
                "root",
                "POST",
                POLICIES,
                """
                {'metadata': {'name': 'a'}, 'spec': {'paramKind': {'apiVersion': 'v1', 'kind': 'ConfigMap'}, 'validations': [{'expression': '%s'}],
                  'matchConstraints': {'resourceRules': [{'apiGroups': ['apps', 'apiextensions.k8s.io'], 'apiVersions': ['v1'], 'operations': ['*'], 'resources': ['%s']}]}}}
                """
                        .formatted(expression, resource));
        var checker = new PolicyTypeChecker(api.store(), KindRegistry::federation);

        checker.reconcile(KEY).writes().forEach(api.store()::write);

        Document policy = api.get(POLICIES + "/a").json();
        assertThat(policy.at("status", "observedGeneration").asInt()).isOne();
        assertThat(policy.has("status", "typeChecking")).isTrue();
        assertThat(policy.items("status", "typeChecking", "expressionWarnings"))
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(found -> {
                    assertThat(found.path("fieldRef").asText())
                            .isEqualTo("spec.validations[0].expression");
                    assertThat(found.path("warning").asText()).contains(warning);
                });
        assertThat(checker.reconcile(KEY).writes()).isEmpty();
    }
}
