package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.binding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Tests what edda, an editor of the namespace {@code default}, can learn and affect outside it. */
final class TenantReachTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String CONFIG_MAPS = NAMESPACES + "/default/configmaps";
    private static final String SYSTEM_SECRETS = NAMESPACES + "/portolan-system/secrets";

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @BeforeEach
    void bindEditor() {
        bind("edit", "namespaces/default/rolebindings");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster-admin, clusterrolebindings",
        "edit, namespaces/portolan-system/rolebindings"
    })
    void aClusterWideEditorReadsNoCredentialsWithoutAFurtherGrant(String role, String bindings) {
        create(NAMESPACES, "portolan-system");
        create(SYSTEM_SECRETS, "alpha");
        create(NAMESPACES + "/default/secrets", "own");
        bind("edit", "clusterrolebindings");

        api.expect(403, "edda", "GET", SYSTEM_SECRETS, "");
        for (String method : List.of("GET", "PATCH", "DELETE")) {
            api.expect(403, "edda", method, SYSTEM_SECRETS + "/alpha", "{}");
        }
        assertThat(allSecrets("")).containsExactly("own");
        assertThat(allSecrets("?fieldSelector=metadata.namespace=portolan-system")).isEmpty();

        bind(role, bindings);
        api.expect(200, "edda", "GET", SYSTEM_SECRETS + "/alpha", "");
        assertThat(allSecrets("")).containsExactly("own", "alpha");
    }

    @Test
    void aClusterWideEditorReadsNoCredentialsOfKubeFed() {
        String secrets = NAMESPACES + "/kube-federation-system/secrets";
        create(NAMESPACES, "kube-federation-system");
        create(secrets, "alpha");
        bind("admin", "clusterrolebindings");

        api.expect(
                403,
                "edda",
                "POST",
                RBAC + "namespaces/kube-federation-system/rolebindings",
                TenantManifests.binding("edda", "edit"));
        api.expect(403, "edda", "GET", secrets + "/alpha", "");
        assertThat(allSecrets("")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "v1, Namespace, true, 403",
        "example.org/v1, Fleet, true, 403",
        "rbac.authorization.k8s.io/v1, RoleBinding, true, 403",
        "portolan.dev/v1alpha1, PlacementPolicy, true, 403",
        "v1, Namespace, false, 201",
        "apps/v1, Deployment, true, 201"
    })
    void blockingAnOwnerThatIsNotTheTenantsNeedsARightOnIt(
            String apiVersion, String kind, boolean blocks, int code) {
        api.expect(
                201,
                "root",
                "POST",
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                """
                {'metadata':{'name':'fleets.example.org'},'spec':{'group':'example.org','scope':'Cluster',
                 'names':{'kind':'Fleet','plural':'fleets'},'versions':[{'name':'v1','served':true,
                 'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}
                """);
        String dependent =
                """
                {'metadata':{'generateName':'a','ownerReferences':[
                 {'apiVersion':'%s','kind':'%s','name':'x','uid':'1','blockOwnerDeletion':%s}]}}
                """
                        .formatted(apiVersion, kind, blocks);
        api.expect(code, "edda", "POST", CONFIG_MAPS, dependent);

        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'f'},'rules':[{'verbs':['update'],'apiGroups':['*'],'resources':['*/finalizers']}]}");
        bind("f", "clusterrolebindings");
        api.expect(201, "edda", "POST", CONFIG_MAPS, dependent);
    }

    @Test
    void callingIntoAnotherNamespaceNeedsItsConsent() {
        String pods = NAMESPACES + "/default/pods";
        String calls = "{'metadata':{'annotations':{'portolan.dev/calls':'%s'}}}";
        create(NAMESPACES, "bank");
        api.expect(
                201,
                "edda",
                "POST",
                pods,
                "{'metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'}]}}");

        api.expect(403, "edda", "PATCH", pods + "/p", calls.formatted("cart, bank/db"));
        api.expect(200, "root", "PATCH", pods + "/p", calls.formatted("bank/db"));
        api.expect(200, "edda", "PATCH", pods + "/p", calls.formatted("default/cart,bank/db"));
        api.expect(403, "edda", "PATCH", pods + "/p", calls.formatted("bank/vault"));
        bind("view", "namespaces/bank/rolebindings");
        api.expect(200, "edda", "PATCH", pods + "/p", calls.formatted("bank/vault"));
    }

    @Test
    void aWarningRevealsNothingAboutAKindThatTheCallerMayNotList() {
        String policies = "/apis/portolan.dev/v1alpha1/namespaces/default/placementpolicies";
        String policy = TenantManifests.policy("rbac.authorization.k8s.io/v1", "Role", "");

        assertThat(api.expect(201, "root", "POST", policies, policy).warnings())
                .anyMatch(warning -> warning.contains("selects nothing"));
        assertThat(
                        api.expect(
                                        200,
                                        "edda",
                                        "PATCH",
                                        policies + "/p",
                                        TenantManifests.annotation("note"))
                                .warnings())
                .isEmpty();
    }

    private List<String> allSecrets(String query) {
        return api
                .expect(200, "edda", "GET", "/api/v1/secrets" + query, "")
                .json()
                .items("items")
                .stream()
                .map(secret -> secret.at("/metadata/name").asText())
                .toList();
    }

    private void create(String collection, String name) {
        api.expect(201, "root", "POST", collection, "{'metadata':{'name':'" + name + "'}}");
    }

    private void bind(String role, String bindings) {
        api.expect(201, "root", "POST", RBAC + bindings, binding("edda", role));
    }
}
