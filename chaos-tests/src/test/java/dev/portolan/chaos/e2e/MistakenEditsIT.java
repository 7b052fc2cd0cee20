package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.placement.PlacementHold;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests that no pod stops if all members lose a label, or if a policy is mistyped or deleted. */
@EndToEnd
@Tag("long")
class MistakenEditsIT {
    private static final String RULES =
            "clusterAffinity: {labelSelector: {matchLabels: {tier: gold}}}, propagation: {onDelete:"
                    + " Keep}";

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    MistakenEditsIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "edits");
        control = namespace.control();
    }

    @AfterAll
    void cleanUp() {
        control.run("label", "memberclusters", "--all", "tier-");
        control.run("delete", "namespace", namespace.name());
        namespace.inMembers(
                "delete", "namespace", namespace.name(), "--wait=false", "--ignore-not-found");
    }

    @Test
    void thePodsRunOnWithAWarning() {
        control.run("label", "memberclusters", "--all", "tier=gold");
        namespace.applyPolicy("all", RULES, "apps/v1 Deployment");
        control.apply(
                TestNamespace.overrideManifest(
                        "all",
                        "{name: more, jsonPatch: [{op: add, path:"
                                + " /spec/template/metadata/labels/more, value: x}]}",
                        "apps/v1 Deployment"));
        control.apply(
                TestNamespace.withPods(
                        """
                        ---
                        {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {PODS(web)}}
                        ---
                        {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, annotations: {portolan.dev/on-delete: Delete}}, spec: {PODS(cart)}}
                        ---
                        {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
                        ---
                        {apiVersion: multicluster.x-k8s.io/v1alpha1, kind: ServiceExport, metadata: {name: web}}
                        """));
        awaitServing();
        List<String> pods = pods();
        assertThat(pods).hasSize(6);

        assertThat(control.attempt("label", "memberclusters", "--all", "tier-").err())
                .contains("this takes 2 workloads (2 replicas) out of");
        assertUnchanged(pods);

        String deselects = "no policy would select 2 workloads (6 replicas)";
        assertThat(control.attempt("delete", "placementpolicy/all", "--dry-run=server").err())
                .contains(deselects);
        assertThat(
                        control.attemptWithInput(
                                        TestNamespace.policyManifest(
                                                "all", RULES, "apps/v1 Deploymnet"),
                                        "apply",
                                        "-f",
                                        "-")
                                .err())
                .contains(deselects);
        assertUnchanged(pods);
        control.run("delete", "placementpolicy/all");
        assertUnchanged(pods);
        assertThat(federation.portolan("status").success())
                .contains("web-deployment: Scheduled=False: no policy selects it");

        control.run("delete", "deployments", "web", "cart");
        eventually(() ->
                assertThat(
                                namespace.inMembers(
                                        "get",
                                        "deployments",
                                        "-l",
                                        "portolan.dev/federation",
                                        "-o=name"))
                        .isEmpty());
        eventually(() ->
                assertThat(pods())
                        .hasSize(3)
                        .isSubsetOf(pods)
                        .allMatch(pod -> pod.startsWith("pod/web-")));
    }

    private void assertUnchanged(List<String> pods) {
        eventually(
                PlacementHold.EDIT_DELAY.plusSeconds(5), () -> assertThat(pods()).isEqualTo(pods));
        awaitServing();
    }

    private void awaitServing() {
        control.run("rollout", "status", "deployments", "--timeout=2m");
        eventually(() ->
                assertThat(control.get("serviceimport/web").items("status", "clusters"))
                        .hasSize(3));
    }

    private List<String> pods() {
        return namespace.inMembers("get", "pods", "-o=name");
    }
}
