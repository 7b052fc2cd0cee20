package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an object rejected by a member causes one event that suggests a fix, and affects no
 * other object.
 */
@EndToEnd
@Tag("long")
class RefusedObjectsIT {
    private final TestNamespace namespace;
    private final LabKubectl control;
    private final LabKubectl alpha;

    RefusedObjectsIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "refused");
        control = namespace.control();
        alpha = namespace.member("alpha");
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    @BeforeAll
    void selectEverything() {
        alpha.run("create", "namespace", namespace.name());
        namespace.applyPolicy(
                "all",
                "clusterAffinity: {clusterNames: [alpha, beta]}",
                "v1 ConfigMap",
                "rbac.authorization.k8s.io/v1 Role",
                "externaldns.k8s.io/v1alpha1 DNSEndpoint");
    }

    @Test
    void anUnmanagedObjectIsNotOverwritten() {
        alpha.run("create", "configmap", "theirs", "--from-literal=owner=member");
        control.run("create", "configmap", "theirs", "--from-literal=owner=federation");
        awaitOneEvent("theirs", "NotApplied", "not managed by this federation");
        assertThat(alpha.field("configmap/theirs", "{.data.owner}")).isEqualTo("member");
    }

    @Test
    void reportsMissingCrd() {
        control.apply(
                """
                apiVersion: externaldns.k8s.io/v1alpha1
                kind: DNSEndpoint
                metadata: {name: custom}
                spec: {endpoints: []}
                """);
        awaitOneEvent(
                "custom",
                "KindNotServed",
                "does not serve externaldns.k8s.io/v1alpha1/DNSEndpoint",
                "install the CustomResourceDefinition");
    }

    @Test
    void reportsFailingWebhookAndRetries() {
        alpha.apply(
                """
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: %s}
                webhooks:
                - name: gate.example.org
                  clientConfig: {url: "https://127.0.0.1:1"}
                  rules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]
                  matchConditions: [{name: gated, expression: "object.metadata.name == 'gated'"}]
                  sideEffects: None
                  admissionReviewVersions: [v1]
                """
                        .formatted(namespace.name()));
        try {
            eventually(() ->
                    assertThat(
                                    alpha.attempt(
                                                    "create",
                                                    "configmap",
                                                    "gated",
                                                    "--dry-run=server")
                                            .err())
                            .contains("webhook"));
            control.run("create", "configmap", "gated");
            awaitOneEvent("gated", "NotApplied", "gate.example.org", "repair the webhook");
            eventually(() -> namespace.member("beta").get("configmap/gated"));
        } finally {
            alpha.run("delete", "validatingwebhookconfiguration", namespace.name());
        }
        eventually(() -> alpha.get("configmap/gated"));
    }

    @Test
    void propagatesForbiddenKindOncePermissionIsGranted() {
        control.run("create", "role", "reader", "--verb=get", "--resource=configmaps");
        awaitOneEvent("reader", "NotApplied", "forbidden", "portolan.dev/aggregate-to-member");
        control.run("create", "configmap", "unaffected");
        eventually(() -> alpha.get("configmap/unaffected"));
        alpha.apply(
                """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: %s, labels: {portolan.dev/aggregate-to-member: "true"}}
                rules:
                - apiGroups: [rbac.authorization.k8s.io]
                  resources: [roles]
                  verbs: [get, list, watch, create, patch, delete]
                """
                        .formatted(namespace.name()));
        try {
            eventually(() -> alpha.get("role/reader"));
            control.run("delete", "role/reader");
            alpha.run("wait", "role/reader", "--for=delete");
        } finally {
            alpha.run("delete", "clusterrole", namespace.name());
        }
    }

    private void awaitOneEvent(String object, String reason, String... expectedFragments) {
        eventually(() ->
                assertThat(namespace.events(object, reason))
                        .filteredOn(message -> message.startsWith("alpha"))
                        .singleElement()
                        .asString()
                        .contains(expectedFragments));
    }
}
