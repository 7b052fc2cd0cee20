package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Tests the placement of a release by a policy that fills fra, then lon, and never uses nyc. */
final class HelmReleaseSchedulingTest {
    private static final String RBAC = "rbac.authorization.k8s.io/v1";
    private static final String HOOK = "'helm.sh/hook':'pre-install'";
    private static final String RELEASE =
            "'meta.helm.sh/release-name':'web','meta.helm.sh/release-namespace':'shop'";

    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(member("fra"), member("lon"), member("nyc"))
                    .apply(
                            object(
                                    "portolan.dev/v1alpha1",
                                    "ClusterPlacementPolicy",
                                    "/web",
                                    "",
                                    """
                                    'spec':{'resourceSelectors':[{'helmRelease':'web','namespace':'shop'}],
                                    'replicas':{'mode':'Divide'},'clusterGroups':[
                                    {'clusterAffinity':{'clusterNames':['fra']}},{'clusterAffinity':{'clusterNames':['lon']}}]}
                                    """));

    @Test
    void onlyAHookWithABindingOfItsOwnRunsInEveryMember() {
        harness.apply(
                binding("setup", HOOK),
                binding("app", RELEASE),
                job("certificate", "setup", ""),
                job("migrate", "app", ""),
                job("once", "setup", ",'portolan.dev/per-member':'false'"),
                job("each", "app", ",'portolan.dev/per-member':'true'"));

        assertThat(harness.replicasByCluster("setup-rolebinding")).containsOnlyKeys("fra", "lon");
        assertThat(harness.replicasByCluster("certificate-job")).containsOnlyKeys("fra", "lon");
        assertThat(harness.replicasByCluster("each-job")).containsOnlyKeys("fra", "lon");
        assertThat(harness.replicasByCluster("migrate-job")).containsOnlyKeys("fra");
        assertThat(harness.replicasByCluster("once-job")).containsOnlyKeys("fra");
    }

    @Test
    void aServiceThatHelmTakesOverIsSelected() {
        harness.apply(object("v1", "Service", "shop/web", "", "'spec':{}"));
        harness.apply(object("v1", "Service", "shop/web", RELEASE, "'spec':{}"));

        assertThat(harness.findPlacement("web-service")).isPresent();
    }

    @Test
    void unmarkedDefinitionsFollowTheClusterRoleThatNamesTheirKinds() {
        for (String name : List.of("cats.a.io", "dogs.a.io", "owls.b.io", "cats.c.io")) {
            harness.apply(
                    object(
                            "apiextensions.k8s.io/v1",
                            "CustomResourceDefinition",
                            "/" + name,
                            "",
                            "'spec':{}"));
        }
        harness.apply(object(RBAC, "ClusterRole", "/web", RELEASE, "'rules':[]"));
        harness.apply(
                object(
                        RBAC,
                        "ClusterRole",
                        "/web",
                        RELEASE,
                        "'rules':[{'apiGroups':['a.io'],'resources':['cats']},{'apiGroups':['b.io','*'],'resources':['*']}]"));

        StoredObject placement =
                harness.state()
                        .get(ResourceKey.of(ResourceType.PLACEMENTS, "web-clusterrole"))
                        .orElseThrow();
        assertThat(Placement.read(placement.content()).spec().dependencies())
                .extracting(Placement.Dependency::name)
                .containsExactly("cats.a.io", "owls.b.io");
    }

    @Test
    void unselectedRolesAndWebhooksGetAnEvent() {
        harness.apply(
                binding("team", ""),
                binding("chart", RELEASE.replace("web", "db")),
                binding("default", "'rbac.authorization.kubernetes.io/autoupdate':'true'"),
                object(
                        "admissionregistration.k8s.io/v1",
                        "ValidatingWebhookConfiguration",
                        "/check",
                        "",
                        "'webhooks':[{'clientConfig':{'service':{}}}]"));
        harness.advanceTime(Duration.ofSeconds(30));

        assertThat(harness.events)
                .filteredOn(event -> event.reason().equals("NotSelected"))
                .extracting(event -> event.involvedObject().key().name() + " " + event.severity())
                .containsExactlyInAnyOrder("team Normal", "chart Warning", "check Warning");
    }

    private static MemberClusterFixture member(String name) {
        return aCluster(name).withApi(RBAC + "/RoleBinding");
    }

    private static Document binding(String account, String annotations) {
        return object(
                RBAC,
                "RoleBinding",
                "shop/" + account,
                annotations,
                "'subjects':[{'kind':'ServiceAccount','name':'" + account + "'}]");
    }

    private static Document job(String name, String account, String annotations) {
        return object(
                "batch/v1",
                "Job",
                "shop/" + name,
                HOOK + annotations,
                "'spec':{'template':{'spec':{'serviceAccountName':'" + account + "'}}}");
    }

    private static Document object(
            String apiVersion, String kind, String key, String annotations, String fields) {
        String[] parts = key.split("/", -1);
        return Document.parse(
                "{'apiVersion':'%s','kind':'%s','metadata':{'namespace':'%s','name':'%s','annotations':{%s}},%s}"
                        .formatted(apiVersion, kind, parts[0], parts[1], annotations, fields)
                        .replace('\'', '"'));
    }
}
