package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.application;
import static dev.portolan.api.kube.TenantManifests.binding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Tests the authorization and admission of disaster recovery objects. The user edda is a tenant.
 */
final class RecoveryWritesTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String BINDINGS = RBAC + "namespaces/default/rolebindings";
    private static final String PORTOLAN_API = "/apis/portolan.dev/v1alpha1/namespaces/default/";

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @Test
    void dependenciesMayNotFormACycle() {
        String applications = PORTOLAN_API + "protectedapplications";
        api.expect(201, "root", "POST", applications, application("db"));
        api.expect(201, "root", "POST", applications, application("cart"));
        api.expect(200, "root", "PATCH", applications + "/cart", "{'spec':{'dependsOn':['db']}}");

        assertThat(
                        api.expect(
                                        422,
                                        "root",
                                        "PATCH",
                                        applications + "/db",
                                        "{'spec':{'dependsOn':['cart']}}")
                                .text("message"))
                .contains("default/cart -> default/db -> default/cart");
    }

    @Test
    void deletingAProtectedClaimOrApplicationGetsAWarning() {
        String core = "/api/v1/namespaces/default/persistentvolumeclaims";
        api.expect(201, "root", "POST", PORTOLAN_API + "protectedapplications", application("db"));
        api.expect(
                201,
                "root",
                "POST",
                "/apis/apps/v1/namespaces/default/statefulsets",
                """
                {'metadata':{'name':'db'},'spec':{'selector':{'matchLabels':{'app':'db'}},'template':{'metadata':{'labels':{'app':'db'}},
                 'spec':{'containers':[{'name':'db','image':'db'}],'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'data'}}]}}}}
                """);
        for (String claim : List.of("data", "other")) {
            api.expect(
                    201,
                    "root",
                    "POST",
                    core,
                    "{'metadata':{'name':'%s'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}}}}"
                            .formatted(claim));
        }

        assertThat(api.delete(core + "/other", "").warnings()).isEmpty();
        assertThat(api.delete(core + "/data", "").warnings())
                .singleElement()
                .asString()
                .contains("claim data holds the data of ProtectedApplication db");
        assertThat(api.delete(PORTOLAN_API + "protectedapplications/db", "").warnings())
                .singleElement()
                .asString()
                .contains("portolan dr retained");
    }

    @Test
    void aRecoveryNeedsPlaceOnItsTargetAndAttestOnTheStoppedMember() {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        String operations = PORTOLAN_API + "recoveryoperations";
        String applications = PORTOLAN_API + "protectedapplications";
        api.expect(201, "edda", "POST", applications, application("db"));
        api.expect(
                200,
                "root",
                "PATCH",
                applications + "/db/status",
                "{'status':{'replicas':[{'member':'lon'}]}}");
        api.expect(403, "edda", "POST", operations, failover("explicit", ",'target':'lon'"));
        api.expect(403, "edda", "POST", operations, failover("default", ""));
        grant("place", "lon");
        api.expect(201, "edda", "POST", operations, failover("explicit", ",'target':'lon'"));
        api.expect(201, "edda", "POST", operations, failover("default", ""));

        String attested = failover("attested", ",'attestStopped':'fra'");
        api.expect(403, "edda", "POST", operations, attested);
        grant("attest", "lon");
        api.expect(403, "edda", "POST", operations, attested);
        grant("attest", "fra");
        api.expect(201, "edda", "POST", operations, attested);

        api.expect(201, "root", "POST", BINDINGS, binding("edda", "cluster-admin"));
        api.expect(422, "root", "PATCH", operations + "/explicit", "{'spec':{'target':'ams'}}");
        api.expect(
                403,
                "edda",
                "PATCH",
                operations + "/explicit/status",
                "{'status':{'target':'ams'}}");
        assertThat(
                        api.expect(
                                        422,
                                        "root",
                                        "POST",
                                        operations,
                                        failover("unknown", "").replace("Failover", "Rehearse"))
                                .text("message"))
                .contains("Unsupported value", "Rehearse", "Relocate");
    }

    @Test
    void hooksNeedTheRightToChangeTheWorkload() {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'protect'},'rules':[{'verbs':['*'],'apiGroups':['portolan.dev'],'resources':['protectedapplications']}]}");
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "protect"));
        String applications = PORTOLAN_API + "protectedapplications";
        String hooks = "{'spec':{'hooks':{'before':['sync']}}}";
        api.expect(201, "edda", "POST", applications, application("db"));
        assertThat(api.expect(403, "edda", "PATCH", applications + "/db", hooks).text("message"))
                .contains("spec.hooks");

        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        api.expect(200, "edda", "PATCH", applications + "/db", hooks);
    }

    private static String failover(String name, String fields) {
        return "{'metadata':{'name':'%s'},'spec':{'application':'db','type':'Failover'%s}}"
                .formatted(name, fields);
    }

    private void grant(String verb, String member) {
        String role = verb + "-" + member;
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'%s'},'rules':[{'verbs':['%s'],'apiGroups':['portolan.dev'],'resources':['memberclusters'],'resourceNames':['%s']}]}"
                        .formatted(role, verb, member));
        api.expect(201, "root", "POST", BINDINGS, binding("edda", role));
    }
}
