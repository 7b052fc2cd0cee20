package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.application;
import static dev.portolan.api.kube.TenantManifests.binding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.Retention;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.List;

/**
 * Tests the authorization and admission of disaster recovery objects. The user edda is a tenant.
 */
final class RecoveryWritesTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String BINDINGS = RBAC + "namespaces/default/rolebindings";
    private static final String PORTOLAN_API = "/apis/portolan.dev/v1alpha1/namespaces/default/";

    private static final String APPLICATIONS = PORTOLAN_API + "protectedapplications";
    private static final String SETS = "/apis/apps/v1/namespaces/default/statefulsets";
    private static final String LEASES =
            "/apis/coordination.k8s.io/v1/namespaces/portolan-system/leases";
    private static final String SET =
            """
            {'metadata':{'name':'db'},'spec':{'selector':{'matchLabels':{'app':'db'}},'template':{'metadata':{'labels':{'app':'db'}},
             'spec':{'containers':[{'name':'db','image':'db'}]}}}}
            """;

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @Test
    void aStaleControlClusterKeepsItsPauseAndAcceptsNoOperation() {
        String states = "/apis/portolan.dev/v1alpha1/controlstates";
        api.expect(422, "root", "POST", states, "{'metadata':{'name':'other'}}");
        api.expect(201, "root", "POST", states, "{'metadata':{'name':'federation'}}");
        api.expect(
                200,
                "root",
                "PATCH",
                states + "/federation/status",
                "{'status':{'stale':{'cause':'Restored'}}}");

        api.expect(403, "root", "DELETE", states + "/federation", "");
        assertThat(
                        api.expect(
                                        422,
                                        "root",
                                        "POST",
                                        PORTOLAN_API + "recoveryoperations",
                                        "{'metadata':{'name':'f'},'spec':{'application':'db','type':'Failover'}}")
                                .text("message"))
                .contains("portolan resume");
    }

    @Test
    void oneFieldOfABucketsRetentionLeavesTheOthersAtTheirDefaults() {
        String portolan = "/apis/portolan.dev/v1alpha1/";
        String policy =
                """
                {'metadata':{'name':'a'},'spec':{'backup':{'location':'a','retention':{'gracePeriod':'30d'}}}}
                """;
        String location =
                """
                {'metadata':{'name':'a'},'spec':{'s3':{'bucket':'backups'},'controlCluster':{'retention':{'daily':0}},
                 'credentialsRef':{'namespace':'portolan-system','name':'a'}}}
                """;

        assertThat(
                        api.expect(201, "root", "POST", portolan + "replicationpolicies", policy)
                                .json()
                                .read(Retention.class, "spec", "backup", "retention"))
                .isEqualTo(new Retention(2, 0, 24, 14, "30d"));
        assertThat(
                        api.expect(201, "root", "POST", portolan + "backuplocations", location)
                                .json()
                                .read(Retention.class, "spec", "controlCluster", "retention"))
                .isEqualTo(new Retention(2, 24, 0));
    }

    @Test
    void aStoredCycleBlocksNoChangeOfMetadata() {
        for (String names : List.of("ab", "ba")) {
            api.store(
                    ResourceType.PROTECTED_APPLICATIONS,
                    Namespace.of("default"),
                    application(names.substring(0, 1))
                            .replace("'policy'", "'dependsOn':['" + names.charAt(1) + "'],'policy'")
                            .replace(
                                    "'metadata':{",
                                    "'apiVersion':'portolan.dev/v1alpha1','kind':'ProtectedApplication','metadata':{'namespace':'default',"));
        }
        String path = PORTOLAN_API + "protectedapplications/a";

        api.expect(422, "root", "PATCH", path, "{'spec':{'policy':'q'}}");
        api.expect(200, "root", "PATCH", path, "{'metadata':{'labels':{'a':'b'}}}");
    }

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
    void aDiscardNeedsTheRightToChangeTheApplicationAndNamesItsWrites() {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'recover'},'rules':[{'verbs':['*'],'apiGroups':['portolan.dev'],'resources':['recoveryoperations']}]}");
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "recover"));
        String operations = PORTOLAN_API + "recoveryoperations";
        String discard = "{'metadata':{'name':'d'},'spec':{'application':'db','type':'Discard'%s}}";
        String writes = ",'discard':[{'group':'default','epoch':1}]";
        assertThat(
                        api.expect(403, "edda", "POST", operations, discard.formatted(writes))
                                .text("message"))
                .contains("a Discard deletes its data");

        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        api.expect(422, "edda", "POST", operations, discard.formatted(""));
        api.expect(201, "edda", "POST", operations, discard.formatted(writes));
    }

    @Test
    void theBackupsOfAnotherNamespaceNeedTheVerbRestore() {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        String operations = PORTOLAN_API + "recoveryoperations";
        String restore = ",'restore':{'asOf':'2026-03-01T00:00:00Z','backupOf':'%s/db'}";

        api.expect(201, "edda", "POST", operations, failover("own", restore.formatted("default")));
        assertThat(
                        api.expect(
                                        403,
                                        "edda",
                                        "POST",
                                        operations,
                                        failover("theirs", restore.formatted("bank")))
                                .text("message"))
                .contains("restore", "reads the data of another namespace");
        api.expect(
                403,
                "edda",
                "POST",
                operations,
                failover(
                        "foreign",
                        restore.formatted("default").replace("{", "{'location':'other',")));
        api.expect(201, "root", "POST", operations, failover("theirs", restore.formatted("bank")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'backupOf':'default/db'", "'retainedFrom':'db'"})
    void theDataOfAnEarlierNamespaceNeedsTheVerbRestore(String source) {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        String created =
                api.expect(200, "root", "GET", "/api/v1/namespaces/default", "")
                        .text("metadata", "creationTimestamp");
        Instant former = Instant.parse(created).minusSeconds(60);
        Instant own = former.plusSeconds(120);
        String status =
                """
                {'metadata':{'name':'db'},'status':{'group':'default/db/data',%%s,
                 'points':[{'generation':2,'time':'%s'},{'generation':1,'time':'%s'}]}}
                """
                        .formatted(own, former);
        api.store(ResourceType.VOLUME_BACKUPS, Namespace.NONE, status.formatted("'location':'a'"));
        api.store(
                ResourceType.RETAINED_COPIES,
                Namespace.NONE,
                status.formatted("'member':'fra','keepUntil':'" + own + "'"));
        String operations = PORTOLAN_API + "recoveryoperations";
        String restore =
                failover("%s", ",'restore':{%s," + source + "}").replace("Failover", "Restore");

        for (String choice : List.of("'asOf':'" + former + "'", "'generation':1")) {
            assertThat(
                            api.expect(
                                            403,
                                            "edda",
                                            "POST",
                                            operations,
                                            restore.formatted("a", choice))
                                    .text("message"))
                    .contains("restore", "older than this namespace");
        }
        assertThat(
                        api.expect(
                                        201,
                                        "edda",
                                        "POST",
                                        operations,
                                        restore.formatted("a", "'asOf':'" + own + "'"))
                                .text("spec", "restore", "notBefore"))
                .isEqualTo(created);
        assertThat(
                        api.expect(
                                        201,
                                        "root",
                                        "POST",
                                        operations,
                                        restore.formatted("b", "'generation':1"))
                                .text("spec", "restore", "notBefore"))
                .isEmpty();
    }

    @Test
    void otherOperationsNeverKeepAFailoverFromBeingCreated() {
        for (int i = 0; i < 1_000; i++) {
            api.store(
                    ResourceType.RECOVERY_OPERATIONS,
                    Namespace.of("default"),
                    failover("f" + i, "")
                            .replace(
                                    "}}",
                                    "},'status':{'phase':'Succeeded','completionTime':'2026-01-01T00:00:00Z'}}"));
        }
        String operations = PORTOLAN_API + "recoveryoperations";

        api.expect(
                422, "root", "POST", operations, failover("b", "").replace("Failover", "Backup"));
        api.expect(201, "root", "POST", operations, failover("f", ""));
    }

    @Test
    void aBackupLocationIsCheckedAtTheWrite() {
        String locations = "/apis/portolan.dev/v1alpha1/backuplocations";
        String location =
                "{'metadata':{'name':'a'},'spec':{'credentialsRef':{'namespace':'portolan-system','name':'a'},'s3':{'bucket':'backups',%s}}}";

        for (String field :
                List.of(
                        "'endpoint':'s3.example.com'",
                        "'prefix':'a/../b'",
                        "'caBundle':'none'",
                        "'objectLock':{'duration':'0s'}")) {
            api.expect(422, "root", "POST", locations, location.formatted(field));
        }
        api.expect(
                422,
                "root",
                "POST",
                locations,
                location.replace("portolan-system", "shop").formatted("'prefix':'a'"));
        api.expect(201, "root", "POST", locations, location.formatted("'prefix':'/a/b/'"));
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

    @Test
    void aProtectedWorkloadCannotGetPodsThatWouldNeverStart() {
        protect("{'primary':'fra'}");
        String shared =
                "{'spec':{'template':{'spec':{'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'data'}}]}}}}";
        String autoscalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
        String autoscaler =
                "{'metadata':{'name':'db'},'spec':{'maxReplicas':%d,'scaleTargetRef':{'apiVersion':'apps/v1','kind':'StatefulSet','name':'db'}}}";

        scale(200, 32);
        assertThat(scale(422, 33)).contains("at most 32 pods");
        api.expect(422, "root", "POST", autoscalers, autoscaler.formatted(33));
        api.expect(201, "root", "POST", autoscalers, autoscaler.formatted(32));

        api.expect(422, "root", "PATCH", SETS + "/db", shared);
        scale(200, 1);
        api.expect(200, "root", "PATCH", SETS + "/db", shared);
        assertThat(scale(422, 2)).contains("share the claim data");

        api.expect(
                200,
                "root",
                "PATCH",
                APPLICATIONS + "/db",
                "{'spec':{'groups':[{'name':'default','pvcSelector':{'matchLabels':{'app':'db'}}}]}}");
        scale(200, 3);
        api.expect(200, "root", "PATCH", APPLICATIONS + "/db", "{'spec':{'groups':null}}");
        scale(200, 2);
    }

    @Test
    void mirroredStorageRefusesWhenScaledDeleteAndNewPodsDuringAMove() {
        String policies = "/apis/portolan.dev/v1alpha1/replicationpolicies";
        String policy =
                "{'metadata':{'name':'mirrored'},'spec':{'csiAddons':{'members':['fra','lon'],'volumeReplicationClass':'rbd'}}}";
        String whenScaled = "{'spec':{'persistentVolumeClaimRetentionPolicy':{'whenScaled':'%s'}}}";
        String usePolicy = "{'spec':{'policy':'%s'}}";
        protect("{}");
        api.expect(200, "root", "PATCH", SETS + "/db", whenScaled.formatted("Delete"));
        api.expect(200, "root", "PATCH", APPLICATIONS + "/db", usePolicy.formatted("mirrored"));

        api.expect(422, "root", "POST", policies, policy);
        api.expect(200, "root", "PATCH", APPLICATIONS + "/db", usePolicy.formatted("other"));
        api.expect(201, "root", "POST", policies, policy);
        api.expect(422, "root", "PATCH", APPLICATIONS + "/db", usePolicy.formatted("mirrored"));
        api.expect(200, "root", "PATCH", SETS + "/db", whenScaled.formatted("Retain"));
        api.expect(200, "root", "PATCH", APPLICATIONS + "/db", usePolicy.formatted("mirrored"));
        api.expect(422, "root", "PATCH", SETS + "/db", whenScaled.formatted("Delete"));

        api.expect(
                201,
                "root",
                "POST",
                "/api/v1/namespaces",
                "{'metadata':{'name':'portolan-system'}}");
        api.store(
                ResourceType.LEASES,
                Namespace.SYSTEM,
                "{'metadata':{'name':'volume-default.db-default.1'}}");
        api.expect(
                200,
                "root",
                "PATCH",
                APPLICATIONS + "/db/status",
                "{'status':{'recovery':{'type':'Relocate','from':'fra','to':'lon','startTime':'2026-01-01T00:00:00Z'}}}");
        scale(200, 2);
        assertThat(scale(422, 3)).contains("scale up after the move");
    }

    @Test
    void onlyAStatefulSetOrDeploymentCanBeProtected() {
        api.expect(
                422,
                "root",
                "POST",
                APPLICATIONS,
                application("db").replace("StatefulSet", "DaemonSet"));
    }

    @Test
    void theVolumesOfAnEarlierNamespaceNeedTheVerbRestore() {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        api.store(
                ResourceType.LEASES,
                Namespace.SYSTEM,
"""
{'metadata':{'name':'volume-default.db-pod-0','creationTimestamp':'2001-01-01T00:00:00Z',
 'annotations':{'portolan.dev/group':'default/db/pod-0'}},'spec':{'holderIdentity':'fra'}}
""");
        String applications = PORTOLAN_API + "protectedapplications";

        assertThat(
                        api.expect(
                                        403,
                                        "edda",
                                        "POST",
                                        applications,
                                        TenantManifests.application("db"))
                                .text("message"))
                .contains("restore", "older than this namespace");
        api.expect(201, "edda", "POST", applications, TenantManifests.application("d"));
        api.expect(201, "root", "POST", applications, TenantManifests.application("db"));
    }

    @Test
    void nobodyWritesTheLeaseOfAVolume() {
        api.expect(
                201,
                "root",
                "POST",
                "/api/v1/namespaces",
                "{'metadata':{'name':'portolan-system'}}");
        api.expect(201, "root", "POST", RBAC + "clusterrolebindings", binding("edda", "edit"));
        String lease = "{'metadata':{'name':'volume-default.db-default'}}";

        api.expect(201, "edda", "POST", LEASES, "{'metadata':{'name':'controller'}}");
        api.expect(403, "edda", "POST", LEASES, "{'metadata':{'name':'portolan-tunnels'}}");
        api.expect(403, "edda", "POST", LEASES, lease);
        api.expect(403, "root", "POST", LEASES, lease);
        api.store(ResourceType.LEASES, Namespace.SYSTEM, lease);
        api.expect(
                403,
                "edda",
                "PATCH",
                LEASES + "/volume-default.db-default",
                "{'spec':{'holderIdentity':'lon'}}");
        api.expect(403, "edda", "DELETE", LEASES + "/volume-default.db-default", "");
    }

    @Test
    void deletingAMemberWarnsOfTheDataThatItHolds() {
        String members = "/apis/portolan.dev/v1alpha1/memberclusters";
        protect("{'primary':'fra','replicas':[{'member':'lon','verified':true}]}");
        for (String member : List.of("fra", "lon", "ams")) {
            api.expect(
                    201,
                    "root",
                    "POST",
                    members,
                    "{'metadata':{'name':'%s'},'spec':{'endpoint':'https://%s'}}"
                            .formatted(member, member));
        }

        assertThat(api.delete(members + "/ams", "").warnings()).isEmpty();
        assertThat(api.delete(members + "/lon", "").warnings())
                .singleElement()
                .asString()
                .contains("lon holds the only replica of default/db");
        assertThat(api.delete(members + "/fra", "").warnings())
                .singleElement()
                .asString()
                .contains("fra holds the primary of default/db");
    }

    private void protect(String status) {
        api.expect(201, "root", "POST", SETS, SET);
        api.expect(201, "root", "POST", APPLICATIONS, application("db"));
        api.expect(200, "root", "PATCH", APPLICATIONS + "/db/status", "{'status':" + status + "}");
    }

    private String scale(int expected, int replicas) {
        return api.expect(
                        expected,
                        "root",
                        "PATCH",
                        SETS + "/db/scale",
                        "{'spec':{'replicas':" + replicas + "}}")
                .text("message");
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
