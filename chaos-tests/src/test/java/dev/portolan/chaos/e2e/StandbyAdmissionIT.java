package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import java.time.Instant;
import java.util.Map;

/** A tenant's override changes PostgreSQL in its standby, and admission later denies that copy. */
@EndToEnd
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StandbyAdmissionIT {
    private static final String OVERRIDE =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: OverridePolicy
            metadata: {name: standby}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet}]
              overrides: [{name: standby, clusters: {clusterNames: [%s]}, %s}]
            """;
    private static final String LABEL = "labels: {set: {standby: x}}";
    private static final String IMAGE_POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: ImagePolicy
            metadata: {name: late}
            spec: {exempt: [localhost]}
            """;
    private static final String WEBHOOK =
            """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: late}
            webhooks:
            - name: down.example.org
              clientConfig: {url: "https://127.0.0.1:1"}
              objectSelector: {matchLabels: {standby: x}}
              rules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [statefulsets]}]
              sideEffects: None
              admissionReviewVersions: [v1]
            """;
    private static final String ADMISSION_POLICY =
            """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: late}
            spec:
              matchConstraints:
                objectSelector: {matchLabels: {standby: x}}
                resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [statefulsets]}]
              validations: [{expression: "false", message: this label is reserved}]
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: late}
            spec: {policyName: late, validationActions: [Deny]}
            """;

    @AutoClose private final ProtectedPostgres postgres;

    StandbyAdmissionIT(LabFederation federation) {
        postgres =
                new ProtectedPostgres(
                        federation, Map.ofEntries(ProtectedPostgres.ON_ALPHA_OR_BETA));
    }

    @BeforeAll
    void start() {
        postgres.start();
        postgres.control()
                .run("create", "rolebinding", "edda", "--user=edda", "--clusterrole=admin");
    }

    @AfterEach
    void recover() {
        allow();
        postgres.awaitProtected();
    }

    @Test
    void anImagePolicyDegradesTheApplication() {
        deny(
                "images: [{registry: mirror.test}]",
                IMAGE_POLICY,
                "mirror.test/postgres:15 has none of them");
    }

    @Test
    void aWebhookThatIsDownDegradesTheApplication() {
        deny(LABEL, WEBHOOK, "down.example.org");
    }

    @Test
    void aFailoverWaitsUntilAnAdmissionPolicyAllowsTheCopy() {
        deny(LABEL, ADMISSION_POLICY, "this label is reserved");
        assertThat(postgres.dr("relocate", "--to", standby(), "--yes").toString())
                .contains("this label is reserved");
        String epoch = postgres.status("epoch");

        postgres.failOver(
                MemberFault.PARTITION,
                () -> {
                    awaitPhase("Fenced", "this label is reserved");
                    assertThat(postgres.status("epoch")).isEqualTo(epoch);
                    allow();
                });
    }

    /** With {@code whenDeleted: Delete}, a former primary keeps a stopped copy. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aMemberThatStillHasACopyStartsItDespiteADenial() {
        postgres.control().as("edda").apply(OVERRIDE.formatted(standby(), LABEL));
        postgres.control()
                .run(
                        "patch",
                        "statefulset/postgres",
                        "-p",
                        "spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}");
        eventually(() ->
                assertThat(
                                postgres.onPrimary()
                                        .field("statefulset/postgres", "{.spec..whenDeleted}"))
                        .isEqualTo("Delete"));
        postgres.failOver(MemberFault.PARTITION);
        postgres.control().as("edda").apply(OVERRIDE.formatted(standby(), LABEL));
        postgres.control().apply(ADMISSION_POLICY);
        postgres.awaitCopyOfNow();

        postgres.failOver(MemberFault.PARTITION);

        assertThat(postgres.onPrimary().get("statefulset/postgres").labels())
                .doesNotContainKey("standby");
    }

    private String standby() {
        return postgres.primary().equals("alpha") ? "beta" : "alpha";
    }

    private void deny(String change, String admission, String reason) {
        postgres.control().as("edda").apply(OVERRIDE.formatted(standby(), change));
        postgres.control().apply(admission);
        awaitPhase("Degraded", reason);
        assertThat(postgres.status("replicas[0].cutTime")).isNotEmpty();
        postgres.awaitCommitAfter(Instant.now());
    }

    private void allow() {
        postgres.control()
                .run(
                        "delete",
                        "imagepolicy,validatingwebhookconfiguration,validatingadmissionpolicy,validatingadmissionpolicybinding",
                        "late",
                        "--ignore-not-found");
    }

    private void awaitPhase(String phase, String reason) {
        eventually(() ->
                assertThat(postgres.status("phase") + postgres.status("reason"))
                        .contains(phase, reason));
    }
}
