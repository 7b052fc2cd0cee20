package dev.portolan.api.kube;

import static dev.portolan.api.kube.TenantManifests.binding;
import static dev.portolan.api.kube.TenantManifests.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.OrphanFinalizer;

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

    private final InProcessApiClient api = new InProcessApiClient(true).withDefaultRoles();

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
    void orphaningPlacedPodsNeedsTheVerbBypass() {
        String jobs = "/apis/batch/v1/namespaces/default/jobs";
        String orphan = "{'propagationPolicy':'Orphan'}";
        String job =
                "{'metadata':{'name':'j'},'spec':{'template':{'spec':{'restartPolicy':'Never','containers':[{'name':'c','image':'i'}]}}}}";
        api.expect(201, "edda", "POST", jobs, job);
        var placement = new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("default"), "j-job");
        var _ = api.store().write(Write.create(placement, Document.empty()));

        assertThat(api.expect(403, "edda", "DELETE", jobs + "/j", orphan).text("message"))
                .contains("--cascade=orphan", "PlacementQuota team");
        api.expect(
                403,
                "edda",
                "PATCH",
                jobs + "/j",
                "{'metadata':{'finalizers':['portolan.dev/orphan-pods']}}");
        api.expect(403, "edda", "PATCH", jobs + "/j", "{'metadata':{'finalizers':['orphan']}}");
        assertThat(
                        ObjectFields.finalizers(
                                api.expect(200, "root", "DELETE", jobs + "/j", orphan).json()))
                .containsExactly("orphan", OrphanFinalizer.NAME);
        api.expect(200, "edda", "DELETE", jobs + "/j", "{'propagationPolicy':'Background'}");
        assertThat(api.get(jobs + "/j").code()).isEqualTo(404);

        api.expect(201, "edda", "POST", jobs, job);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(
                            ObjectFields.finalizers(
                                    api.expect(200, "edda", "DELETE", jobs + "/j", "").json()))
                    .as("a Job's default policy does not reach its pods")
                    .containsExactly("orphan");
        }
    }

    @Test
    void addingPodsWithoutTheSchedulerNeedsTheVerbBypass() {
        String autoscalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
        api.expect(
                201,
                "edda",
                "POST",
                autoscalers,
                "{'metadata':{'name':'a'},'spec':{'maxReplicas':9,'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'a'}}}");

        api.expect(
                403,
                "edda",
                "PATCH",
                autoscalers + "/a",
                "{'metadata':{'annotations':{'%s':'true'}}}"
                        .formatted(Autoscaler.PER_MEMBER_ANNOTATION));
    }

    @Test
    void aControllerThatCanReleaseItsPodsNeedsTheVerbBypass() {
        api.expect(
                403,
                "edda",
                "POST",
                "/api/v1/namespaces/default/replicationcontrollers",
                "{'metadata':{'name':'r'},'spec':{'template':{'metadata':{'labels':{'v':'1'}},'spec':{'containers':[{'name':'c','image':'i'}]}}}}");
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
