package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.binding;
import static dev.portolan.api.kube.TenantManifests.policy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the propagation controls of the tenant edda, whose namespace has a PlacementQuota. */
final class QuotaBypassTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String BINDINGS = RBAC + "namespaces/default/rolebindings";
    private static final String PORTOLAN_API = "/apis/portolan.dev/v1alpha1/namespaces/default/";
    private static final String POLICY = PORTOLAN_API + "placementpolicies/p";
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String SUSPEND = "{'spec':{'propagation':{'suspend':true}}}";

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @BeforeEach
    void createTenant() {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "admin"));
        api.expect(
                201,
                "root",
                "POST",
                PORTOLAN_API + "placementquotas",
                "{'metadata':{'name':'team'},'spec':{'hard':{'pods':'2'}}}");
        api.expect(
                201, "edda", "POST", PORTOLAN_API + "placementpolicies", policy("v1", "Pod", ""));
        api.expect(
                201,
                "edda",
                "POST",
                PODS,
                "{'metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'}]}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    policy | {'spec':{'propagation':{'suspend':true}}}
                    policy | {'spec':{'propagation':{'onDelete':'Keep'}}}
                    policy | {'spec':{'propagation':{'drift':{'ignore':['/spec/replicas']}}}}
                    pod    | {'metadata':{'annotations':{'portolan.dev/suspend':'true'}}}
                    pod    | {'metadata':{'annotations':{'portolan.dev/on-delete':'Keep'}}}
                    """)
    void aControlThatOutlastsTheQuotaNeedsTheVerbBypass(String object, String patch) {
        String path = object.equals("policy") ? POLICY : PODS + "/p";
        assertThat(api.expect(403, "edda", "PATCH", path, patch).text("message"))
                .contains("bypass", "PlacementQuota team");

        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'bypass'},'rules':[{'verbs':['bypass'],'apiGroups':['portolan.dev'],'resources':['placementquotas']}]}");
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "bypass"));
        api.expect(200, "edda", "PATCH", path, patch);
    }

    @Test
    void aTenantMayKeepOrEndAControlThatAnAdministratorHasSet() {
        api.expect(200, "root", "PATCH", POLICY, SUSPEND);

        api.expect(
                200,
                "edda",
                "PATCH",
                POLICY,
                "{'spec':{'propagation':{'drift':{'ignore':['/metadata/labels/a']}}}}");
        api.expect(200, "edda", "PATCH", POLICY, SUSPEND.replace("true", "false"));
    }

    @Test
    void aNamespaceWithoutAQuotaNeedsNoVerb() {
        api.expect(200, "root", "DELETE", PORTOLAN_API + "placementquotas/team", "");

        api.expect(200, "edda", "PATCH", POLICY, SUSPEND);
    }

    @Test
    void aMalformedControlIsInvalid() {
        api.expect(
                422,
                "edda",
                "PATCH",
                POLICY,
                "{'spec':{'propagation':{'drift':{'ignore':['replicas']}}}}");
    }
}
