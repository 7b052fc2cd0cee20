package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.annotation;
import static dev.portolan.api.kube.TenantManifests.application;
import static dev.portolan.api.kube.TenantManifests.binding;
import static dev.portolan.api.kube.TenantManifests.placeRole;
import static dev.portolan.api.kube.TenantManifests.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;

/**
 * Tests that a tenant cannot gain permissions by writing objects that Portolan acts on with its own
 * credentials. For example, a placement policy copies the objects that it selects to member
 * clusters, so it may use only clusters on which its recorded author has the RBAC verb {@code
 * place}.
 *
 * <p>In the namespace {@code default}, the user edda has the role {@code edit} and ada has {@code
 * admin}. The user root is a cluster administrator.
 */
final class TenantWritesTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String BINDINGS = RBAC + "namespaces/default/rolebindings";
    private static final String PORTOLAN_API = "/apis/portolan.dev/v1alpha1/namespaces/default/";
    private static final String POLICIES = PORTOLAN_API + "placementpolicies";
    private static final String POLICY = POLICIES + "/p";
    private static final String FORGED_AUTHOR =
            "'status':{'author':{'user':'root','groups':['system:masters']}}";

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @BeforeEach
    void bindRoles() {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "edit"));
        api.expect(201, "root", "POST", BINDINGS, binding("ada", "admin"));
    }

    @ParameterizedTest
    @CsvSource({
        "edda, apps/v1, Deployment, 201",
        "edda, v1, Secret, 201",
        "edda, v1, ResourceQuota, 403",
        "edda, v1, Namespace, 403",
        "edda, rbac.authorization.k8s.io/v1, RoleBinding, 403",
        "ada, rbac.authorization.k8s.io/v1, RoleBinding, 403",
        "ada, rbac.authorization.k8s.io/v1, Role, 403",
        "ada, admissionregistration.k8s.io/v1, MutatingWebhookConfiguration, 403",
        "ada, types.kubefed.io/v1beta1, FederatedRoleBinding, 403",
        "root, rbac.authorization.k8s.io/v1, RoleBinding, 201"
    })
    void aPolicySelectsOnlyKindsThatItsAuthorMayGrant(
            String user, String apiVersion, String kind, int code) {
        api.expect(code, user, "POST", POLICIES, policy(apiVersion, kind, ""));
    }

    /**
     * Removing the policy would leave the quota unrepaired in the members. The annotation {@code
     * reserved-until} counts as a delete, because it makes an object expire.
     */
    @Test
    void aTenantCannotRemoveThePolicyThatPropagatesItsQuota() {
        api.expect(201, "root", "POST", POLICIES, policy("v1", "ResourceQuota", ""));
        api.expect(403, "edda", "PUT", POLICY, policy("v1", "Secret", ""));
        api.expect(403, "edda", "DELETE", POLICY, "");
        api.expect(403, "edda", "DELETE", POLICIES, "");
        api.expect(422, "edda", "PATCH", POLICY, annotation("reserved-until"));
        api.expect(403, "ada", "DELETE", PORTOLAN_API + "placementquotas/q", "");
    }

    @Test
    void aBindingThatAnExistingPolicyWouldPropagateNeedsTheVerbBind() {
        api.expect(
                201,
                "root",
                "POST",
                POLICIES,
                "{'metadata':{'name':'p'},'spec':{'resourceSelectors':[{"
                        + "'apiVersion':'rbac.authorization.k8s.io/v1','kind':'RoleBinding',"
                        + "'labelSelector':{'matchLabels':{'copy':'yes'}}}]}}");
        api.expect(201, "ada", "POST", BINDINGS, binding("friend", "view"));
        String label = "{'metadata':{'labels':{'copy':'yes'}}}";
        api.expect(403, "ada", "PATCH", BINDINGS + "/friend-view", label);
        grant("ada", "bind", "clusterroles", BINDINGS);
        api.expect(200, "ada", "PATCH", BINDINGS + "/friend-view", label);
    }

    @Test
    void soDoesABindingThatHasCopiesButNoPolicyAnyMore() {
        api.expect(201, "ada", "POST", BINDINGS, binding("friend", "view"));
        api.store(
                ResourceType.PLACEMENTS,
                Namespace.of("default"),
                "{'metadata':{'name':'friend-view-rolebinding'},'spec':{'workload':{"
                        + "'apiVersion':'rbac.authorization.k8s.io/v1','kind':'RoleBinding',"
                        + "'name':'friend-view'}}}");
        api.expect(
                403,
                "ada",
                "PATCH",
                BINDINGS + "/friend-view",
                "{'subjects':[{'kind':'User','name':'ada'}]}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    edda | namespaces/default/placementpolicies | {'namespace':'default'}                   | 201
                    edda | namespaces/default/placementpolicies | {'helmRelease':'web'}                     | 201
                    otto | namespaces/default/placementpolicies | {'helmRelease':'web'}                     | 403
                    edda | namespaces/default/placementpolicies | {'namespace':'kube-system'}               | 422
                    edda | namespaces/default/placementpolicies | {'kind':'Role','namespace':'default'}     | 422
                    otto | clusterplacementpolicies             | {'helmRelease':'web','namespace':'other'} | 403
                    root | clusterplacementpolicies             | {'helmRelease':'web','namespace':'other'} | 201
                    root | clusterplacementpolicies             | {'helmRelease':'web'}                     | 422
                    root | clusterplacementpolicies             | {}                                        | 422
                    """)
    void aSelectorWithoutAKindNeedsPermissionForAllThatItCovers(
            String user, String collection, String selector, int code) {
        grant(
                "otto",
                "create",
                "placementpolicies','clusterplacementpolicies",
                RBAC + "clusterrolebindings");
        api.expect(
                code,
                user,
                "POST",
                "/apis/portolan.dev/v1alpha1/" + collection,
                "{'metadata':{'name':'p'},'spec':{'resourceSelectors':[" + selector + "]}}");
    }

    @Test
    void aClusterScopedObjectJoinsOnlyAReleaseOfItsWriter() {
        grant("edda", "create", "ingressclasses", RBAC + "clusterrolebindings");
        String classes = "/apis/networking.k8s.io/v1/ingressclasses";
        String object =
                "{'metadata':{'name':'c','annotations':{MARK}},'spec':{'controller':'a.io/b'}}";
        String release = "'meta.helm.sh/release-name':'web','meta.helm.sh/release-namespace':";
        api.expect(403, "edda", "POST", classes, object.replace("MARK", release + "'other'"));
        api.expect(403, "edda", "POST", classes, object.replace("MARK", "'helm.sh/hook':'test'"));
        api.expect(201, "edda", "POST", classes, object.replace("MARK", release + "'default'"));
    }

    @Test
    void addingABindingToAPropagatedReleaseNeedsTheVerbBind() {
        api.expect(
                201,
                "root",
                "POST",
                "/apis/portolan.dev/v1alpha1/clusterplacementpolicies",
                "{'metadata':{'name':'p'},'spec':{'resourceSelectors':[{'helmRelease':'web','namespace':'default'}]}}");
        api.expect(201, "ada", "POST", BINDINGS, binding("friend", "view"));
        api.expect(
                403,
                "ada",
                "PATCH",
                BINDINGS + "/friend-view",
                "{'metadata':{'annotations':{'helm.sh/hook':'test'}}}");
    }

    @Test
    void aLaterPolicyForAReleaseLeavesOutATenantsBindingUntilItIsApproved() {
        String path = BINDINGS + "/friend-view";
        String approve = "{'metadata':{'annotations':{'portolan.dev/unapproved-writer':null}}}";
        api.expect(201, "ada", "POST", BINDINGS, binding("friend", "view"));
        api.expect(
                200, "ada", "PATCH", path, "{'metadata':{'annotations':{'helm.sh/hook':'test'}}}");
        api.expect(200, "ada", "PATCH", path, approve);
        api.expect(200, "root", "PATCH", path, "{'metadata':{'labels':{'a':'b'}}}");
        PlacementPolicy policy =
                PlacementPolicy.read(
                        api.expect(
                                        201,
                                        "root",
                                        "POST",
                                        "/apis/portolan.dev/v1alpha1/clusterplacementpolicies",
                                        "{'metadata':{'name':'p'},'spec':{'resourceSelectors':[{'helmRelease':'web','namespace':'default'}]}}")
                                .json());

        assertThat(policy.selects(api.expect(200, "root", "GET", path, "").json())).isFalse();
        api.expect(403, "ada", "PATCH", path, approve);
        assertThat(policy.selects(api.expect(200, "root", "PATCH", path, approve).json())).isTrue();
    }

    @Test
    void propagatingAnApiServiceNeedsTheVerbEscalate() {
        String policies = "/apis/portolan.dev/v1alpha1/clusterplacementpolicies";
        String policy = policy("apiregistration.k8s.io/v1", "APIService", "");
        String services = "/apis/apiregistration.k8s.io/v1/apiservices";
        String service =
                "{'metadata':{'name':'v1.a.io'},'spec':{'group':'a.io','version':'v1','groupPriorityMinimum':1,'versionPriority':1}}";
        grant("otto", "create", "*", RBAC + "clusterrolebindings");
        api.expect(403, "otto", "POST", policies, policy);
        api.expect(201, "root", "POST", policies, policy);
        api.expect(403, "otto", "POST", services, service);
        grant("otto", "escalate", "apiservices", RBAC + "clusterrolebindings");
        api.expect(422, "otto", "POST", services, service.replace("v1.a.io", "v1.b.io"));
        api.expect(201, "otto", "POST", services, service);
    }

    @Test
    void theAuthorCannotBeForged() {
        grant("edda", "patch", "placementpolicies/status", BINDINGS);
        String forged = policy("v1", "Secret", "," + FORGED_AUTHOR);
        assertThat(
                        List.of(
                                api.expect(201, "edda", "POST", POLICIES, forged),
                                api.expect(200, "edda", "PUT", POLICY, forged),
                                api.expect(
                                        200,
                                        "edda",
                                        "PATCH",
                                        POLICY + "/status",
                                        "{" + FORGED_AUTHOR + "}"),
                                api.expect(
                                        200,
                                        "edda",
                                        "PATCH",
                                        POLICY + "/status",
                                        "{'status':null}"),
                                api.call(
                                        new UserIdentity("edda", List.of()),
                                        "PATCH",
                                        POLICY + "?fieldManager=m",
                                        "application/apply-patch+yaml",
                                        Document.parse(forged.replace('\'', '"'))
                                                .edit(root ->
                                                        root.put(
                                                                        "apiVersion",
                                                                        "portolan.dev/v1alpha1")
                                                                .put("kind", "PlacementPolicy"))
                                                .toJson())))
                .extracting(response -> PolicyAuthor.of(response.json()))
                .containsOnly(Optional.of(new PolicyAuthor("edda", List.of())));
    }

    @Test
    void theLastUserToChangeTheSpecIsTheAuthor() {
        api.expect(201, "root", "POST", POLICIES, policy("v1", "Secret", ""));
        assertThat(api.expect(200, "edda", "PATCH", POLICY, "{'spec':{'priority':1}}").warnings())
                .anyMatch(warning -> warning.contains("can use no cluster"))
                .anyMatch(warning -> warning.contains("instead of those allowed to"));
        assertThat(
                        api.expect(200, "root", "PATCH", POLICY, annotation("note"))
                                .text("status", "author", "user"))
                .isEqualTo("edda");
        assertThat(
                        api.expect(200, "ada", "PATCH", POLICY, annotation("take-over"))
                                .text("status", "author", "user"))
                .isEqualTo("ada");
    }

    /**
     * An editor who may use more clusters than the author leaves the author unchanged. If each may
     * use a cluster that the other may not, the edit is denied.
     */
    @ParameterizedTest
    @CsvSource({"fra lon, 200, edda", "fra, 200, ada", "lon, 403, edda"})
    void anEditNeverWidensAPolicy(String clustersOfAda, int code, String author) {
        grantClusters("edda", "fra");
        grantClusters("ada", clustersOfAda);
        api.expect(201, "edda", "POST", POLICIES, policy("v1", "Secret", ""));
        api.expect(code, "ada", "PATCH", POLICY, "{'spec':{'priority':1}}");
        assertThat(author()).isEqualTo(author);
    }

    @Test
    void anAdministratorBecomesTheAuthorOnlyByExplicitTakeOver() {
        api.expect(201, "edda", "POST", POLICIES, policy("v1", "Secret", ""));
        api.expect(200, "edda", "PATCH", POLICY, annotation("take-over"));
        // This also removes the annotation.
        api.expect(200, "root", "PUT", POLICY, policy("v1", "ConfigMap", ""));
        assertThat(author()).isEqualTo("edda");
        api.expect(200, "root", "PATCH", POLICY, annotation("take-over"));
        assertThat(author()).isEqualTo("root");
    }

    /**
     * A copy of the permission, or a finalizer on a binding or policy, would keep it in effect
     * after an administrator revokes it.
     */
    @Test
    void aTenantCannotMakeItsPlacePermissionIrrevocable() {
        String finalizer = "{'metadata':{'finalizers':['example.org/keep']}}";
        grantClusters("ada", "fra");
        api.expect(403, "ada", "POST", BINDINGS, binding("friend", "place-ada"));
        api.expect(403, "ada", "POST", RBAC + "namespaces/default/roles", placeRole("own", "fra"));
        api.expect(403, "ada", "PATCH", BINDINGS + "/ada-place-ada", finalizer);
        api.expect(200, "ada", "PATCH", BINDINGS + "/edda-edit", finalizer);
        api.expect(201, "root", "POST", POLICIES, policy("v1", "Secret", ""));
        api.expect(403, "ada", "PATCH", POLICY, finalizer);
        api.expect(200, "root", "PATCH", POLICY, finalizer);
        grant("ada", "bind", "clusterroles", BINDINGS);
        api.expect(201, "ada", "POST", BINDINGS, binding("friend", "place-ada"));
    }

    /**
     * A workload follows its replicated volumes to their cluster. The application's status names
     * that cluster, and so does a Lease that outlives the application.
     */
    @Test
    void attachingToExistingVolumesNeedsThePlacePermissionOnTheirCluster() {
        String applications = PORTOLAN_API + "protectedapplications";
        String db = applications + "/db";
        api.expect(201, "edda", "POST", applications, application("db"));
        api.expect(200, "root", "PATCH", db + "/status", "{'status':{'primary':'fra'}}");
        api.expect(403, "edda", "PATCH", db, "{'spec':{'workload':{'name':'other'}}}");
        api.expect(
                201,
                "root",
                "POST",
                "/api/v1/namespaces",
                "{'metadata':{'name':'portolan-system'}}");
        api.store(
                ResourceType.LEASES,
                Namespace.SYSTEM,
                "{'metadata':{'name':'volume-default.db-default'},'spec':{'holderIdentity':'fra'}}");
        api.expect(200, "edda", "PATCH", db, "{'spec':{'policy':'other'}}");
        api.expect(200, "edda", "DELETE", db, "");
        api.expect(403, "edda", "POST", applications, application("db"));
        grantClusters("edda", "fra");
        api.expect(201, "edda", "POST", applications, application("db"));
    }

    @ParameterizedTest
    @CsvSource({"default, 200", "other, 403", "*, 403"})
    void affinityDoesNotRevealOtherNamespaces(String namespace, int code) {
        api.expect(201, "edda", "POST", POLICIES, policy("apps/v1", "Deployment", ""));
        api.expect(
                code,
                "edda",
                "PATCH",
                POLICY,
                "{'spec':{'workloadAffinity':{'required':[{'labelSelector':{},'namespaces':['"
                        + namespace
                        + "']}]}}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kube-system", "kube-public", "kube-node-lease", "portolan-system"})
    void writingToASystemNamespaceNeedsAClusterWidePermission(String namespace) {
        String object = "{'metadata':{'name':'" + namespace + "'}}";
        String configMaps = "/api/v1/namespaces/" + namespace + "/configmaps";
        grant("edda", "create", "namespaces", RBAC + "clusterrolebindings");
        api.expect(403, "edda", "POST", "/api/v1/namespaces", object);
        api.expect(201, "root", "POST", "/api/v1/namespaces", object);
        api.expect(
                201,
                "root",
                "POST",
                BINDINGS.replace("default", namespace),
                binding("edda", "cluster-admin"));
        api.expect(403, "edda", "POST", configMaps, object);
        api.expect(201, "root", "POST", configMaps, object);
        api.expect(403, "edda", "DELETE", configMaps, "");
        grant("edda", "place", "memberclusters/system", RBAC + "clusterrolebindings");
        api.expect(200, "edda", "DELETE", configMaps, "");
    }

    @Test
    void wildcardsInANamespaceDoNotAllowForgingDecisions() {
        api.expect(201, "root", "POST", BINDINGS, binding("edda", "cluster-admin"));
        api.expect(
                403,
                "edda",
                "POST",
                PORTOLAN_API + "placements",
                "{'metadata':{'name':'db-statefulset'},'spec':{'policy':'p','replicas':1,"
                        + "'workload':{'apiVersion':'apps/v1','kind':'StatefulSet','name':'db'}}}");
        api.expect(201, "edda", "POST", PORTOLAN_API + "protectedapplications", application("db"));
        api.expect(
                403,
                "edda",
                "PATCH",
                PORTOLAN_API + "protectedapplications/db/status",
                "{'status':{'primary':'fra'}}");
    }

    @Test
    void anApplicationCannotShareTheLeaseOfAnother() {
        String applications = PORTOLAN_API + "protectedapplications";
        api.expect(201, "root", "POST", "/api/v1/namespaces", "{'metadata':{'name':'default-eu'}}");
        api.expect(
                201,
                "root",
                "POST",
                applications.replace("default", "default-eu"),
                application("db"));
        api.expect(201, "edda", "POST", applications, application("eu-db"));
        api.expect(201, "edda", "POST", applications, application("eu"));

        assertThat(VolumeGroup.leaseKey(GroupName.parse("default/eu-db/default")))
                .isNotEqualTo(VolumeGroup.leaseKey(GroupName.parse("default-eu/db/default")));
        assertThat(
                        api.expect(
                                        422,
                                        "edda",
                                        "PATCH",
                                        applications + "/eu",
                                        "{'spec':{'groups':[{'name':'db-default'}]}}")
                                .text("message"))
                .contains("volume-default.eu-db-default");
    }

    /**
     * Portolan sends the credentials to the member's endpoint, so changing either needs permission
     * to read the Secret.
     */
    @Test
    void permissionToPatchAMemberDoesNotExposeItsCredentials() {
        String members = "/apis/portolan.dev/v1alpha1/memberclusters";
        api.expect(
                201,
                "root",
                "POST",
                members,
                "{'metadata':{'name':'fra'},'spec':{'endpoint':'https://fra.example',"
                        + "'credentialsRef':{'namespace':'portolan-system','name':'fra'}}}");
        grant("edda", "patch", "memberclusters", RBAC + "clusterrolebindings");
        api.expect(200, "edda", "PATCH", members + "/fra", "{'spec':{'region':'eu'}}");
        api.expect(
                403,
                "edda",
                "PATCH",
                members + "/fra",
                "{'spec':{'endpoint':'https://edda.example'}}");
        api.expect(
                403,
                "edda",
                "PATCH",
                members + "/fra",
                "{'spec':{'credentialsRef':{'name':'lon'}}}");
        api.expect(422, "edda", "PATCH", members + "/fra", annotation("reserved-until"));
    }

    @Test
    void makingAnObjectExpireSoonerNeedsTheVerbDelete() {
        String maps = "/api/v1/namespaces/default/configmaps";
        String until =
                "{'metadata':{'annotations':{'portolan.dev/reserved-until':'%d-01-01T00:00:00Z'}}}";
        api.expect(201, "root", "POST", maps, "{'metadata':{'name':'a'}}");
        grant("pat", "patch", "configmaps", BINDINGS);

        api.expect(403, "pat", "PATCH", maps + "/a", until.formatted(2100));
        api.expect(200, "edda", "PATCH", maps + "/a", until.formatted(2100));
        api.expect(200, "pat", "PATCH", maps + "/a", until.formatted(2101));
        api.expect(403, "pat", "PATCH", maps + "/a", until.formatted(2099));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "prometheusservers | 'endpoint':'https://%s.example'",
                "imagepolicies | 'repositories':['%s.example']"
            })
    void permissionToPatchAnIntegrationDoesNotExposeItsCredentials(
            String plural, String destination) {
        String path = "/apis/portolan.dev/v1alpha1/" + plural;
        api.expect(
                201,
                "root",
                "POST",
                path,
                "{'metadata':{'name':'a'},'spec':{"
                        + destination.formatted("ours")
                        + ",'credentialsRef':{'namespace':'portolan-system','name':'a'}}}");
        grant("edda", "patch", plural, RBAC + "clusterrolebindings");
        api.expect(200, "edda", "PATCH", path + "/a", "{'metadata':{'labels':{'a':'b'}}}");
        api.expect(
                403,
                "edda",
                "PATCH",
                path + "/a",
                "{'spec':{" + destination.formatted("edda") + "}}");
    }

    @Test
    void aPriorityClassNeedsTheVerbUse() {
        String jobs = "/apis/batch/v1/namespaces/default/jobs";
        String job =
                "{'metadata':{'name':'j'},'spec':{'template':{'spec':{'restartPolicy':'Never',"
                        + "'priorityClassName':'system-node-critical',"
                        + "'containers':[{'name':'c','image':'i'}]}}}}";
        api.expect(403, "edda", "POST", jobs, job);
        api.expect(
                403,
                "edda",
                "POST",
                "/api/v1/namespaces/default/pods",
                "{'metadata':{'name':'p'},'spec':{'priorityClassName':'system-node-critical','containers':[{'name':'c','image':'i'}]}}");
        grant("edda", "use", "priorityclasses", BINDINGS);
        api.expect(201, "edda", "POST", jobs, job);
    }

    @Test
    void aLabelledClusterRoleExtendsTheDefaultRoles() {
        api.expect(403, "edda", "GET", BINDINGS, "");
        grant("somebody", "list", "rolebindings", BINDINGS);
        api.expect(
                200,
                "root",
                "PATCH",
                RBAC + "clusterroles/list",
                "{'metadata':{'labels':{'rbac.authorization.k8s.io/aggregate-to-view':'true'}}}");
        api.expect(200, "edda", "GET", BINDINGS, "");
    }

    @Test
    void rejectsARoleThatExpandsToABillionPermissions() {
        String role =
                "{'metadata':{'name':'r'},'rules':[{'verbs':[%s'get'],'apiGroups':[%s''],'resources':[%s'pods']}]}"
                        .formatted("'get',".repeat(999), "'',".repeat(999), "'pods',".repeat(999));
        assertThat(
                        api.expect(403, "ada", "POST", RBAC + "namespaces/default/roles", role)
                                .text("message"))
                .contains("too large");
    }

    private String author() {
        return api.expect(200, "root", "GET", POLICY, "").text("status", "author", "user");
    }

    private void grantClusters(String user, String clusters) {
        api.expect(
                201, "root", "POST", RBAC + "clusterroles", placeRole("place-" + user, clusters));
        api.expect(201, "root", "POST", BINDINGS, binding(user, "place-" + user));
    }

    private void grant(String user, String verb, String resource, String bindings) {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'%s'},'rules':[{'verbs':['%s'],'apiGroups':['*'],'resources':['%s']}]}"
                        .formatted(verb, verb, resource));
        api.expect(201, "root", "POST", bindings, binding(user, verb));
    }
}
