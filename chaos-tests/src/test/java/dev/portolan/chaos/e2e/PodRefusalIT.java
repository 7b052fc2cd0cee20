package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Tests that replicas leave the preferred member, alpha, when it accepts a workload but rejects its
 * pods.
 */
@EndToEnd
@Tag("long")
class PodRefusalIT {
    private static final List<String> NAMESPACES =
            List.of("refused-quota", "refused-security", "refused-limits", "refused-webhook");

    private final LabFederation federation;

    PodRefusalIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeAll
    void applyEverything() {
        federation.member("alpha").apply(admissionRestrictions());
        for (String name : NAMESPACES) {
            federation.control().run("create", "namespace", name);
            new TestNamespace(federation, name)
                    .applyPolicy(
                            "alpha-first",
                            TestNamespace.ALPHA_THEN_BETA,
                            "apps/v1 Deployment",
                            "apps/v1 StatefulSet",
                            "batch/v1 Job");
        }
        federation
                .control()
                .apply(
                        NAMESPACES.stream()
                                        .map(namespace -> workload(namespace, "Deployment"))
                                        .collect(Collectors.joining())
                                + workload("refused-quota", "StatefulSet")
                                + workload("refused-quota", "Job"));
    }

    @AfterAll
    void deleteEverything() {
        federation.member("alpha").run("delete", "validatingwebhookconfiguration/refused");
        NAMESPACES.forEach(namespace ->
                federation.control().run("delete", "namespace", namespace, "--wait=false"));
    }

    @ParameterizedTest
    @CsvSource({
        "refused-quota, deployment, quota",
        "refused-quota, statefulset, quota",
        "refused-quota, job, quota",
        "refused-security, deployment, violates PodSecurity",
        "refused-limits, deployment, minimum cpu usage",
        "refused-webhook, deployment, failed calling webhook"
    })
    void showsTheRefusalAndMovesTheReplicas(String namespace, String kind, String expectedMessage) {
        LabKubectl control = federation.control().in(namespace);
        String object = kind + "/app";
        eventually(() -> {
            assertThat(
                            federation
                                    .member("beta")
                                    .in(namespace)
                                    .field(object, "{.status.readyReplicas}{.status.ready}"))
                    .isEqualTo("1");
            assertThat(
                            federation
                                    .member("alpha")
                                    .in(namespace)
                                    .run("get", object, "--ignore-not-found"))
                    .isEmpty();
        });
        assertThat(
                        control.field(
                                "placement/app-" + kind,
                                "{.spec.clusters[*].cluster}:"
                                        + " {.status.clusters[*].refusal.message}"))
                .startsWith("beta: ")
                .contains(expectedMessage);
        assertThat(control.run("get", "events", "--field-selector=reason=PodsRefused"))
                .contains(object, "alpha refuses its pods", expectedMessage);
    }

    private static String admissionRestrictions() {
        return NAMESPACES.stream()
                        .map(namespace ->
                                """
                                apiVersion: v1
                                kind: Namespace
                                metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: %s}}
                                ---
                                """
                                        .formatted(
                                                namespace,
                                                namespace.endsWith("security")
                                                        ? "restricted"
                                                        : "privileged"))
                        .collect(Collectors.joining())
                + """
                apiVersion: v1
                kind: ResourceQuota
                metadata: {name: none, namespace: refused-quota}
                spec: {hard: {pods: "0"}}
                ---
                apiVersion: v1
                kind: LimitRange
                metadata: {name: large, namespace: refused-limits}
                spec: {limits: [{type: Container, min: {cpu: 100m}}]}
                ---
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: refused}
                webhooks:
                - name: refused.example.com
                  clientConfig: {url: "https://127.0.0.1:1"}
                  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: refused-webhook}}
                  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
                  sideEffects: None
                  admissionReviewVersions: [v1]
                """;
    }

    private static String workload(String namespace, String kind) {
        boolean job = kind.equals("Job");
        return """
        apiVersion: %3$s/v1
        kind: %2$s
        metadata: {name: app, namespace: %1$s}
        spec:
          %4$s
          template:
            metadata: {labels: {app: %2$s}}
            spec:
              restartPolicy: %5$s
              terminationGracePeriodSeconds: 0
              containers:
              - {name: c, image: "busybox:1", command: [sleep, "3600"], resources: {requests: {cpu: 1m}}}
        ---
        """
                .formatted(
                        namespace,
                        kind,
                        job ? "batch" : "apps",
                        job ? "" : "selector: {matchLabels: {app: " + kind + "}}",
                        job ? "Never" : "Always");
    }
}
