package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests garbage collection, default ServiceAccounts and role aggregation through the API. */
class ApiControllersIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";
    private static final String HELD = "\"finalizers\": [\"example.com/hold\"]";

    private final InProcessApiClient api = new InProcessApiClient(true).withDefaultRoles();
    private final Queue<String> events = new ConcurrentLinkedQueue<>();
    @AutoClose private final LeadershipNotifier leadership = new LeadershipNotifier();
    private ControllerRuntime controllers;

    @BeforeEach
    void start() {
        leadership.set(Optional.of(new Term(1)));
        controllers =
                api.startControllers(
                        leadership,
                        (object, _, reason, _) -> events.add(object.key().name() + " " + reason));
    }

    @AfterEach
    void stop() {
        controllers.close();
        api.store().close();
    }

    @Test
    void deletesDependentsWhenTheirLastOwnerIsGone() {
        String first = create("first", "");
        String second = create("second", "");
        create("grandchild", owners(create("child", owners(first))));
        create("shared", owners(first, second));

        delete("first", "Background");

        awaitNames("second", "shared");
        until(() -> assertThat(read("shared").items("metadata", "ownerReferences")).hasSize(1));
    }

    @Test
    void aJobOrphansItsDependentsByDefaultButNotWhenItIsCollected() {
        String jobs = "/apis/batch/v1/namespaces/default/jobs";

        String parent = owners(create("parent", ""));
        for (String name : List.of("deleted", "collected")) {
            String job =
                    "{'metadata':{'name':'%s',%s},'spec':{'template':{'spec':{'restartPolicy':'Never','containers':[{'name':'c','image':'i'}]}}}}"
                            .formatted(name, parent);
            String uid = api.expect(201, "root", "POST", jobs, job).json().uid();
            create(
                    "of-" + name,
                    owners(
                            "{\"apiVersion\": \"batch/v1\", \"kind\": \"Job\", \"name\": \"%s\", \"uid\": \"%s\"}"
                                    .formatted(name, uid)));
        }

        api.delete(jobs + "/deleted", "");
        until(() -> assertThat(api.get(jobs + "/deleted").code()).isEqualTo(404));
        delete("parent", "Background");

        awaitNames("of-deleted");
    }

    @Test
    void aNamespaceGoesOnceAControllerHasRemovedItsLastFinalizer() {
        String shop = createShop();
        api.expect(
                201,
                "root",
                "POST",
                shop + "/configmaps",
                "{'metadata': {'name': 'held', " + HELD + "}}");
        assertThat(api.delete(shop, "").text("status", "phase")).isEqualTo("Terminating");

        var key = new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "held");
        StoredObject held = api.store().get(key, ReadConsistency.LOCAL).orElseThrow();
        api.store()
                .write(
                        new Write.Update(
                                key,
                                held.content()
                                        .edit(root ->
                                                root.withObject("/metadata").remove("finalizers")),
                                Optional.empty()));

        until(() -> assertThat(api.get(shop).code()).isEqualTo(404));
    }

    @Test
    void refusesAMistypedFinalizerThatWouldHoldANamespaceForever() {
        String spec = "'spec': {'finalizers': ['kubernets']}";
        api.expect(
                422,
                "root",
                "POST",
                "/api/v1/namespaces",
                "{'metadata': {'name': 'a'}, " + spec + "}");
        api.expect(422, "root", "PUT", createShop() + "/finalize", "{" + spec + "}");
    }

    @Test
    void aTerminatingNamespaceDeletesItsPodsFirstAndSaysWhatHoldsIt() {
        String shop = createShop();
        api.expect(
                200,
                "root",
                "PUT",
                shop + "/finalize",
                "{'spec': {'finalizers': ['kubernetes', 'example.com/hold']}}");
        api.expect(200, "root", "PUT", shop, "{'spec': {'finalizers': []}}");
        api.expect(201, "root", "POST", shop + "/configmaps", "{'metadata': {'name': 'a'}}");
        createHeldPod(shop);

        assertThat(api.delete(shop, "").json().at("status", "conditions").toString())
                .contains("SomeFinalizersRemain", "example.com/hold in 1 resource");
        assertThat(api.get(shop + "/configmaps/a").code()).isEqualTo(200);
        assertThat(
                        api.expect(
                                        403,
                                        "root",
                                        "POST",
                                        shop + "/configmaps",
                                        "{'metadata': {'name': 'b'}}")
                                .json()
                                .items("details", "causes")
                                .getFirst()
                                .path("reason")
                                .asText())
                .isEqualTo("NamespaceTerminating");

        api.mergePatch(shop + "/pods/a", "{\"metadata\": {\"finalizers\": null}}");
        until(() -> assertThat(api.get(shop).json().toJson()).contains("ContentRemoved"));
        api.expect(200, "root", "PUT", shop + "/finalize", "{'spec': {'finalizers': []}}");
        until(() -> assertThat(api.get(shop).code()).isEqualTo(404));
    }

    @Test
    void anOverridePolicyOutlastsThePodsOfATerminatingNamespace() {
        String shop = createShop();
        String policies = "/apis/portolan.dev/v1alpha1/namespaces/shop/overridepolicies";
        api.expect(
                201,
                "root",
                "POST",
                policies,
                """
                {'metadata': {'name': 'a'},
                 'spec': {'resourceSelectors': [{'apiVersion': 'v1', 'kind': 'ConfigMap'}],
                          'overrides': [{'name': 'a', 'jsonPatch': [{'op': 'add', 'path': '/data', 'value': {'a': 'b'}}]}]}}
                """);
        createHeldPod(shop);

        api.delete(shop, "");

        assertThat(api.get(policies + "/a").code()).isEqualTo(200);
        api.mergePatch(shop + "/pods/a", "{\"metadata\": {\"finalizers\": null}}");
        until(() -> assertThat(api.get(policies + "/a").code()).isEqualTo(404));
    }

    @Test
    void aPatchOfTheStatusAlsoWritesAnnotations() {
        String path = "/api/v1/namespaces/default";
        api.mergePatch(
                path + "/status",
                "{\"metadata\": {\"annotations\": {\"a\": \"b\"}, \"finalizers\":"
                        + " [\"example.com/hold\"]}}");

        assertThat(api.get(path).json().annotations()).containsEntry("a", "b");
        assertThat(api.get(path).json().has("metadata", "finalizers")).isFalse();
    }

    @Test
    void aForegroundDeletionWaitsForBlockingDependentsOnly() {
        String owner = create("owner", "");
        create("grandchild", owners(create("child", owners(owner))) + "," + HELD);
        create("bystander", owners(owner.replace("true", "false")) + "," + HELD);

        delete("owner", "Foreground");

        until(() -> assertThat(read("grandchild").has("metadata", "deletionTimestamp")).isTrue());
        assertThat(names()).contains("owner", "child");
        api.mergePatch(CONFIG_MAPS + "/grandchild", "{\"metadata\": {\"finalizers\": null}}");
        awaitNames("bystander");
    }

    @Test
    void aForegroundDeletionEndsDespiteACycle() {
        String last = create("c", owners(create("b", owners(create("a", "")))));
        api.mergePatch(CONFIG_MAPS + "/a", "{\"metadata\": {" + owners(last) + "}}");

        delete("a", "Foreground");

        awaitNames();
    }

    @Test
    void anOrphanDeletionKeepsTheDependents() {
        create("child", owners(create("owner", "")));

        delete("owner", "Orphan");

        awaitNames("child");
        assertThat(read("child").has("metadata", "ownerReferences")).isFalse();
    }

    @Test
    void aNewLeaderCollectsWhatTheOldOneLeft() {
        leadership.set(Optional.empty());
        create("child", owners(create("owner", "")));
        delete("owner", "Foreground");
        assertThat(names()).containsExactly("child", "owner");

        leadership.set(Optional.of(new Term(2)));

        awaitNames();
    }

    @Test
    void explainsStaleAndUnresolvableOwners() {
        String owner = create("owner", "");
        create("exported", owners(owner.replace(read("owner").uid(), "from-another-cluster")));
        create("unknown", owners(owner.replace("ConfigMap", "Widget")));
        api.post(
                RBAC + "/clusterroles",
                "{\"metadata\": {\"name\": \"global\", " + owners(owner) + "}}");

        until(() ->
                assertThat(events)
                        .contains(
                                "exported OwnerNotFound",
                                "unknown OwnerNotResolved",
                                "global OwnerNotResolved"));
        assertThat(names()).containsExactly("owner", "unknown");
        delete("owner", "Background");
        awaitNames();
        assertThat(api.get(RBAC + "/clusterroles/global").code()).isEqualTo(200);
    }

    @Test
    void customObjectsOwnAndAreOwned() {
        String definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        String widgets = "/apis/example.com/v1/namespaces/default/widgets";
        api.post(
                definitions,
                """
                {"metadata": {"name": "widgets.example.com"},
                 "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
                          "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
                """);
        assertThat(
                        api.post(
                                        widgets,
                                        "{\"apiVersion\": \"example.com/v1\", \"kind\": \"Widget\","
                                                + " \"metadata\": {\"name\": \"owned\", "
                                                + owners(create("owner", ""))
                                                + "}}")
                                .code())
                .isEqualTo(201);
        String uid =
                api.post(
                                widgets,
                                "{\"apiVersion\": \"example.com/v1\", \"kind\": \"Widget\","
                                        + " \"metadata\": {\"name\": \"w\"}}")
                        .json()
                        .uid();
        create(
                "child",
                owners(
                        "{\"apiVersion\": \"example.com/v1\", \"kind\": \"Widget\", \"name\":"
                                + " \"w\", \"uid\": \""
                                + uid
                                + "\"}"));

        delete("owner", "Foreground");
        awaitNames("child");
        assertThat(api.get(widgets + "/owned").code()).isEqualTo(404);

        api.delete(definitions + "/widgets.example.com", "");
        awaitNames();
    }

    @Test
    void keepsDependentsWhileTheAbsenceOfTheOwnerCannotBeConfirmed() throws InterruptedException {
        controllers.close();
        create("child", owners(create("owner", "")));
        delete("owner", "Background");
        var failedReads = new AtomicInteger();
        api.store().failLinearizableReads(failedReads::incrementAndGet);
        start();

        until(() -> assertThat(failedReads).hasPositiveValue());
        assertThat(
                        api.store()
                                .list(
                                        ResourceType.CONFIG_MAPS,
                                        Namespace.NONE,
                                        ReadConsistency.LOCAL)
                                .items())
                .hasSize(1);
        api.store().recover();
        awaitNames();
    }

    @Test
    void anotherNamespaceCannotBlockADeletion() {
        String owner = create("owner", "");
        api.post("/api/v1/namespaces", "{\"metadata\": {\"name\": \"other\"}}");
        api.post(
                "/api/v1/namespaces/other/configmaps",
                "{\"metadata\": {\"name\": \"intruder\", " + owners(owner) + "," + HELD + "}}");

        delete("owner", "Foreground");

        awaitNames();
    }

    @Test
    void changingOwnersRequiresTheRightToDelete() {
        String owner = create("owner", "");
        create("victim", "");
        grant("mallory", "patcher");
        api.post(RBAC + "/clusterroles", role("patcher", "{}", "patch"));

        assertThat(
                        api.callAs(
                                        "mallory",
                                        "PATCH",
                                        CONFIG_MAPS + "/victim",
                                        "{\"data\": {\"a\": \"b\"}}")
                                .code())
                .isEqualTo(200);
        assertThat(
                        api.callAs(
                                        "mallory",
                                        "PATCH",
                                        CONFIG_MAPS + "/victim",
                                        "{\"metadata\": {" + owners(owner) + "}}")
                                .text("message"))
                .contains("can get the object deleted");
        String mark =
                "{\"metadata\": {\"annotations\": {\"portolan.dev/translated-from\":"
                        + " \"FederatedConfigMap t/a\"}}}";
        assertThat(api.callAs("mallory", "PATCH", CONFIG_MAPS + "/victim", mark).text("message"))
                .contains("can get the object deleted");
    }

    @Test
    void releasingAPolicyKeepsItsAuthor() {
        String policies = "/apis/portolan.dev/v1alpha1/namespaces/default/placementpolicies";
        grant("alice", "edit");
        String owner = create("owner", "");
        assertThat(
                        api.callAs(
                                        "alice",
                                        "POST",
                                        policies,
                                        """
                                        {"metadata": {"name": "web", %s},
                                         "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}]}}
                                        """
                                                .formatted(owners(owner)))
                                .code())
                .isEqualTo(201);

        delete("owner", "Orphan");

        awaitNames();
        assertThat(api.get(policies + "/web").json().at("status").toString())
                .contains("alice")
                .doesNotContain("system:masters");
    }

    @Test
    void everyNamespaceHasADefaultServiceAccountUntilItIsDeleted() {
        String account = "/api/v1/namespaces/shop/serviceaccounts/default";
        api.post("/api/v1/namespaces", "{\"metadata\": {\"name\": \"shop\"}}");
        until(() -> assertThat(api.get(account).code()).isEqualTo(200));
        assertThat(api.delete(account, "").code()).isEqualTo(200);
        until(() -> assertThat(api.get(account).code()).isEqualTo(200));

        api.delete("/api/v1/namespaces/shop", "");

        assertThat(api.get("/api/v1/namespaces/shop").code()).isEqualTo(404);
        assertThat(api.get(account).code()).isEqualTo(404);
    }

    @Test
    void anAggregatedRoleShowsItsRulesButGrantsOnlyTheCurrentOnes() throws InterruptedException {
        grant("alice", "view");
        create("doomed", "");
        api.post(
                RBAC + "/clusterroles",
                role(
                        "deleter",
                        "{\"rbac.authorization.k8s.io/aggregate-to-view\": \"true\"}",
                        "delete"));
        until(() ->
                assertThat(api.get(RBAC + "/clusterroles/view").json().at("rules").toString())
                        .contains("\"delete\"", "\"watch\""));
        assertThat(api.callAs("alice", "DELETE", CONFIG_MAPS + "/doomed?dryRun=All", "").code())
                .isEqualTo(200);

        controllers.close();
        api.delete(RBAC + "/clusterroles/deleter", "");
        assertThat(api.callAs("alice", "DELETE", CONFIG_MAPS + "/doomed", "").code())
                .isEqualTo(403);

        start();
        until(() ->
                assertThat(api.get(RBAC + "/clusterroles/view").json().at("rules").toString())
                        .doesNotContain("\"delete\""));
    }

    /** Creates the namespace shop, and returns its path. */
    private String createShop() {
        api.expect(201, "root", "POST", "/api/v1/namespaces", "{'metadata': {'name': 'shop'}}");
        return "/api/v1/namespaces/shop";
    }

    private void createHeldPod(String namespace) {
        api.expect(
                201,
                "root",
                "POST",
                namespace + "/pods",
                "{'metadata': {'name': 'a', "
                        + HELD
                        + "}, 'spec': {'containers': [{'name': 'a', 'image': 'a'}]}}");
    }

    /** Creates a ConfigMap, and returns a blocking owner reference to it. */
    private String create(String name, String metadata) {
        InProcessApiClient.Response created =
                api.post(
                        CONFIG_MAPS,
                        "{\"metadata\": {\"name\": \""
                                + name
                                + "\""
                                + (metadata.isEmpty() ? "" : "," + metadata)
                                + "}}");
        assertThat(created.code()).isEqualTo(201);
        return """
        {"apiVersion": "v1", "kind": "ConfigMap", "name": "%s", "uid": "%s", "blockOwnerDeletion": true}
        """
                .formatted(name, created.json().uid());
    }

    private static String owners(String... references) {
        return "\"ownerReferences\": [" + String.join(",", references) + "]";
    }

    private static String role(String name, String labels, String verb) {
        return """
        {"metadata": {"name": "%s", "labels": %s},
         "rules": [{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["%s"]}]}
        """
                .formatted(name, labels, verb);
    }

    private void grant(String user, String role) {
        assertThat(
                        api.post(
                                        RBAC + "/namespaces/default/rolebindings",
                                        """
                                        {"metadata": {"name": "%s"}, "subjects": [{"kind": "User", "name": "%1$s"}],
                                         "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "%s"}}
                                        """
                                                .formatted(user, role))
                                .code())
                .isEqualTo(201);
    }

    private void delete(String name, String policy) {
        assertThat(api.delete(CONFIG_MAPS + "/" + name + "?propagationPolicy=" + policy, "").code())
                .isEqualTo(200);
    }

    private Document read(String name) {
        return api.get(CONFIG_MAPS + "/" + name).json();
    }

    private List<String> names() {
        return api.get(CONFIG_MAPS).json().items("items").stream()
                .map(item -> item.at("/metadata/name").asText())
                .toList();
    }

    private void awaitNames(String... expected) {
        until(() -> assertThat(names()).containsExactly(expected));
    }

    private static void until(Runnable assertion) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(assertion::run);
    }
}
