package dev.portolan.compat.kubefed.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** Tests the controller of KubeFed's objects. */
class KubeFedObjectsIT extends KubeFedFixture {
    @Test
    void repairsAndDeletesTheTranslatedObjects() {
        api.expect(201, "root", "POST", FEDERATED + "federatedconfigmaps", federated("a", DATA));
        awaitField(CONFIG_MAP, "/data", "{'k':'v'}");
        awaitField(FEDERATED + "federatedconfigmaps/a", "/status/conditions/0/status", "'True'");

        api.expect(200, "root", "PATCH", CONFIG_MAP, "{'data': {'k': 'edited', 'more': 'x'}}");
        awaitField(CONFIG_MAP, "/data", "{'k':'v'}");
        api.expect(200, "root", "DELETE", POLICIES + "federatedconfigmap-a", "");
        awaitCode(POLICIES + "federatedconfigmap-a", 200);

        api.expect(200, "root", "DELETE", FEDERATED + "federatedconfigmaps/a", "");
        awaitCode(FEDERATED + "federatedconfigmaps/a", 404);
        assertThat(
                        List.of(
                                api.get(CONFIG_MAP).code(),
                                api.get(POLICIES + "federatedconfigmap-a").code()))
                .containsOnly(404);
    }

    @Test
    void leavesTheTranslatedObjectsAfterADeletionThatOrphansThem() {
        api.expect(201, "root", "POST", FEDERATED + "federatedconfigmaps", federated("a", DATA));
        awaitCode(CONFIG_MAP, 200);

        api.expect(
                200,
                "root",
                "DELETE",
                FEDERATED + "federatedconfigmaps/a",
                "{'propagationPolicy': 'Orphan'}");

        awaitCode(FEDERATED + "federatedconfigmaps/a", 404);
        assertThat(
                        List.of(
                                api.get(CONFIG_MAP).code(),
                                api.get(POLICIES + "federatedconfigmap-a").code()))
                .containsOnly(200);
    }

    @Test
    void takesOverANativeObjectOnlyWithItsConsent() {
        api.expect(
                201,
                "root",
                "POST",
                "/api/v1/namespaces/default/configmaps",
                "{'metadata': {'name': 'a'}, 'data': {'k': 'mine'}}");
        assertThat(
                        api.expect(
                                        201,
                                        "root",
                                        "POST",
                                        FEDERATED + "federatedconfigmaps",
                                        federated("a", DATA))
                                .warnings())
                .anyMatch(
                        warning -> warning.contains("does not belong to this FederatedConfigMap"));
        awaitField(
                FEDERATED + "federatedconfigmaps/a",
                "/status/conditions/0/reason",
                "'CheckClusters'");
        assertThat(api.get(CONFIG_MAP).text("data", "k")).isEqualTo("mine");

        api.expect(
                200,
                "root",
                "PATCH",
                CONFIG_MAP,
                "{'metadata': {'annotations': {'portolan.dev/adopt': 'true'}}}");
        awaitField(CONFIG_MAP, "/data", "{'k':'v'}");
    }

    @Test
    void removesTheObjectsOfANamespaceThatIsNoLongerFederated() {
        api.expect(201, "root", "POST", FEDERATED + "federatedconfigmaps", federated("a", DATA));
        awaitCode(CONFIG_MAP, 200);

        api.expect(200, "root", "DELETE", FEDERATED + "federatednamespaces/default", "");

        awaitField(
                FEDERATED + "federatedconfigmaps/a",
                "/status/conditions/0/reason",
                "'NamespaceNotFederated'");
        assertThat(api.get(CONFIG_MAP).code()).isEqualTo(404);
        awaitCode(PORTOLAN + "clusterplacementpolicies/federatednamespace-default", 404);
    }

    @Test
    void changesATemplateTogetherWithOverridesThatFitOnlyTheNewOne() {
        api.expect(
                201,
                "root",
                "POST",
                FEDERATED + "federatedconfigmaps",
                federated("a", DATA + override("{'op': 'remove', 'path': '/data/k'}")));
        awaitCode(CONFIG_MAP, 200);

        api.expect(
                200,
                "root",
                "PATCH",
                FEDERATED + "federatedconfigmaps/a",
                "{'spec': {'template': {'data': {'k': null, 'n': 'v'}}"
                        + override("{'path': '/data/n', 'value': 'w'}")
                        + "}}");

        String overrides = POLICIES.replace("placement", "override") + "federatedconfigmap-a";
        awaitField(overrides, "/spec/overrides/0/jsonPatch/0/value", "'w'");
        assertThat(api.get(CONFIG_MAP).json().textMap("data")).isEqualTo(Map.of("n", "v"));
        await().untilAsserted(() ->
                assertThat(
                                api.get(POLICIES + "federatedconfigmap-a")
                                        .json()
                                        .at("spec", "propagation", "suspend")
                                        .asBoolean())
                        .isFalse());

        api.expect(
                200,
                "root",
                "PATCH",
                FEDERATED + "federatedconfigmaps/a",
                "{'spec': {'overrides': null}}");
        awaitCode(overrides, 404);
    }

    @ParameterizedTest
    @CsvSource({"Background, 404", "Foreground, 404", "Orphan, 200"})
    void theOverridesStayExactlyAsLongAsTheirTemplate(String cascade, int code) {
        api.expect(
                201,
                "root",
                "POST",
                FEDERATED + "federatedconfigmaps",
                federated("a", DATA + override("{'path': '/data/k', 'value': 'w'}")));
        awaitCode(CONFIG_MAP, 200);
        String overrides = POLICIES.replace("placement", "override") + "federatedconfigmap-a";
        assertThat(api.get(overrides).json().has("metadata", "ownerReferences"))
                .as("the garbage collector knows no order")
                .isFalse();

        api.expect(
                200,
                "root",
                "DELETE",
                FEDERATED + "federatedconfigmaps/a",
                "{'propagationPolicy': '" + cascade + "'}");

        awaitCode(FEDERATED + "federatedconfigmaps/a", 404);
        awaitCode(CONFIG_MAP, code);
        assertThat(api.get(overrides).code()).isEqualTo(code);
        api.expect(code, "root", "DELETE", CONFIG_MAP, "");
        awaitCode(overrides, 404);
    }

    @Test
    void theMembersKeepTheLabelsOfANamespaceThatIsNoLongerFederated() {
        String path = FEDERATED + "federatednamespaces/default";
        String overrides = PORTOLAN + "clusteroverridepolicies/federatednamespace-default";
        api.expect(
                200,
                "root",
                "PATCH",
                path,
                "{'spec': {'template': {'metadata': {'labels': {'a': 'b'}}}}}");
        awaitCode(overrides, 200);

        api.expect(200, "root", "DELETE", path, "");

        awaitCode(path, 404);
        assertThat(api.get(overrides).json().items("metadata", "ownerReferences"))
                .map(owner -> owner.path("uid").asText())
                .containsExactly(api.get("/api/v1/namespaces/default").json().uid());
    }

    @Test
    void federatesAKindUntilItsPropagationIsDisabled() {
        api.expect(
                201,
                "root",
                "POST",
                CORE + "federatedtypeconfigs",
                """
                {'metadata': {'name': 'limitranges'}, 'spec': {'propagation': 'Enabled',
                 'targetType': {'version': 'v1', 'kind': 'LimitRange', 'pluralName': 'limitranges', 'scope': 'Namespaced'},
                 'federatedType': {'group': 'types.kubefed.io', 'version': 'v1beta1', 'kind': 'FederatedLimitRange', 'pluralName': 'federatedlimitranges', 'scope': 'Namespaced'}}}
                """);
        awaitField(
                CORE + "federatedtypeconfigs/limitranges",
                "/status/propagationController",
                "'Running'");
        String limits = "'template': {'spec': {'limits': [{'type': 'Container'}]}}";
        api.expect(
                201,
                "root",
                "POST",
                FEDERATED + "federatedlimitranges",
                ofKind("LimitRange", federated("a", limits)));
        awaitCode("/api/v1/namespaces/default/limitranges/a", 200);

        api.expect(
                200,
                "root",
                "PATCH",
                CORE + "federatedtypeconfigs/limitranges",
                "{'spec': {'propagation': 'Disabled'}}");
        api.expect(
                201,
                "root",
                "POST",
                FEDERATED + "federatedlimitranges",
                ofKind("LimitRange", federated("b", limits)));

        awaitField(
                CORE + "federatedtypeconfigs/limitranges",
                "/status/propagationController",
                "'NotRunning'");
        awaitField(
                FEDERATED + "federatedlimitranges/b",
                "/status/conditions/0/reason",
                "'PropagationDisabled'");
        assertThat(api.get("/api/v1/namespaces/default/limitranges").json().items("items"))
                .hasSize(1);
    }

    @Test
    void keepsItsObjectsWhenKubeFedsOwnDefinitionComesAndGoes() {
        String crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        api.expect(
                201,
                "root",
                "POST",
                crds,
                """
                {'metadata': {'name': 'federatedconfigmaps.types.kubefed.io'}, 'spec': {'group': 'types.kubefed.io', 'scope': 'Namespaced',
                 'names': {'kind': 'FederatedConfigMap', 'plural': 'federatedconfigmaps', 'shortNames': ['fcm']},
                 'versions': [{'name': 'v1beta1', 'served': true, 'storage': true, 'schema': {'openAPIV3Schema': {'type': 'object'}}}]}}
                """);
        api.expect(201, "root", "POST", FEDERATED + "federatedconfigmaps", federated("a", DATA));
        awaitField(CONFIG_MAP, "/data", "{'k':'v'}");

        api.expect(200, "root", "DELETE", crds + "/federatedconfigmaps.types.kubefed.io", "");

        assertThat(
                        api.get(FEDERATED + "federatedconfigmaps/a")
                                .json()
                                .has("metadata", "deletionTimestamp"))
                .isFalse();
        assertThat(api.get(CONFIG_MAP).code()).isEqualTo(200);
    }

    @Test
    void followsTheTokenOfAClusterAndKeepsItsTaints() {
        String secrets = "/api/v1/namespaces/kube-federation-system/secrets";
        api.expect(201, "root", "POST", CORE + "kubefedclusters", cluster("a"));
        awaitCode(PORTOLAN + "memberclusters/a", 200);
        api.expect(
                200,
                "root",
                "PATCH",
                PORTOLAN + "memberclusters/a",
                "{'spec': {'taints': [{'key': 'k', 'effect': 'NoSchedule'}]}}");

        api.expect(
                201,
                "root",
                "POST",
                secrets,
                "{'metadata': {'name': 'token'}, 'stringData': {'token': 't'}}");
        api.expect(
                200,
                "root",
                "PATCH",
                CORE + "kubefedclusters/a",
                "{'metadata': {'labels': {'tier': 'gold'}}}");

        awaitField(secrets + "/portolan-member-a", "/data/token", "'dA=='");
        awaitField(PORTOLAN + "memberclusters/a", "/metadata/labels", "{'tier':'gold'}");
        assertThat(api.get(PORTOLAN + "memberclusters/a").json().items("spec", "taints"))
                .hasSize(1);
    }

    @Test
    void keepsAClaimWhosePlacementMatchesNoMember() {
        String claim = "/api/v1/namespaces/default/persistentvolumeclaims/a";
        api.expect(
                201,
                "root",
                "POST",
                CORE + "federatedtypeconfigs",
                """
                {'metadata': {'name': 'persistentvolumeclaims'}, 'spec': {'propagation': 'Enabled',
                 'targetType': {'version': 'v1', 'kind': 'PersistentVolumeClaim', 'pluralName': 'persistentvolumeclaims', 'scope': 'Namespaced'},
                 'federatedType': {'group': 'types.kubefed.io', 'version': 'v1beta1', 'kind': 'FederatedPersistentVolumeClaim',
                   'pluralName': 'federatedpersistentvolumeclaims', 'scope': 'Namespaced'}}}
                """);
        String claims = FEDERATED + "federatedpersistentvolumeclaims";
        awaitCode(claims, 200);
        api.expect(
                201,
                "root",
                "POST",
                claims,
                ofKind(
                        "PersistentVolumeClaim",
                        federated(
                                "a",
                                """
                                'template': {'spec': {'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '1Gi'}}}}
                                """)));
        awaitCode(claim, 200);

        api.expect(
                200,
                "root",
                "PATCH",
                FEDERATED + "federatednamespaces/default",
                "{'spec': {'placement': {'clusters': []}}}");
        awaitField(claims + "/a", "/status/conditions/0/reason", "'KeptWithData'");
        assertThat(api.get(claim).code()).isEqualTo(200);

        api.expect(200, "root", "DELETE", claims + "/a", "");
        awaitCode(claim, 404);
    }

    private static String ofKind(String target, String object) {
        return "{'apiVersion': 'types.kubefed.io/v1beta1', 'kind': 'Federated%s', %s"
                .formatted(target, object.substring(1));
    }
}
