package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests that a user with the role {@code edit} can use only the members that an administrator has
 * granted.
 */
@EndToEnd
class TenantIsolationIT {
    private static final String POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: %s}
            spec: {resourceSelectors: [{apiVersion: %s, kind: %s}]}
            """;

    private final TestNamespace namespace;
    private final LabKubectl admin;
    private final LabKubectl tenant;

    TenantIsolationIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "tenant");
        admin = namespace.control();
        tenant = admin.as("edda");
    }

    @BeforeAll
    void bindEdit() {
        admin.run("create", "rolebinding", "edda", "--clusterrole=edit", "--user=edda");
        eventually(() -> tenant.get("deployments"));
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    @Test
    void aWorkloadRunsOnlyWhereItsAuthorMayPlace() {
        tenant.apply(POLICY.formatted("web", "apps/v1", "Deployment"));
        tenant.apply(
                TestNamespace.withPods(
                        """
                        apiVersion: apps/v1
                        kind: Deployment
                        metadata: {name: web}
                        spec: {replicas: 1, PODS(web)}
                        """));
        eventually(() ->
                assertThat(tenant.field("placement/web-deployment", "{.status.reason}"))
                        .contains("lacks the verb \"place\""));

        admin.apply(
                """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: beta}
                rules: [{apiGroups: [portolan.dev], resources: [memberclusters], resourceNames: [beta], verbs: [place]}]
                """);
        admin.run("create", "rolebinding", "beta", "--role=beta", "--user=edda");

        eventually(() ->
                assertThat(
                                namespace
                                        .member("beta")
                                        .field("deployment/web", "{.status.readyReplicas}"))
                        .isEqualTo("1"));
        assertThat(namespace.inMembers("get", "deployments,rolebindings", "-o", "name"))
                .containsExactly("deployment.apps/web");
    }

    @Test
    void aTenantCannotCopyARoleBinding() {
        assertThatThrownBy(() ->
                        tenant.apply(
                                POLICY.formatted(
                                        "bindings", "rbac.authorization.k8s.io/v1", "RoleBinding")))
                .hasMessageContaining("cannot create resource \"rolebindings\"");
    }

    @Test
    void theRoleEditIsNotEnoughInKubeSystem() {
        admin.apply("apiVersion: v1\nkind: Namespace\nmetadata: {name: kube-system}");
        LabKubectl system = namespace.federation().control().in("kube-system");
        system.run("create", "rolebinding", namespace.name(), "--clusterrole=edit", "--user=edda");
        try {
            eventually(() ->
                    assertThat(
                                    system.as("edda")
                                            .attempt("create", "configmap", namespace.name())
                                            .err())
                            .contains("kube-system is a system namespace"));
        } finally {
            system.run("delete", "rolebinding", namespace.name());
        }
    }
}
