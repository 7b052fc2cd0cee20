package dev.portolan.api.kube.view;

import static dev.portolan.api.kube.view.ViewFixture.ADMIN;
import static dev.portolan.api.kube.view.ViewFixture.ANN;
import static dev.portolan.api.kube.view.ViewFixture.PODS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import io.vertx.core.http.HttpClientResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Tests who may reach which pod, and the bounds of pod streams. */
@Timeout(60)
class MemberPodAccessIT {
    private static final String DRY_RUN = "{\"dryRun\": [\"All\"]}";

    private final ViewFixture view = new ViewFixture();
    private final FakeMembers members = view.members;

    @BeforeEach
    void addPods() {
        for (String member : List.of("alpha", "beta")) {
            members.putPod(member, "default", "web", "Deployment", "app");
            members.putPod(member, "default", "own", "", "");
            members.putPod(member, "kube-system", "dns", "Deployment", "app");
        }
    }

    @AfterEach
    void stop() {
        view.close();
    }

    @Test
    void unmanagedAndSystemPodsNeedTheSystemPermission() {
        view.allowPlace("memberclusters", "alpha");
        assertThat(view.names(ANN, "/api/v1/pods")).containsExactly("web.alpha", "web.beta");
        assertThat(view.names(ADMIN, "/api/v1/pods")).hasSize(6);
        assertThat(view.names(ADMIN, PODS)).hasSize(4);
        for (String path :
                List.of(PODS + "/own.alpha", "/api/v1/namespaces/kube-system/pods/dns.alpha")) {
            for (String subresource :
                    List.of("", "/log", "/exec", "/attach", "/portforward", "/proxy/a")) {
                assertThat(view.get(ANN, path + subresource).text("reason"))
                        .as(path + subresource)
                        .isEqualTo("NotFound");
            }
            assertThat(status(ANN, "DELETE", path)).isEqualTo(404);
        }

        view.allowPlace("memberclusters/system", "beta");

        assertThat(view.names(ANN, "/api/v1/pods"))
                .containsExactly("own.beta", "web.alpha", "web.beta", "dns.beta");
    }

    @Test
    void actingInAMemberNeedsPlaceOnIt() {
        view.allowPlace("memberclusters", "alpha");
        for (String subresource : List.of("/exec", "/attach", "/portforward")) {
            assertThat(view.call(ANN, "GET", PODS + "/web.alpha" + subresource, ""))
                    .isInstanceOf(ApiResponse.Proxied.class);
            assertThat(view.get(ANN, PODS + "/web.beta" + subresource).text("message"))
                    .contains("lacks the verb \"place\"");
        }
        assertThat(status(ANN, "DELETE", PODS + "/web.beta")).isEqualTo(403);
        assertThat(status(ANN, "PATCH", PODS + "/web.beta")).isEqualTo(403);
        assertThat(status(ANN, "GET", PODS + "/web.beta/proxy/")).isEqualTo(403);
        assertThat(status(ANN, "PATCH", PODS + "/web.alpha/status")).isEqualTo(403);
        assertThat(status(ANN, "DELETE", PODS + "/web.alpha?dryRun=All")).isEqualTo(200);
        assertThat(members.deleted).isEmpty();
        assertThat(status(ANN, "DELETE", PODS + "/web.alpha")).isEqualTo(200);
        assertThat(members.deleted).extracting(ResourceKey::name).containsExactly("web");
    }

    @Test
    void aMembersJobIsDeletedOnlyWithItsPods() {
        view.allowPlace("memberclusters", "alpha");
        members.putRun("alpha", "tick-1");
        String delete = "/apis/batch/v1/namespaces/default/jobs/tick-1.alpha?propagationPolicy=";

        assertThat(status(ANN, "DELETE", delete + "Orphan")).isEqualTo(400);
        assertThat(members.deleted).isEmpty();
        assertThat(status(ANN, "DELETE", delete + "Background")).isEqualTo(200);
    }

    @Test
    void aUserChangesOnlyTheLabelsAndAnnotationsOfAPod() {
        view.allowPlace("memberclusters", "alpha");
        for (String refused :
                List.of(
                        "{\"spec\": {\"nodeName\": \"x\"}}",
                        "{\"metadata\": {\"finalizers\": [\"a/b\"]}}",
                        "{\"metadata\": {\"ownerReferences\": [{\"uid\": \"x\"}]}}",
                        "{\"metadata\": {\"labels\": {\"portolan.dev/federation\": \"x\"}}}")) {
            assertThat(
                            ((ApiResponse.Buffered)
                                            view.call(ANN, "PATCH", PODS + "/web.alpha", refused))
                                    .code())
                    .as(refused)
                    .isIn(400, 403);
        }
        assertThat(members.writes).isEmpty();

        var _ =
                view.call(
                        ANN,
                        "PATCH",
                        PODS + "/web.alpha",
                        "{\"metadata\": {\"labels\": {\"a\": \"b\", \"portolan.dev/cluster\":"
                                + " null}}}");

        assertThat(members.writes)
                .singleElement()
                .satisfies(patch ->
                        assertThat(patch.at("metadata", "labels")).hasToString("{\"a\":\"b\"}"));
    }

    @Test
    void aReplacementThatIsRefusedForAnOutdatedCacheSucceedsOnItsRetry() {
        view.allowPlace("memberclusters", "alpha");
        String pod = PODS + "/web.alpha";
        var _ = view.call(ANN, "GET", pod, "");
        members.edit("alpha", "web", root -> root.withObject("/metadata/labels").put("a", "b"));

        for (int code : List.of(409, 200)) {
            var read = (ApiResponse.Buffered) view.call(ANN, "GET", pod, "");
            assertThat(
                            ((ApiResponse.Buffered)
                                            view.call(
                                                    ANN,
                                                    "PUT",
                                                    pod,
                                                    Document.parse(read.body()).toJson()))
                                    .code())
                    .isEqualTo(code);
        }
    }

    @Test
    void aPodUnderAQuotaKeepsItsControllerAndItsSize() {
        view.allowPlace("memberclusters", "alpha");
        members.edit(
                "alpha",
                "web",
                root ->
                        root.withArray("/metadata/ownerReferences")
                                .addObject()
                                .put("controller", true)
                                .put("kind", "ReplicaSet")
                                .put("name", "app-1"));
        String release = "{\"metadata\": {\"ownerReferences\": null}}";
        var _ = view.call(ANN, "PATCH", PODS + "/web.alpha", release);
        assertThat(members.writes.removeFirst().annotations())
                .containsKey("portolan.dev/released-from");

        view.create(
                "/apis/portolan.dev/v1alpha1/namespaces/default/placementquotas",
                "{\"metadata\": {\"name\": \"q\"}, \"spec\": {\"hard\": {\"pods\": \"1\"}}}");
        view.create(
                "/apis/rbac.authorization.k8s.io/v1/clusterroles",
                "{\"metadata\": {\"name\": \"resize\"}, \"rules\": [{\"apiGroups\": [\"\"],"
                        + " \"resources\": [\"pods/resize\"], \"verbs\": [\"patch\"]}]}");
        view.bind("resize");

        for (String subresource : List.of("", "/resize")) {
            assertThat(
                            ((ApiResponse.Buffered)
                                            view.call(
                                                    ANN,
                                                    "PATCH",
                                                    PODS + "/web.alpha" + subresource,
                                                    release))
                                    .body())
                    .asString()
                    .contains("PlacementQuota");
        }
        members.edit(
                "alpha",
                "web",
                root -> {
                    root.withObject("/metadata/labels").put("app", "a");
                    root.withObject("/metadata/ownerReferences/0").put("kind", "CloneSet");
                });
        assertThat(
                        ((ApiResponse.Buffered)
                                        view.call(
                                                ANN,
                                                "PATCH",
                                                PODS + "/web.alpha",
                                                "{\"metadata\": {\"labels\": {\"app\": null}}}"))
                                .code())
                .isEqualTo(403);
        assertThat(members.writes).isEmpty();
    }

    @Test
    void aReleasedPodIsVisibleOnlyInTheNamespaceThatReleasedIt() {
        String uid = view.get(ADMIN, "/api/v1/namespaces/default").uid();
        Map.of("alpha", uid, "beta", "earlier")
                .forEach((member, namespace) ->
                        members.edit(
                                member,
                                "own",
                                root ->
                                        root.withObject("/metadata/annotations")
                                                .put(
                                                        ReleasedPods.ANNOTATION,
                                                        namespace + " apps/v1 Deployment app")));

        assertThat(view.names(ANN, PODS)).containsExactly("own.alpha", "web.alpha", "web.beta");
    }

    @Test
    void aProxyPathCannotLeaveThePod() {
        for (String path :
                List.of(
                        "/web.alpha/proxy/../exec",
                        "/web.alpha/proxy/a/%2e%2e/%2E%2E/log",
                        "/web.alpha:80%3Fa/proxy/")) {
            assertThat(status(ADMIN, "GET", PODS + path)).as(path).isEqualTo(400);
        }
    }

    @Test
    void aProxyCallPassesAdmissionAndIsAudited() {
        view.allowPlace("memberclusters", "alpha");
        view.create(
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies",
                """
                {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": "paths"},
                 "spec": {"validations": [{"expression": "object.path == '/open'"}], "matchConstraints": {"resourceRules": [
                   {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CONNECT"], "resources": ["pods/proxy"]}]}}}
                """);
        view.create(
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
                """
                {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "paths"},
                 "spec": {"policyName": "paths", "validationActions": ["Deny"]}}
                """);

        assertThat(view.call(ANN, "GET", PODS + "/web.alpha/proxy/open", ""))
                .isInstanceOf(ApiResponse.Proxied.class);
        assertThat(view.openAsAnn(PODS + "/web.alpha/proxy/closed").statusCode()).isEqualTo(422);
        await().untilAsserted(() ->
                assertThat(view.auditLines)
                        .anyMatch(line ->
                                line.contains("web.alpha/proxy/closed")
                                        && line.contains("\"ann\"")));
    }

    @Test
    void everyPathNeedsRbac() {
        var stranger = new UserIdentity("stranger", List.of());
        for (String path :
                List.of(
                        PODS,
                        PODS + "?watch=true",
                        PODS + "/web.alpha",
                        PODS + "/web.alpha/log",
                        PODS + "/web.alpha/exec",
                        PODS + "/web.alpha/proxy/",
                        "/api/v1/namespaces/default/services/web/proxy/",
                        "/api/v1/nodes",
                        "/apis/metrics.k8s.io/v1beta1/pods",
                        "/api/v1/namespaces/default/events?fieldSelector=involvedObject.name=app")) {
            assertThat(status(stranger, "GET", path)).as(path).isEqualTo(403);
        }
        assertThat(status(stranger, "DELETE", PODS + "/web.alpha")).isEqualTo(403);
        assertThat(members.lists).hasValue(0);
    }

    @Test
    void theLogOfADuplicatedPodComesFromAFailedCopy() {
        view.create(
                PODS,
                """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "test"},
                 "spec": {"containers": [{"name": "main", "image": "x"}]}}
                """);
        members.putPod("alpha", "default", "test", "Pod", "test");
        members.putPod("beta", "default", "test", "Pod", "test");
        members.setPhase("beta", "test", "Failed");

        HttpClientResponse response = view.openAsAnn(PODS + "/test/log?follow=true");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.getHeader("Warning")).contains("log of test.beta", "test.alpha");
        assertThat(members.streamRequests.getFirst().member().value()).isEqualTo("beta");
        for (String path : List.of("/test/exec", "/web/log")) {
            assertThat(view.get(ADMIN, PODS + path).text("message")).contains("several members");
        }
    }

    @Test
    void aStreamChecksTheLivePodAndNotTheCachedOne() {
        assertThat(view.names(ANN, PODS)).contains("web.alpha");
        var _ = members.replacePodUnnoticed("alpha", "default", "web", "", "");

        assertThat(status(ANN, "GET", PODS + "/web.alpha/log")).isEqualTo(404);
    }

    @Test
    void aClientThatDoesNotReadStallsTheMemberAndItsEndClosesTheStream()
            throws InterruptedException {
        HttpClientResponse response =
                view.openAsAnn(
                        PODS + "/web.alpha/log?tailLines=5&insecureSkipTLSVerifyBackend=true");
        FakeMembers.EndlessStream stream = members.streams.getFirst();
        var previous = new AtomicLong(-1);
        await().until(() -> previous.getAndSet(stream.bytesRead.get()) == stream.bytesRead.get());
        assertThat(stream.bytesRead.get()).isLessThan(64 << 20);
        assertThat(members.streamRequests.getFirst().query()).containsOnlyKeys("tailLines");

        response.request().reset();

        stream.closed.await();
        await().untilAsserted(() ->
                assertThat(view.auditLines)
                        .filteredOn(line -> line.contains("web.alpha/log"))
                        .anyMatch(line ->
                                line.contains("ResponseStarted") && line.contains("\"ann\""))
                        .anyMatch(line -> line.contains("ResponseComplete")));
    }

    @Test
    void aUserHasALimitedNumberOfStreamsAndALostMemberEndsThem() throws InterruptedException {
        for (int i = 0; i < 64; i++) {
            assertThat(view.openAsAnn(PODS + "/web.alpha/log?follow=true").statusCode())
                    .isEqualTo(200);
        }
        assertThat(view.openAsAnn(PODS + "/web.beta/log?follow=true").statusCode()).isEqualTo(429);

        view.setMember("alpha", false);

        for (FakeMembers.EndlessStream stream : members.streams) {
            stream.closed.await();
        }
        await().until(() -> view.openAsAnn(PODS + "/web.beta/log?follow=true").statusCode() == 200);
        assertThat(status(ANN, "GET", PODS + "/web.alpha/log")).isEqualTo(503);
    }

    @Test
    void aQuietStreamEndsWhenPlaceIsRevoked() {
        view.allowPlace("memberclusters/system", "alpha");
        assertThat(view.openAsAnn(PODS + "/own.alpha/log?follow=true").statusCode()).isEqualTo(200);

        String roles = "/apis/rbac.authorization.k8s.io/v1/clusterroles/";
        assertThat(status(ADMIN, "DELETE", roles + "memberclusters-system-alpha")).isEqualTo(200);

        await().atMost(Duration.ofSeconds(30))
                .until(() -> members.streams.getFirst().closed.getCount() == 0);
    }

    @Test
    void execWithoutAnUpgradeNeverReachesTheMember() {
        view.allowPlace("memberclusters", "alpha");
        assertThat(view.openAsAnn(PODS + "/web.alpha/exec?command=id").statusCode()).isEqualTo(400);
        assertThat(members.streamRequests).isEmpty();
    }

    @Test
    void anEvictionNeedsPlaceAndKeepsTheGracePeriodAndTheMembersRefusal() {
        view.allowPlace("memberclusters", "alpha");
        assertThat(evict("own.alpha")).isEqualTo(404);
        assertThat(evict("web.beta")).isEqualTo(403);
        assertThat(members.writes).isEmpty();

        members.refusals.add(429);
        assertThat(evict("web.alpha")).isEqualTo(429);
        assertThat(evict("web.alpha")).isEqualTo(201);
        assertThat(members.writes.getLast().name()).isEqualTo("web");
        assertThat(members.writes.getLast().at("deleteOptions").fieldNames())
                .toIterable()
                .containsExactly("preconditions");
        assertThat(view.get(ANN, "/api/v1").toJson()).contains("pods/eviction");
    }

    @Test
    void aWriteWhoseAnswerIsLostMayHaveTakenEffect() {
        view.allowPlace("memberclusters", "alpha");
        members.losesAnswers = true;

        assertThat(evict("web.alpha", DRY_RUN)).isEqualTo(503);
        assertThat(evict("web.alpha")).isEqualTo(504);
        assertThat(status(ANN, "DELETE", PODS + "/web.alpha")).isEqualTo(504);
    }

    @Test
    void anEphemeralContainerNeedsItsOwnPermissionAndPassesAdmission() {
        view.allowPlace("memberclusters", "alpha");
        assertThat(debug("web.alpha", "good")).isEqualTo(403);
        view.create(
                "/apis/rbac.authorization.k8s.io/v1/clusterroles",
                """
                {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "debug"},
                 "rules": [{"apiGroups": [""], "resources": ["pods/ephemeralcontainers"], "verbs": ["patch"]}]}
                """);
        view.bind("debug");
        view.create(
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies",
                """
                {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": "images"},
                 "spec": {"validations": [{"expression": "object.spec.ephemeralContainers.all(c, c.image == 'good')"}],
                          "matchConstraints": {"resourceRules": [
                            {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["pods/ephemeralcontainers"]}]}}}
                """);
        view.create(
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
                """
                {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "images"},
                 "spec": {"policyName": "images", "validationActions": ["Deny"]}}
                """);
        assertThat(debug("own.alpha", "good")).isEqualTo(404);
        assertThat(debug("web.beta", "good")).isEqualTo(403);
        assertThat(debug("web.alpha", "bad")).isEqualTo(422);
        assertThat(members.writes).isEmpty();

        members.refusals.add(409);
        assertThat(debug("web.alpha", "good")).isEqualTo(200);
        assertThat(members.writes.getLast().at("spec").fieldNames())
                .toIterable()
                .containsExactly("ephemeralContainers");
    }

    @Test
    void onlyARealEvictionAsksForADisruption() {
        view.allowPlace("memberclusters", "alpha");
        Document budget =
                Document.parse(
                        """
                        {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"namespace": "default", "name": "web"},
                         "spec": {"selector": {}, "maxUnavailable": 1}, "status": {"disruptionsAllowed": 1}}
                        """);
        var key = new ResourceKey(ResourceType.DISRUPTION_BUDGETS, budget.namespace(), "web");
        view.store.write(Write.create(key, budget));
        members.putCopy("alpha", key, budget);

        members.refusals.add(429);
        assertThat(evict("web.alpha", DRY_RUN)).isEqualTo(429);
        assertThat(members.writes).extracting(Document::kind).containsExactly("Eviction");

        members.refusals.add(429);
        assertThat(evict("web.alpha")).isEqualTo(201);
        assertThat(members.writes).anyMatch(write -> write.has("metadata", "annotations"));
    }

    @Test
    void admissionSeesTheDryRunInAnEvictionsBody() {
        view.allowPlace("memberclusters", "alpha");
        view.create(
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies",
                """
                {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": "dry"},
                 "spec": {"validations": [{"expression": "request.dryRun"}],
                          "matchConstraints": {"resourceRules": [
                            {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods/eviction"]}]}}}
                """);
        view.create(
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
                """
                {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "dry"},
                 "spec": {"policyName": "dry", "validationActions": ["Deny"]}}
                """);

        assertThat(evict("web.alpha")).isEqualTo(422);
        assertThat(evict("web.alpha", DRY_RUN)).isEqualTo(201);
    }

    private int evict(String pod) {
        return evict(pod, "{\"gracePeriodSeconds\": 0}");
    }

    private int evict(String pod, String options) {
        String body =
                """
                {"metadata": {"name": "%s"}, "deleteOptions": %s}
                """
                        .formatted(pod, options);
        return ((ApiResponse.Buffered) view.call(ANN, "POST", PODS + "/" + pod + "/eviction", body))
                .code();
    }

    private int debug(String pod, String image) {
        String body =
                """
                {"spec": {"hostPID": true, "ephemeralContainers": [{"name": "shell", "image": "%s"}]}}
                """
                        .formatted(image);
        return ((ApiResponse.Buffered)
                        view.call(ANN, "PATCH", PODS + "/" + pod + "/ephemeralcontainers", body))
                .code();
    }

    private int status(UserIdentity caller, String method, String url) {
        return ((ApiResponse.Buffered)
                        view.call(caller, method, url, method.equals("PATCH") ? "{}" : ""))
                .code();
    }
}
