package dev.portolan.compat.kubefed.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests that KubeFed's objects are validated, and give their authors no further rights. */
class KubeFedAdmissionIT extends KubeFedFixture {
    @Test
    void refusesABadTemplateOrOverrideWithItsFieldPath() {
        assertThat(refusedField(PODS.replace("'name': 'c'", "'name': 'C'")))
                .isEqualTo("spec.template.spec.template.spec.containers[0].name");
        assertThat(refusedField(PODS + override("{'path': '/metadata/name', 'value': 'b'}")))
                .isEqualTo("spec.overrides[0].clusterOverrides[0].path");
        assertThat(refusedField(PODS + override("{'path': '/spec/replicas', 'value': -1}")))
                .isEqualTo("spec.overrides[0]");
        assertThat(api.get(FEDERATED + "federateddeployments/a").code()).isEqualTo(404);
    }

    @Test
    void appliesAdmissionPoliciesToWhatAnOverrideMakes() {
        String admission = "/apis/admissionregistration.k8s.io/v1/";
        api.expect(
                201,
                "root",
                "POST",
                admission + "validatingadmissionpolicies",
                """
                {'metadata': {'name': 'small'}, 'spec': {'validations': [{'expression': 'object.spec.replicas < 5', 'message': 'too many'}],
                 'matchConstraints': {'resourceRules': [{'apiGroups': ['apps'], 'apiVersions': ['v1'], 'operations': ['CREATE'], 'resources': ['deployments']}]}}}
                """);
        api.expect(
                201,
                "root",
                "POST",
                admission + "validatingadmissionpolicybindings",
                "{'metadata': {'name': 'small'}, 'spec': {'policyName': 'small',"
                        + " 'validationActions': ['Deny']}}");

        assertThat(
                        api.expect(
                                        422,
                                        "root",
                                        "POST",
                                        FEDERATED + "federateddeployments",
                                        federated(
                                                "a",
                                                PODS
                                                        + override(
                                                                "{'path': '/spec/replicas',"
                                                                        + " 'value': 5}")))
                                .text("message"))
                .contains("spec.overrides[0]", "too many");
    }

    @Test
    void givesNobodyRightsThroughAFederatedObject() {
        grant(
                "kubefed-only",
                "{'apiGroups': ['types.kubefed.io', 'core.kubefed.io', 'scheduling.kubefed.io'],"
                        + " 'resources': ['*'], 'verbs': ['*']}");
        api.expect(201, "root", "POST", FEDERATED + "federateddeployments", federated("a", PODS));
        api.expect(201, "root", "POST", CORE + "kubefedclusters", cluster("a"));
        awaitCode(DEPLOYMENT, 200);
        awaitCode(PORTOLAN + "memberclusters/a", 200);

        api.expect(
                403,
                "kubefed-only",
                "POST",
                FEDERATED + "federatedconfigmaps",
                federated("a", DATA));
        api.expect(
                403,
                "kubefed-only",
                "PATCH",
                FEDERATED + "federateddeployments/a",
                "{'spec': {'retainReplicas': true}}");
        api.expect(403, "kubefed-only", "DELETE", FEDERATED + "federateddeployments/a", "");
        api.expect(403, "kubefed-only", "DELETE", CORE + "kubefedclusters/a", "");
        api.expect(
                403,
                "kubefed-only",
                "POST",
                "/apis/scheduling.kubefed.io/v1alpha1/namespaces/default/replicaschedulingpreferences",
                "{'metadata': {'name': 'later'}, 'spec': {'targetKind': 'FederatedDeployment',"
                        + " 'totalReplicas': 1}}");
        assertThat(
                        api.expect(
                                        403,
                                        "kubefed-only",
                                        "POST",
                                        CORE + "kubefedclusters",
                                        cluster("b"))
                                .text("message"))
                .contains("secrets \"token\"");
    }

    @Test
    void checksFederatedRolesForEscalation() {
        grant(
                "roles",
                "{'apiGroups': ['types.kubefed.io', 'rbac.authorization.k8s.io', 'portolan.dev'],"
                        + " 'resources': ['*'], 'verbs': ['create']}");

        assertThat(
                        api.expect(
                                        403,
                                        "roles",
                                        "POST",
                                        TYPES + "federatedclusterroles",
                                        federated(
                                                "a",
                                                "'template': {'rules': [{'apiGroups': ['*'],"
                                                        + " 'resources': ['*'], 'verbs': ['*']}]}"))
                                .text("message"))
                .contains("spec.template", "not currently held");
    }

    @Test
    void writesAsTheRealAuthorAndStopsWhenTheAuthorLosesTheRight() {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "namespaces/default/rolebindings",
                binding("ann", "edit"));
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "namespaces/default/rolebindings",
                binding("bob", "view"));
        String forged =
                "'annotations': {'portolan.dev/author':"
                        + " '{\\'user\\':\\'x\\',\\'groups\\':[\\'system:masters\\']}'}";
        api.expect(
                201,
                "ann",
                "POST",
                FEDERATED + "federatedsecrets",
                federated("a", "'template': {}").replace("'name': 'a'", "'name': 'a', " + forged));
        api.expect(
                200,
                "ann",
                "PATCH",
                FEDERATED + "federatedsecrets/a",
                "{'metadata': {" + forged + "}}");
        awaitField(POLICIES + "federatedsecret-a", "/status/author/user", "'ann'");
        api.expect(403, "bob", "GET", FEDERATED + "federatedsecrets/a", "");
        api.expect(200, "bob", "GET", FEDERATED + "federatedconfigmaps", "");

        api.expect(200, "root", "DELETE", RBAC + "namespaces/default/rolebindings/ann", "");
        api.expect(200, "root", "DELETE", POLICIES + "federatedsecret-a", "");

        await().untilAsserted(() ->
                assertThat(
                                api.get(FEDERATED + "federatedsecrets/a")
                                        .json()
                                        .node()
                                        .at("/status/conditions/0/message")
                                        .asText())
                        .contains("User \"ann\" cannot"));
    }

    @Test
    void doesNotLendTheClustersOfAPreferencesAuthorToTheAuthorOfItsTarget() {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "namespaces/default/rolebindings",
                binding("ann", "edit"));
        api.expect(
                201,
                "root",
                "POST",
                "/apis/scheduling.kubefed.io/v1alpha1/namespaces/default/replicaschedulingpreferences",
                "{'metadata': {'name': 'a'}, 'spec': {'targetKind': 'FederatedDeployment',"
                        + " 'totalReplicas': 2, 'intersectWithClusterSelector': true}}");

        api.expect(201, "ann", "POST", FEDERATED + "federateddeployments", federated("a", PODS));

        awaitCode(DEPLOYMENT, 200);
        assertThat(api.get(POLICIES + "federateddeployment-a").text("status", "author", "user"))
                .isEqualTo("ann");
    }

    @Test
    void anAdministratorsEditDoesNotAdoptTheOverridesOfAUserWithTheSameClusters() {
        String object = FEDERATED + "federatedconfigmaps/a";
        String policy = POLICIES + "federatedconfigmap-a";
        String bindings = RBAC + "namespaces/default/rolebindings";
        api.expect(201, "root", "POST", bindings, binding("ann", "edit"));
        api.expect(
                201,
                "root",
                "POST",
                bindings,
                binding("ann", "portolan:place").replaceFirst("'ann'", "'place'"));
        api.expect(201, "ann", "POST", FEDERATED + "federatedconfigmaps", federated("a", DATA));
        api.expect(
                200,
                "ann",
                "PATCH",
                object,
                "{'spec': {'overrides': [{'clusterName': 'later', 'clusterOverrides': [{'path':"
                        + " '/data/k', 'value': 'x'}]}]}}");
        api.expect(
                200, "root", "PATCH", object, "{'spec': {'template': {'data': {'k': 'first'}}}}");
        awaitField(CONFIG_MAP, "/data/k", "'first'");
        awaitCode(policy, 200);

        api.expect(200, "ann", "DELETE", policy, "");

        awaitCode(policy, 200);
        assertThat(api.get(policy).text("status", "author", "user")).isEqualTo("ann");
    }

    @Test
    void anAdministratorsEditLendsNoClustersWithoutATakeOver() {
        String object = FEDERATED + "federatedconfigmaps/a";
        String policy = POLICIES + "federatedconfigmap-a";
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "namespaces/default/rolebindings",
                binding("ann", "edit"));
        api.expect(201, "ann", "POST", FEDERATED + "federatedconfigmaps", federated("a", DATA));
        for (String value : List.of("'first'", "'second'")) {
            api.expect(
                    200,
                    "root",
                    "PATCH",
                    object,
                    "{'spec': {'template': {'data': {'k': " + value + "}}}}");
            awaitField(CONFIG_MAP, "/data/k", value);
        }

        api.expect(200, "ann", "PATCH", object, "{'metadata': {'annotations': null}}");
        api.expect(200, "ann", "DELETE", policy, "");
        awaitCode(policy, 200);
        assertThat(api.get(policy).text("status", "author", "user")).isEqualTo("ann");

        api.expect(
                200,
                "root",
                "PATCH",
                object,
                "{'metadata': {'annotations': {'portolan.dev/take-over': '1'}}}");
        awaitField(policy, "/status/author/user", "'root'");
    }

    @Test
    void keepsAutoscalersFromFightingOverATranslatedCount() throws Exception {
        api.expect(201, "root", "POST", FEDERATED + "federateddeployments", federated("a", PODS));
        awaitCode(DEPLOYMENT, 200);
        ScaleClient scales = api.scales();
        ScaleClient.Scale scale =
                scales.get(Namespace.of("default"), new ScaleTarget("apps/v1", "Deployment", "a"));

        assertThatThrownBy(() -> scales.update(scale, 5))
                .isInstanceOf(ScaleClient.ScaleException.class)
                .hasMessageContaining("FederatedDeployment a");
    }

    @Test
    void warnsOfTheWorkloadsThatALabelOfAClusterRemoves() {
        String cluster = CORE + "kubefedclusters/a";
        api.expect(201, "root", "POST", CORE + "kubefedclusters", cluster("a"));
        api.expect(200, "root", "PATCH", cluster, "{'metadata': {'labels': {'tier': 'gold'}}}");
        awaitField(PORTOLAN + "memberclusters/a", "/metadata/labels", "{'tier':'gold'}");
        api.expect(
                201,
                "root",
                "POST",
                FEDERATED + "federateddeployments",
                federated("a", PODS).replace("{}", "{'matchLabels': {'tier': 'gold'}}"));
        awaitCode(DEPLOYMENT, 200);
        awaitCode(POLICIES + "federateddeployment-a", 200);
        Document placement =
                Document.parse(
                        """
                        {"metadata": {"namespace": "default", "name": "a-deployment"},
                         "spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"},
                           "policy": "PlacementPolicy default/federateddeployment-a", "replicas": 1,
                           "request": {"pods": "1"}, "clusters": [{"cluster": "a", "replicas": 1}]}}
                        """);
        api.store().write(Write.create(Placement.read(placement).key(), placement));

        assertThat(
                        api.expect(
                                        200,
                                        "root",
                                        "PATCH",
                                        cluster + "?dryRun=All",
                                        "{'metadata': {'labels': null}}")
                                .warnings())
                .anyMatch(warning -> warning.contains("1 workload"));
    }
}
