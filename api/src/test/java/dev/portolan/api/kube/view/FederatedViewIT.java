package dev.portolan.api.kube.view;

import static dev.portolan.api.kube.view.ViewFixture.ADMIN;
import static dev.portolan.api.kube.view.ViewFixture.ANN;
import static dev.portolan.api.kube.view.ViewFixture.PODS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.query.ContinueToken;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** Tests names, paging, watches and the merge with templates. */
@Timeout(60)
@Tag("slow")
class FederatedViewIT {
    private static final String PROBE =
            """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe"}, "spec": {"containers": [{"name": "a", "image": "x"}]}}
            """;

    private final ViewFixture view = new ViewFixture();
    private final FakeMembers members = view.members;

    @AfterEach
    void stop() {
        view.close();
    }

    @Test
    void aShortNameWorksUntilItIsAmbiguous() {
        members.putPod("alpha", "default", "db-0", "StatefulSet", "db");
        Document pod = view.get(ANN, PODS + "/db-0");
        assertThat(pod.name()).isEqualTo("db-0");
        assertThat(pod.labels()).containsEntry("portolan.dev/cluster", "alpha");
        assertThat(pod.text("spec", "nodeName")).isEqualTo("node.alpha");
        assertThat(view.names(ANN, PODS + "?fieldSelector=metadata.name=db-0"))
                .containsExactly("db-0");

        members.putPod("beta", "default", "db-0", "StatefulSet", "db");

        assertThat(view.names(ANN, PODS)).containsExactly("db-0.alpha", "db-0.beta");
        assertThat(view.get(ANN, PODS + "/db-0").text("message"))
                .endsWith("use one of these names: db-0.alpha, db-0.beta");
        assertThat(view.get(ANN, PODS + "/db-0.beta").labels())
                .containsEntry("portolan.dev/cluster", "beta");
    }

    @Test
    void aPodsMetricsHaveTheWindowOfItsSample() {
        members.putPod("alpha", "default", "db-0", "StatefulSet", "db");
        members.podUsage.add(
                new PodUsage(
                        Namespace.of("default"),
                        "db-0",
                        Instant.EPOCH,
                        Duration.ofMillis(60_081),
                        Map.of()));

        assertThat(
                        view.get(ANN, "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/db-0")
                                .text("window"))
                .isEqualTo("60.081s");
    }

    @Test
    void pagesComeFromOneVersionAndTheWatchContinuesFromIt() {
        List.of("a", "c")
                .forEach(name -> members.putPod("alpha", "default", name, "Deployment", "web"));
        Document first = view.get(ANN, PODS + "?limit=1");
        members.putPod("alpha", "default", "b", "Deployment", "web");
        members.putPod("alpha", "default", "own", "", "");
        members.putPod("alpha", "default", "a", "Deployment", "web");

        assertThat(view.names(ANN, PODS + "?continue=" + first.text("metadata", "continue")))
                .containsExactly("c.alpha");
        List<String> events =
                view.watch(
                        ANN,
                        PODS + "?resourceVersion=" + first.text("metadata", "resourceVersion"));
        await().untilAsserted(() ->
                assertThat(events).containsExactly("ADDED b.alpha", "MODIFIED a.alpha"));
    }

    @Test
    void aWatchOfOneNamespaceContinuesFromAListOfAll() {
        String version = view.get(ADMIN, "/api/v1/pods").text("metadata", "resourceVersion");
        members.putPod("alpha", "other", "a", "Deployment", "web");
        members.putPod("alpha", "default", "b", "Deployment", "web");

        List<String> events = view.watch(ANN, PODS + "?resourceVersion=" + version);

        await().untilAsserted(() -> assertThat(events).containsExactly("ADDED b.alpha"));
    }

    @Test
    void aWatchContinuesFromTheVersionOfATemplate() {
        String pod =
                "{\"metadata\": {\"name\": \"%s\"}, \"spec\": {\"containers\": [{\"name\": \"a\","
                        + " \"image\": \"a\"}]}}";
        view.create(PODS, pod.formatted("gone"));
        String version =
                view.create(PODS, pod.formatted("seen")).text("metadata", "resourceVersion");
        view.create(PODS, pod.formatted("new"));
        var _ = view.call(ADMIN, "DELETE", PODS + "/gone", "");
        members.putPod("alpha", "default", "a", "Deployment", "web");

        List<String> events =
                view.watch(ANN, PODS + "?allowWatchBookmarks=true&resourceVersion=" + version);

        await().untilAsserted(() ->
                assertThat(events).containsExactly("DELETED gone", "ADDED new", "ADDED a.alpha"));
        view.create(PODS, pod.formatted("later"));
        await().untilAsserted(() -> assertThat(events).endsWith("ADDED later", "BOOKMARK "));
    }

    @Test
    void aPageOfALostVersionHasASuccessor() {
        List.of("a", "b")
                .forEach(name -> members.putPod("alpha", "default", name, "Deployment", "web"));
        var lost =
                new ContinueToken(
                        ViewCache.FIRST_REVISION.next().next(),
                        Instant.parse("2100-01-01T00:00:00Z"),
                        Namespace.of("default"),
                        "a.alpha");

        String successor = view.get(ANN, PODS + "?continue=" + lost).text("metadata", "continue");

        assertThat(view.names(ANN, PODS + "?continue=" + successor)).containsExactly("b.alpha");
    }

    @Test
    void laterPagesOmitARevokedMember() {
        view.allowPlace("memberclusters/system", "alpha");
        List.of("a", "b", "c").forEach(name -> members.putPod("alpha", "default", name, "", ""));
        members.putPod("alpha", "default", "d", "Deployment", "web");
        String page = PODS + "?limit=1&continue=";
        String second = view.get(ANN, page).text("metadata", "continue");
        String third = view.get(ANN, page + second).text("metadata", "continue");
        assertThat(view.names(ANN, page + third)).containsExactly("c.alpha");

        view.store.write(
                new Write.Delete(
                        ResourceKey.of(ResourceType.CLUSTER_ROLES, "memberclusters-system-alpha"),
                        Optional.empty()));

        await().untilAsserted(
                        () -> assertThat(view.names(ANN, page + third)).containsExactly("d.alpha"));
    }

    @Test
    void aVersionOfAnotherNodeOrBeyondTheHistoryHasExpired() {
        String old = view.get(ANN, PODS).text("metadata", "resourceVersion");
        for (int i = 0; i < 1000; i++) {
            members.putPod("alpha", "default", "a", "Deployment", "web");
        }
        for (String version : List.of(old, "3", Long.toString(Long.MAX_VALUE))) {
            List<String> events = view.watch(ANN, PODS + "?resourceVersion=" + version);
            await().untilAsserted(() -> assertThat(events).containsExactly("ERROR 410"));
        }
    }

    @Test
    void aWatchFollowsMembersThatJoinAndLeaveAndKeepsThePodsOfALostOne() {
        members.putPod("alpha", "default", "a", "Deployment", "web");
        members.putPod("beta", "default", "b", "Deployment", "web");
        members.putPod("gamma", "default", "c", "Deployment", "web");
        List<String> events = view.watch(ANN, PODS + "?resourceVersion=0");
        await().until(() -> events.size() == 2);

        view.setMember("beta", false);
        view.setMember("gamma", true);
        await().until(() -> events.size() == 3);
        view.store.write(
                new Write.Delete(MemberCluster.key(new ClusterName("alpha")), Optional.empty()));

        await().untilAsserted(() ->
                assertThat(events)
                        .containsExactly(
                                "ADDED a.alpha",
                                "ADDED b.beta",
                                "ADDED c.gamma",
                                "DELETED a.alpha"));
        assertThat(view.names(ANN, PODS)).containsExactly("b.beta", "c.gamma");
    }

    @Test
    void theLargestCacheGivesWayToOneThatItHasStarved() throws InterruptedException {
        List<Namespace> namespaces =
                IntStream.range(0, 12).mapToObj(i -> Namespace.of("team-" + i)).toList();
        for (Namespace namespace : namespaces) {
            IntStream.range(0, 30)
                    .forEach(i -> members.putPod("alpha", namespace.name(), "web-" + i, "", ""));
        }
        members.putPod("alpha", "default", "the-only-pod", "", "");
        try (var caches =
                new ViewCaches(
                        view.store,
                        new MemberDirectory(view.store),
                        members,
                        new ViewPresenter(view.store, KindRegistry.federation()),
                        new ViewMemory(100_000),
                        InstantSource.system(),
                        new Random(1))) {
            for (Namespace namespace : namespaces) {
                assertThat(caches.open(ResourceType.PODS, namespace, ANN).incomplete())
                        .isNotEmpty();
            }

            await().until(() ->
                    caches.open(ResourceType.PODS, Namespace.of("default"), ANN)
                            .incomplete()
                            .isEmpty());
        }
    }

    @Test
    @Tag("slow")
    void aListThatTheCacheCannotServeIsWholeOrFails() {
        var beta = new ClusterName("beta");
        members.large.add(beta);
        var _ = view.create(PODS, PROBE);
        members.putPod("alpha", "default", "a", "Deployment", "web");
        members.putPod("beta", "default", "b", "Deployment", "web");
        members.putPod("beta", "default", "c-hidden", "", "");
        members.putPod("beta", "other", "d", "Deployment", "web");
        members.putPod("beta", "default", "e", "Deployment", "web");

        assertThat(view.get(ANN, PODS).text("message"))
                .contains("member beta is still being listed", "list in pages");
        assertThat(view.names(ANN, PODS + "?labelSelector=portolan.dev/cluster=alpha"))
                .containsExactly("a.alpha");

        List<String> names = new ArrayList<>();
        List<String> urls = new ArrayList<>(List.of(PODS + "?limit=1"));
        for (int page = 0; page < urls.size(); page++) {
            names.addAll(view.names(ANN, urls.get(page)));
            view.get(ANN, urls.get(page))
                    .optionalText("metadata", "continue")
                    .ifPresent(token -> urls.add(PODS + "?limit=1&continue=" + token));
        }
        assertThat(names).containsExactly("probe", "a.alpha", "b.beta", "e.beta");
        assertThat(
                        view.get(
                                        ANN,
                                        urls.getLast()
                                                .replace(
                                                        PODS,
                                                        "/apis/apps/v1/namespaces/default/replicasets"))
                                .text("code"))
                .as("a token of another list")
                .isEqualTo("410");

        var _ = view.get(ANN, urls.get(2) + "&labelSelector=secret=guess");
        assertThat(members.selectors).as("the selectors that meet hidden pods").containsExactly("");

        members.broken.add(beta);
        assertThat(view.warnings(urls.get(2)))
                .singleElement()
                .asString()
                .contains("beta", "may be missing");
        assertThat(view.get(ANN, urls.get(3)).text("code"))
                .as("a member that fails halfway")
                .isEqualTo("503");
    }

    @Test
    @Tag("slow")
    void theFirstListOfAMemberThatWasDownIsAwaitedToo() {
        var beta = new ClusterName("beta");
        members.broken.add(beta);
        members.large.add(beta);
        assertThat(view.warnings(PODS)).singleElement().asString().contains("beta");
        int lists = members.lists.get();
        await().atMost(Duration.ofSeconds(30)).until(() -> members.lists.get() >= lists + 2);

        members.broken.remove(beta);

        await().atMost(Duration.ofSeconds(30))
                .until(() -> view.get(ANN, PODS).text("code").equals("503"));
    }

    @Test
    void aSilentMemberGivesAWarning() {
        members.silent.add(new ClusterName("beta"));
        members.putPod("alpha", "default", "a", "Deployment", "web");

        assertThat(view.warnings(PODS))
                .singleElement()
                .asString()
                .contains("member beta has not answered");
        assertThat(view.names(ANN, PODS)).containsExactly("a.alpha");
        view.setMember("beta", false);
        assertThat(view.warnings("/api/v1/nodes"))
                .singleElement()
                .asString()
                .contains("member beta is not Ready");
    }

    @Test
    void aTemplateKeepsItsNameAndVersionAndItsLogIsThatOfItsCopy() {
        String byName = PODS + "?fieldSelector=metadata.name=probe";
        List<String> events = view.watch(ANN, byName);
        String version = view.create(PODS, PROBE).text("metadata", "resourceVersion");
        assertThat(view.get(ANN, PODS + "/probe/log").text("message"))
                .contains("does not run in any member");
        members.putPod("beta", "default", "probe", "Pod", "probe");

        assertThat(view.names(ANN, byName)).containsExactly("probe");
        assertThat(view.names(ANN, PODS)).containsExactly("probe");
        assertThat(view.get(ANN, PODS).at("items").at("/0/metadata/resourceVersion").asText())
                .isEqualTo(version);
        assertThat(view.openAsAnn(PODS + "/probe/log?follow=true").statusCode()).isEqualTo(200);
        assertThat(members.streamRequests.getFirst().member().value()).isEqualTo("beta");

        var _ = view.call(ANN, "DELETE", PODS + "/probe", "");
        assertThat(view.get(ANN, PODS + "/probe").text("reason")).isEqualTo("NotFound");
        assertThat(members.deleted).isEmpty();
        await().untilAsserted(
                        () -> assertThat(events).containsExactly("ADDED probe", "DELETED probe"));
    }

    @Test
    void clientsShareOneWatchOfEachMemberWhichEndsWhenIdle() {
        assertThat(members.lists).hasValue(0);
        for (int i = 0; i < 5; i++) {
            var _ = view.get(ANN, PODS);
        }
        assertThat(members.lists).hasValue(2);

        view.clockOffset = ViewCaches.IDLE_TIMEOUT.multipliedBy(2);

        await().until(() -> members.openWatches() == 0);
    }

    @Test
    void aFloodOfNamespacesEvictsIdleCaches() {
        for (int i = 0; i < ViewCaches.MAX_CACHES + 50; i++) {
            assertThat(view.get(ADMIN, "/api/v1/namespaces/n" + i + "/pods").kind())
                    .isEqualTo("PodList");
        }
        await().until(() -> members.openWatches() == 2 * ViewCaches.MAX_CACHES);
    }

    @Test
    void oneUsersWatchesCannotTakeAllCaches() {
        List<List<String>> watches = new ArrayList<>();
        for (int i = 0; i < ViewCaches.MAX_CACHES; i++) {
            watches.add(
                    view.watch(
                            ANN,
                            "/api/v1/namespaces/n"
                                    + i
                                    + "/pods?sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan"));
        }
        await().until(() -> watches.stream().noneMatch(List::isEmpty));

        assertThat(view.get(ANN, PODS).text("reason")).isEqualTo("TooManyRequests");
        assertThat(view.get(ADMIN, PODS).kind()).isEqualTo("PodList");
    }

    @Test
    void aWatchOfAShortNameStaysWithOnePod() {
        members.putPod("alpha", "default", "db-0", "StatefulSet", "db");
        List<String> events = view.watch(ANN, PODS + "?fieldSelector=metadata.name=db-0");
        await().until(() -> events.size() == 1);

        members.putPod("beta", "default", "db-0", "StatefulSet", "db");
        members.putPod("alpha", "default", "db-0", "StatefulSet", "db");

        await().until(() -> events.contains("MODIFIED db-0"));
        assertThat(events).containsExactly("ADDED db-0", "MODIFIED db-0");
    }
}
