package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.application;
import static dev.portolan.api.kube.TenantManifests.binding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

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
        expect(201, "root", "POST", applications, application("db"));
        expect(201, "root", "POST", applications, application("cart"));
        expect(200, "root", "PATCH", applications + "/cart", "{'spec':{'dependsOn':['db']}}");

        assertThat(
                        expect(
                                        422,
                                        "root",
                                        "PATCH",
                                        applications + "/db",
                                        "{'spec':{'dependsOn':['cart']}}")
                                .text("message"))
                .contains("default/cart -> default/db -> default/cart");
    }

    @Test
    void aRecoveryNeedsPlaceOnItsTargetAndAttestOnTheStoppedMember() {
        expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        String operations = PORTOLAN_API + "recoveryoperations";
        String applications = PORTOLAN_API + "protectedapplications";
        expect(201, "edda", "POST", applications, application("db"));
        expect(
                200,
                "root",
                "PATCH",
                applications + "/db/status",
                "{'status':{'replicas':[{'member':'lon'}]}}");
        expect(403, "edda", "POST", operations, failover("explicit", ",'target':'lon'"));
        expect(403, "edda", "POST", operations, failover("default", ""));
        grant("place", "lon");
        expect(201, "edda", "POST", operations, failover("explicit", ",'target':'lon'"));
        expect(201, "edda", "POST", operations, failover("default", ""));

        String attested = failover("attested", ",'attestStopped':'fra'");
        expect(403, "edda", "POST", operations, attested);
        grant("attest", "lon");
        expect(403, "edda", "POST", operations, attested);
        grant("attest", "fra");
        expect(201, "edda", "POST", operations, attested);

        expect(201, "root", "POST", BINDINGS, binding("edda", "cluster-admin"));
        expect(422, "root", "PATCH", operations + "/explicit", "{'spec':{'target':'ams'}}");
        expect(
                403,
                "edda",
                "PATCH",
                operations + "/explicit/status",
                "{'status':{'target':'ams'}}");
        assertThat(
                        expect(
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
        expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'protect'},'rules':[{'verbs':['*'],'apiGroups':['portolan.dev'],'resources':['protectedapplications']}]}");
        expect(201, "root", "POST", BINDINGS, binding("edda", "protect"));
        String applications = PORTOLAN_API + "protectedapplications";
        String hooks = "{'spec':{'hooks':{'before':['sync']}}}";
        expect(201, "edda", "POST", applications, application("db"));
        assertThat(expect(403, "edda", "PATCH", applications + "/db", hooks).text("message"))
                .contains("spec.hooks");

        expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        expect(200, "edda", "PATCH", applications + "/db", hooks);
    }

    private static String failover(String name, String fields) {
        return "{'metadata':{'name':'%s'},'spec':{'application':'db','type':'Failover'%s}}"
                .formatted(name, fields);
    }

    private void grant(String verb, String member) {
        String role = verb + "-" + member;
        expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'%s'},'rules':[{'verbs':['%s'],'apiGroups':['portolan.dev'],'resources':['memberclusters'],'resourceNames':['%s']}]}"
                        .formatted(role, verb, member));
        expect(201, "root", "POST", BINDINGS, binding("edda", role));
    }

    private InProcessApiClient.Response expect(
            int code, String user, String method, String path, String json) {
        InProcessApiClient.Response response =
                api.callAs(user, method, path, json.replace('\'', '"'));
        assertThat(response.code())
                .as("%s %s: %s", method, path, response.text("message"))
                .isEqualTo(code);
        return response;
    }
}
