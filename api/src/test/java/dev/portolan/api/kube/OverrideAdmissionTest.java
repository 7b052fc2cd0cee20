package dev.portolan.api.kube;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the admission of overrides. The user edda may place on all members, and has the role edit.
 */
final class OverrideAdmissionTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";
    private static final String POLICIES =
            "/apis/portolan.dev/v1alpha1/namespaces/default/placementpolicies";
    private static final String OVERRIDES = POLICIES.replace("placement", "override");
    private static final String CLUSTER_OVERRIDES =
            "/apis/portolan.dev/v1alpha1/clusteroverridepolicies";
    private static final String CRITICAL =
            patch("add", "/spec/template/spec/priorityClassName", "'system-node-critical'");
    private static final String PLAIN =
            "{'metadata':{'name':'p'},'spec':{'resourceSelectors':[{'apiVersion':'apps/v1','kind':'Deployment'}]}}";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
    private static final String PAUSE = patch("replace", "/spec/paused", "true");

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @BeforeEach
    void joinMembers() {
        join("fra");
        join("lon");
        bind("edda", "edit");
        grant("edda", "'place'", "'memberclusters'");
    }

    static Stream<String[]> aPolicyThatBreaksACopyIsRefused() {
        return Stream.of(
                new String[] {PAUSE, "no value exists at /spec/paused"},
                new String[] {patch("add", "/spec/minReadySeconds", "-1"), "spec.minReadySeconds"},
                new String[] {patch("add", "/spec/minReadySeconds", "'x'"), "spec.minReadySeconds"},
                new String[] {patch("add", "/spec/pasued", "true"), "unknown field"},
                new String[] {
                    patch("remove", "/spec/template/metadata", ""), "does not match template"
                });
    }

    @ParameterizedTest
    @MethodSource
    void aPolicyThatBreaksACopyIsRefused(String change, String problem) {
        api.expect(201, "edda", "POST", POLICIES, PLAIN);
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));

        var refusal = api.expect(422, "edda", "POST", OVERRIDES, policy("p", change, ""));

        assertThat(refusal.text("message"))
                .contains(
                        "spec.overrides[1]",
                        "Deployment default/web",
                        "override \"OverridePolicy/p/london\" fails for member lon",
                        problem);
        api.expect(404, "edda", "GET", OVERRIDES + "/p", "");
    }

    @Test
    void aTemplateThatBreaksAnOverrideIsRefused() {
        api.expect(201, "edda", "POST", POLICIES, PLAIN);
        api.expect(201, "edda", "POST", OVERRIDES, policy("p", PAUSE, ""));

        assertThat(
                        api.expect(422, "edda", "POST", DEPLOYMENTS, deployment("web", ""))
                                .text("message"))
                .contains("override \"OverridePolicy/p/london\" fails for member lon");
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", "'paused':false,"));
    }

    @Test
    void aFormerPolicyChecksOnlyTheTemplatesThatItStillPlaces() {
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", "'paused':true,"));
        api.expect(201, "edda", "POST", OVERRIDES, policy("p", PAUSE, ""));
        api.expect(201, "edda", "POST", POLICIES, PLAIN);
        api.expect(200, "edda", "DELETE", POLICIES + "/p", "");
        String former =
                api.store()
                        .list(FormerPolicy.TYPE, Namespace.NONE, ReadConsistency.LOCAL)
                        .items()
                        .getFirst()
                        .key()
                        .name();
        api.store(
                ResourceType.PLACEMENTS,
                Namespace.of("default"),
                """
                {'metadata':{'name':'web-deployment'},'spec':{'policy':'PlacementPolicy default/%s',
                 'workload':{'apiVersion':'apps/v1','kind':'Deployment','name':'web'}}}
                """
                        .formatted(former));

        api.expect(422, "edda", "PATCH", DEPLOYMENTS + "/web", "{'spec':{'paused':null}}");
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("other", ""));
    }

    @Test
    void warnsOfAContainerThatNoSelectedObjectHas() {
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("db", "").replace("'c'", "'d'"));
        String change =
                "'images':[{'container':'c','tag':'2'}],'args':[{'container':'d','add':['x']},{'container':'typo','add':['x']}]";

        var created = api.expect(201, "edda", "POST", OVERRIDES, policy("p", change, ""));

        assertThat(created.buffered().headers().toString())
                .containsOnlyOnce("names the container")
                .contains("london", "typo");
    }

    @Test
    void aTemplateIsWarnedOnlyByARuleThatSelectsNothingElse() {
        String policy = policy("all", "'images':[{'container':'typo','tag':'2'}]", "");
        api.expect(201, "edda", "POST", OVERRIDES, policy);
        api.expect(
                201,
                "edda",
                "POST",
                OVERRIDES,
                policy.replace("'all'", "'one'")
                        .replace("'Deployment'", "'Deployment','name':'web'"));

        var created = api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));

        assertThat(created.buffered().headers().toString())
                .containsOnlyOnce("names the container")
                .contains("OverridePolicy/one/london");
    }

    @Test
    void anOverrideCannotMountAClaimThatWouldNotPinTheWorkload() {
        String claim =
                patch(
                        "add",
                        "/spec/template/spec/volumes",
                        "[{'name':'d','persistentVolumeClaim':{'claimName':'d'}}]");
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        api.expect(201, "edda", "POST", POLICIES, PLAIN);

        assertThat(
                        api.expect(422, "edda", "POST", OVERRIDES, policy("p", claim, ""))
                                .text("message"))
                .contains("spec.overrides[1]", "leave the data behind");
        api.expect(
                200,
                "edda",
                "PATCH",
                POLICIES + "/p",
                "{'spec':{'volumeAffinity':'StartWithoutData'}}");
        api.expect(201, "edda", "POST", OVERRIDES, policy("p", claim, ""));
        api.expect(422, "edda", "PATCH", POLICIES + "/p", "{'spec':{'volumeAffinity':'Required'}}");
    }

    @Test
    void anOverrideCannotSetDividedReplicas() {
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        api.expect(201, "edda", "POST", POLICIES, PLAIN);
        api.expect(
                201,
                "edda",
                "POST",
                OVERRIDES,
                policy("p", patch("add", "/spec/replicas", "7"), ""));

        assertThat(
                        api.expect(
                                        422,
                                        "edda",
                                        "PATCH",
                                        POLICIES + "/p",
                                        "{'spec':{'replicas':{'mode':'Divide'}}}")
                                .text("message"))
                .contains("under mode Divide");
    }

    @Test
    void aJobAndItsGeneratedSelectorPass() {
        api.expect(
                201,
                "edda",
                "POST",
                POLICIES,
                PLAIN.replace("apps/v1", "batch/v1").replace("Deployment", "Job"));
        api.expect(
                201,
                "edda",
                "POST",
                OVERRIDES,
                policy("p", "'images':[{'tag':'2'}]", "")
                        .replace("apps/v1", "batch/v1")
                        .replace("Deployment", "Job"));
        api.expect(
                201,
                "edda",
                "POST",
                "/apis/batch/v1/namespaces/default/jobs",
                "{'metadata':{'name':'j'},'spec':{'template':{'spec':{'restartPolicy':'Never','containers':[{'name':'c','image':'i'}]}}}}");
    }

    @Test
    void aPolicyCountsOnlyWhereItIsInEffect() {
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));

        api.expect(
                201,
                "edda",
                "POST",
                POLICIES,
                PLAIN.replace("'spec':{", "'spec':{'clusterAffinity':{'exclude':['lon']},"));
        api.expect(201, "edda", "POST", OVERRIDES, policy("o", PAUSE, ""));
        api.expect(201, "edda", "POST", POLICIES, PLAIN.replace("'p'", "'second'"));

        api.expect(422, "edda", "PATCH", POLICIES + "/p", "{'spec':{'clusterAffinity':null}}");
    }

    @Test
    void anOverrideThatAlreadyFailsDoesNotBlockOtherChanges() {
        api.expect(201, "edda", "POST", POLICIES, PLAIN);
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        api.expect(201, "edda", "POST", OVERRIDES, policy("p", PAUSE, "").replace("lon'", "ams'"));
        join("ams");

        var scaled =
                api.expect(200, "edda", "PATCH", DEPLOYMENTS + "/web", "{'spec':{'replicas':3}}");

        assertThat(scaled.buffered().headers().toString()).contains("fails for member ams");
    }

    @Test
    void noOverrideIsTriedOnTheCredentialsOfMembers() {
        String namespace = "kube-federation-system";
        api.expect(
                201,
                "root",
                "POST",
                "/api/v1/namespaces",
                "{'metadata':{'name':'" + namespace + "'}}");
        api.expect(
                201,
                "root",
                "POST",
                "/api/v1/namespaces/" + namespace + "/secrets",
                "{'metadata':{'name':'alpha'},'data':{'token':'c2VjcmV0'}}");
        api.expect(
                201,
                "root",
                "POST",
                "/apis/rbac.authorization.k8s.io/v1/clusterroles",
                "{'metadata':{'name':'o'},'rules':[{'verbs':['create','patch'],'apiGroups':['*'],'resources':['secrets','clusteroverridepolicies']}]}");
        api.expect(
                201,
                "root",
                "POST",
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                TenantManifests.binding("olga", "o"));

        api.expect(
                201,
                "olga",
                "POST",
                "/apis/portolan.dev/v1alpha1/clusteroverridepolicies",
"""
{'metadata':{'name':'p'},'spec':{'resourceSelectors':[{'apiVersion':'v1','kind':'Secret','namespace':'%s'}],
 'overrides':[{'name':'x','jsonPatch':[{'op':'add','path':'/spec','value':{}},
  {'op':'add','path':'/spec/priorityClassName','valueExpression':'object.data.token'}]}]}}
"""
                        .formatted(namespace));
    }

    @Test
    void anOverrideNeedsTheRightToPatchWhatItChanges() {
        grant("paul", "'create'", "'overridepolicies','deployments'");
        String tag = policy("p", "'images':[{'tag':'2'}]", "");
        String roles =
                "'resourceSelectors':[{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'Role'}]";

        assertThat(api.expect(403, "paul", "POST", OVERRIDES, tag).text("message"))
                .contains("spec.overrides changes apps/v1 Deployment");
        bind("ada", "admin");
        assertThat(
                        api.expect(403, "ada", "POST", OVERRIDES, policy("p", roles, ""))
                                .text("message"))
                .contains("escalate");
        bind("paul", "edit");
        api.expect(201, "paul", "POST", OVERRIDES, tag);
    }

    @Test
    void anOverrideCannotAddAPriorityClassThatItsAuthorMayNotUse() {
        String critical =
                patch("add", "/spec/template/spec/priorityClassName", "'system-node-critical'");
        api.expect(201, "edda", "POST", OVERRIDES, policy("p", critical, ""));

        assertThat(
                        api.expect(422, "edda", "POST", DEPLOYMENTS, deployment("web", ""))
                                .text("message"))
                .contains("PriorityClass");
        api.expect(200, "edda", "DELETE", OVERRIDES + "/p", "");
        api.expect(201, "root", "POST", OVERRIDES, policy("p", critical, ""));
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
    }

    private void forbidHostPid() {
        api.expect(
                201,
                "root",
                "POST",
                ADMISSION + "validatingadmissionpolicies",
                """
                {'metadata':{'name':'v'},'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':['apps'],
                 'apiVersions':['v1'],'operations':['CREATE','UPDATE'],'resources':['deployments']}]},
                 'validations':[{'expression':'!has(object.spec.template.spec.hostPID)','message':'no hostPID'}]}}
                """);
        api.expect(
                201,
                "root",
                "POST",
                ADMISSION + "validatingadmissionpolicybindings",
                "{'metadata':{'name':'v'},'spec':{'policyName':'v','validationActions':['Deny']}}");
    }

    @Test
    void admissionPoliciesSeeTheCopiesInEitherOrder() {
        forbidHostPid();
        String escape = policy("p", patch("add", "/spec/template/spec/hostPID", "true"), "");
        api.expect(201, "edda", "POST", POLICIES, PLAIN);

        api.expect(201, "edda", "POST", OVERRIDES, escape);
        assertThat(
                        api.expect(422, "edda", "POST", DEPLOYMENTS, deployment("web", ""))
                                .text("message"))
                .contains("no hostPID");
        api.expect(200, "edda", "DELETE", OVERRIDES + "/p", "");
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        assertThat(api.expect(422, "edda", "POST", OVERRIDES, escape).text("message"))
                .contains("london", "no hostPID");
    }

    @Test
    void aTenantCannotHideACopyAmongTooManyToCheck() {
        for (int i = 0; i < 100; i++) {
            join("m" + i);
        }
        for (int i = 0; i < 21; i++) {
            api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web" + i, ""));
        }
        String many =
                policy("p", "'args':[]", "")
                        .replace("'value':'a'", "'valueExpression':'cluster.name'");

        assertThat(api.expect(422, "edda", "POST", OVERRIDES, many).text("message"))
                .contains("too many");
        api.expect(201, "root", "POST", OVERRIDES, many);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theWriteThatCompletesABrokenCopyOfAnOverridePolicyIsRefused(int last) {
        List<String> paths = List.of(POLICIES, OVERRIDES, DEPLOYMENTS);
        List<String> bodies = List.of(PLAIN, policy("o", PAUSE, ""), deployment("web", ""));
        for (int i : List.of((last + 1) % 3, (last + 2) % 3)) {
            api.expect(201, "edda", "POST", paths.get(i), bodies.get(i));
        }

        assertThat(
                        api.expect(422, "edda", "POST", paths.get(last), bodies.get(last))
                                .text("message"))
                .contains("override \"OverridePolicy/o/london\" fails for member lon");
    }

    @Test
    void anOverridePolicyActsWithItsOwnAuthorsRights() {
        grant("paul", "'create','delete'", "'overridepolicies','deployments'");
        String tag = policy("o", "'images':[{'tag':'2'}]", "");
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        api.expect(201, "root", "POST", POLICIES, PLAIN);

        api.expect(403, "paul", "POST", OVERRIDES, tag);
        api.expect(403, "edda", "POST", CLUSTER_OVERRIDES, tag);
        assertThat(
                        api.expect(422, "edda", "POST", OVERRIDES, policy("o", CRITICAL, ""))
                                .text("message"))
                .contains("spec.overrides[1]", "PriorityClass");

        api.expect(201, "root", "POST", CLUSTER_OVERRIDES, policy("o", CRITICAL, ""));
        assertThat(api.expect(201, "edda", "POST", OVERRIDES, tag).text("status", "author", "user"))
                .isEqualTo("edda");
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("db", ""));
        api.expect(403, "paul", "DELETE", OVERRIDES + "/o", "");
        bind("eve", "edit");
        api.expect(403, "eve", "PATCH", OVERRIDES + "/o", "{'metadata':{'finalizers':['a.io/b']}}");
        api.expect(
                200, "edda", "PATCH", OVERRIDES + "/o", "{'metadata':{'finalizers':['a.io/b']}}");
    }

    @Test
    void theOverridePoliciesOfANamespaceShareTheirLimits() {
        String rules =
                IntStream.range(0, 200)
                        .mapToObj("{'name':'r%d'},"::formatted)
                        .collect(Collectors.joining("", "'overrides':[", ""));
        for (String name : List.of("a", "b", "c")) {
            api.expect(
                    name.equals("c") ? 422 : 201,
                    "edda",
                    "POST",
                    OVERRIDES,
                    policy(name, "'args':[]", "").replace("'overrides':[", rules));
        }
    }

    @Test
    void policiesForObjectsOfOtherNamesDoNotShareTheirLimits() {
        String rules =
                IntStream.range(0, 250)
                        .mapToObj("{'name':'r%d'},"::formatted)
                        .collect(Collectors.joining("", "'overrides':[", ""));
        BiFunction<String, String, String> large =
                (name, selector) ->
                        policy(name, "'args':[]", "")
                                .replace("'overrides':[", rules)
                                .replace("'Deployment'", "'Deployment'" + selector);
        for (String name : List.of("a", "b", "c")) {
            api.expect(201, "edda", "POST", OVERRIDES, large.apply(name, ",'name':'" + name + "'"));
        }
        api.expect(201, "edda", "POST", OVERRIDES, large.apply("all", ""));

        api.expect(422, "edda", "POST", OVERRIDES, large.apply("again", ",'name':'c'"));
        api.expect(422, "edda", "POST", OVERRIDES, large.apply("all-again", ""));
    }

    @Test
    void theCopyForAMemberThatJoinsLaterIsAdmittedBeforeItIsWritten() {
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", ""));
        forbidHostPid();

        assertThat(laterDenial("'args':[]")).isEmpty();
        assertThat(laterDenial(CRITICAL).orElseThrow()).contains("PriorityClass");
        assertThat(laterDenial(patch("add", "/spec/template/spec/hostPID", "true")).orElseThrow())
                .contains("no hostPID");
    }

    @Test
    void aRuleThatTheTemplateBreaksHidesNoOther() {
        api.expect(201, "edda", "POST", DEPLOYMENTS, deployment("web", "'paused':true,"));
        api.expect(
                201,
                "edda",
                "POST",
                OVERRIDES,
                policy("o", patch("add", "/spec/template/spec/hostPID", "true"), "")
                        .replace("lon'", "ams'"));
        forbidHostPid();
        api.expect(
                200,
                "root",
                "PATCH",
                ADMISSION + "validatingadmissionpolicies/v",
                """
                {'spec':{'validations':[{'expression':'!object.spec.paused','message':'no pause'},
                  {'expression':'!has(object.spec.template.spec.hostPID)','message':'no hostPID'}]}}
                """);

        assertThat(laterDenial()).isPresent();
    }

    @Test
    void anAdministratorsEditLendsNoRightsWithoutATakeOver() {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterrolebindings",
                """
                {'metadata':{'name':'ada'},'subjects':[{'kind':'User','name':'ada'}],
                 'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'cluster-admin'}}
                """);
        api.expect(201, "edda", "POST", OVERRIDES, policy("o", CRITICAL, ""));
        String path = OVERRIDES + "/o";

        for (String user : List.of("ada", "root")) {
            var edited =
                    api.expect(
                            200,
                            user,
                            "PATCH",
                            path,
                            "{'spec':{'priority':%d}}".formatted(user.length()));
            assertThat(edited.text("status", "author", "user")).isEqualTo("edda");
            assertThat(edited.warnings()).anyMatch(warning -> warning.contains("take-over"));
        }
        assertThat(
                        api.expect(
                                        200,
                                        "root",
                                        "PATCH",
                                        path,
                                        "{'metadata':{'annotations':{'portolan.dev/take-over':'1'}}}")
                                .text("status", "author", "user"))
                .isEqualTo("root");
    }

    private Optional<String> laterDenial(String change) {
        api.expect(201, "edda", "POST", OVERRIDES, policy("o", change, "").replace("lon'", "ams'"));
        return laterDenial();
    }

    private Optional<String> laterDenial() {
        Document web =
                api.store()
                        .list(ResourceType.DEPLOYMENTS, Namespace.NONE, ReadConsistency.LOCAL)
                        .items()
                        .getFirst()
                        .content();
        Overrides overrides = OverridePolicies.in(web.namespace(), api.store()).rulesFor(web);
        api.expect(200, "edda", "DELETE", OVERRIDES + "/o", "");
        return new VerbDispatcher(
                        api.store(),
                        List.of(),
                        false,
                        InstantSource.fixed(Instant.EPOCH),
                        new Random(1))
                .copyAdmission()
                .denial(web, overrides, aCluster("ams").build());
    }

    private static String patch(String op, String path, String value) {
        return "'jsonPatch':[{'op':'%s','path':'%s'%s}]"
                .formatted(op, path, value.isEmpty() ? "" : ",'value':" + value);
    }

    /** Returns a policy in which harmless rules surround the one for lon. */
    private static String policy(String name, String change, String fields) {
        return """
        {'metadata':{'name':'%s'},'spec':{%s'resourceSelectors':[{'apiVersion':'apps/v1','kind':'Deployment'}],
         'overrides':[{'name':'before','env':[{'name':'A','value':'a'}]},
                      {'name':'london','clusters':{'clusterNames':['lon']},%s},
                      {'name':'after','labels':{'set':{'a':'b'}}}]}}
        """
                .formatted(name, fields, change);
    }

    private static String deployment(String name, String fields) {
        return """
        {'metadata':{'name':'%s'},'spec':{%s'selector':{'matchLabels':{'a':'b'}},
         'template':{'metadata':{'labels':{'a':'b'}},'spec':{'containers':[{'name':'c','image':'i'}]}}}}
        """
                .formatted(name, fields);
    }

    private void join(String member) {
        api.store()
                .write(
                        Write.create(
                                MemberCluster.key(new ClusterName(member)),
                                aCluster(member).document()));
    }

    private void grant(String user, String verbs, String resources) {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata':{'name':'%s'},'rules':[{'verbs':[%s],'apiGroups':['*'],'resources':[%s]}]}"
                        .formatted(user, verbs, resources));
        bind(user, user);
    }

    private void bind(String user, String role) {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "namespaces/default/rolebindings",
                """
                {'metadata':{'name':'%1$s-%2$s'},'subjects':[{'kind':'User','name':'%1$s'}],
                 'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'%2$s'}}
                """
                        .formatted(user, role));
    }
}
