package dev.portolan.control.placement;

import static dev.portolan.control.placement.Manifests.deployment;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests that one tenant's invalid, oversized or numerous objects cannot break or starve scheduling for others, even if they bypassed admission.
 */
final class TenantIsolationTest {
    private static final Document POLICY =
            aPolicy("all").selecting("apps/v1", "Deployment").document();
    private static final Document WEB = deployment("web", 3, "100m");

    private final Nearest decider = new Nearest();
    private final Story story =
            new Story(
                            (fleet, request, now) -> {
                                if (request.workload().ref().name().equals("poison")) {
                                    throw new IllegalStateException("a bug");
                                }
                                return decider.decide(fleet, request, now);
                            })
                    .with(aCluster("fra"), aCluster("lon"))
                    .apply(POLICY, WEB);

    @Test
    void aStoredCelBombKeepsItsWorkloadsInPlaceUntilItIsCorrected() {
        String bomb = "[0,1,2,3,4,5,6,7,8,9].all(a, ".repeat(9) + "true" + ")".repeat(9);
        story.apply(
                        POLICY.edit(root ->
                                root.withObject("/spec/clusterAffinity")
                                        .putArray("celExpressions")
                                        .add(bomb)))
                .pass(Duration.ofSeconds(5));

        assertSetAside("estimated cost");
        assertThat(
                        story.stored("PlacementPolicy", "all")
                                .orElseThrow()
                                .content()
                                .at("status")
                                .toString())
                .contains("Invalid", "estimated cost");

        story.apply(POLICY);
        assertThat(story.find("web-deployment").orElseThrow().status().conditions())
                .extracting(Condition::reason)
                .containsExactly("Placed");
    }

    static List<Arguments> oversizedWorkloads() {
        return List.of(
                Arguments.of(deployment("web", Integer.MAX_VALUE, "0"), "2147483647 replicas"),
                Arguments.of(deployment("web", 3, "9e15"), "cpu must be between"),
                Arguments.of(deployment("web", 3, "-1"), "cpu must be between"),
                Arguments.of(deployment("web", 3, "1", "db,".repeat(513)), "513 services"),
                Arguments.of(withMany("tolerations", "key"), "tolerations: has"),
                Arguments.of(withMany("containers", "name"), "1000 entries"),
                Arguments.of(withMany("imagePullSecrets", "name"), "1001 dependencies"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("oversizedWorkloads")
    void anOversizedWorkloadKeepsItsPlacementAndOthersArePlaced(
            Document oversized, String message) {
        story.apply(oversized, deployment("other", 1, "100m"));

        assertSetAside(message);
        assertThat(story.shares("other-deployment")).containsValue(1);
    }

    @Test
    void aDecisionThatFailsDoesNotStopItsBatch() {
        story.apply(
                deployment("a", 1, "100m"),
                deployment("poison", 1, "100m"),
                deployment("z", 1, "100m"));

        assertThat(story.shares("a-deployment")).containsValue(1);
        assertThat(story.shares("z-deployment")).containsValue(1);
        assertThat(story.told)
                .filteredOn(tell -> tell.reason().equals("SetAside"))
                .extracting(tell -> tell.about().key().name())
                .containsExactly("poison");
    }

    @ParameterizedTest
    @CsvSource({"other, 0", "portolan.dev/drained, 1"})
    void aDrainEvictsASetAsideWorkloadUnlessItIsTolerated(String tolerated, int clustersLeft) {
        story.apply(
                POLICY.edit(root ->
                        root.withObject("/spec")
                                .putArray("tolerations")
                                .addObject()
                                .put("key", tolerated)
                                .put("operator", "Exists")));
        setAsideByServices();

        story.with(aCluster("fra").withTaint(Taint.DRAINED, "", Taint.Effect.NoExecute));

        assertThat(story.shares("web-deployment")).hasSize(clustersLeft);
        assertThat(story.find("web-deployment").orElseThrow().status().conditions())
                .extracting(Condition::reason)
                .containsExactly("SetAside");
        assertThat(story.delete(serviceOfWeb(0)).delete(serviceOfWeb(1)).shares("web-deployment"))
                .containsValue(3);
    }

    @Test
    void aDrainDoesNotSeparateASetAsideWorkloadFromItsVolume() {
        story.apply(
                WEB.edit(root ->
                        root.withArray("/spec/template/spec/volumes")
                                .addObject()
                                .put("name", "data")
                                .putObject("persistentVolumeClaim")
                                .put("claimName", "data")));
        setAsideByServices();

        story.with(aCluster("fra").withTaint(Taint.DRAINED, "", Taint.Effect.NoExecute));

        assertSetAside("dependencies");
    }

    @Test
    void aNewLeaderPreemptsASetAsideWorkload() {
        setAsideByServices();
        PlacementDecider full =
                (fleet, request, now) ->
                        request.yielded().isEmpty()
                                ? new Plan(
                                        request.workload(),
                                        request.policy(),
                                        fleet.basedOn(),
                                        List.of(),
                                        1,
                                        0,
                                        false,
                                        List.of(),
                                        List.of(),
                                        Map.of(),
                                        "no room")
                                : decider.decide(fleet, request, now);

        Story successor =
                new Story(full, story.state())
                        .apply(
                                deployment("urgent", 1, "100m")
                                        .edit(root ->
                                                root.withObject("/spec/template/spec")
                                                        .put(
                                                                "priorityClassName",
                                                                "system-cluster-critical")));

        assertThat(successor.shares("web-deployment")).isEqualTo(Map.of("fra", 2));
    }

    @Test
    void anEndlessTolerationDoesNotOverflowTheDeadline() {
        story.apply(
                POLICY.edit(root ->
                        root.withObject("/spec")
                                .putArray("tolerations")
                                .addObject()
                                .put("operator", "Exists")
                                .put("tolerationSeconds", Long.MAX_VALUE)));

        story.with(aCluster("fra").notReadySince(story.now())).pass(Duration.ofHours(1));

        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 3));
    }

    @Test
    void aPolicyChangeCausesNoDecisionsInOtherNamespaces() {
        decider.asked.clear();

        story.apply(POLICY.edit(root -> root.withObject("/metadata").put("namespace", "other")));

        assertThat(decider.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 256", "100, 3", "1000000, 1"})
    void aBacklogLeavesRoomForOtherNamespaces(long cost, int backlogTaken) {
        var queue = new FairWorkQueue();
        IntStream.range(0, 2_000).forEach(i -> queue.add(key("a", "backlog-" + i)));
        queue.add(key("z", "web"));

        assertThat(queue.take(512, Set.of(), _ -> cost))
                .hasSize(backlogTaken + 1)
                .contains(key("z", "web"));
    }

    @Test
    void namespacesTakeTurnsAcrossBatches() {
        var queue = new FairWorkQueue();
        queue.addAll(List.of(key("a", "1"), key("a", "2"), key("b", "1")));

        assertThat(queue.take(1, Set.of(), _ -> 1)).containsExactly(key("a", "1"));
        assertThat(queue.take(1, Set.of(), _ -> 1)).containsExactly(key("b", "1"));
        assertThat(queue.hasReady(Set.of(key("a", "2")))).isFalse();
    }

    /** Evaluating the selectors on every step would take four billion comparisons. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void stepsDuringAnOutageEvaluateNoSelectors() {
        story.apply(
                IntStream.range(0, 100)
                        .mapToObj(i ->
                                POLICY.edit(root -> {
                                    root.withObject("/metadata").put("name", "a-" + i);
                                    var selectors =
                                            root.withObject("/spec").putArray("resourceSelectors");
                                    IntStream.range(0, 200)
                                            .forEach(_ ->
                                                    selectors
                                                            .addObject()
                                                            .put("apiVersion", "apps/v1")
                                                            .put("kind", "Deployment")
                                                            .put("name", "none"));
                                }))
                        .toArray(Document[]::new));
        story.apply(
                IntStream.range(0, 20)
                        .mapToObj(i -> deployment("web-" + i, 1, "1m"))
                        .toArray(Document[]::new));
        story.with(aCluster("fra").notReadySince(story.now()));

        IntStream.range(0, 10_000).forEach(_ -> story.input(new Input.Woke()));

        assertThat(story.pass(Duration.ofMinutes(6)).shares("web-deployment"))
                .isEqualTo(Map.of("lon", 3));
    }

    @Test
    void theInternerKeepsOneOfTheValuesWithEqualHashCodes() {
        var interner = new Economy();
        List<String> first = interner.one(List.of("an"));
        assertThat(interner.one(List.of("an"))).isSameAs(first);

        assertThat(interner.one(List.of("c0"))).hasSameHashCodeAs(first).containsExactly("c0");

        assertThat(interner.one(List.of("an"))).isNotSameAs(first);
    }

    @Test
    void previewsTakeTurnsAndAbandonedOnesAreDropped() {
        var queue = new PreviewQueue();
        Document other = WEB.edit(root -> root.withObject("/metadata").put("namespace", "other"));
        var previews =
                Stream.of(WEB, WEB, WEB, other)
                        .map(manifest ->
                                new PreviewQueue.Preview(manifest, new CompletableFuture<>()))
                        .toList();
        previews.forEach(queue::add);
        previews.getFirst().answer().cancel(false);

        assertThat(queue.nextRound()).containsExactly(previews.get(1), previews.get(3));
        assertThat(queue.nextRound()).containsExactly(previews.get(2));
        assertThat(queue.isEmpty()).isTrue();
    }

    private void setAsideByServices() {
        story.apply(
                IntStream.range(0, 513)
                        .mapToObj(TenantIsolationTest::serviceOfWeb)
                        .toArray(Document[]::new));
        assertSetAside("dependencies");
    }

    private static Document serviceOfWeb(int index) {
        return Document.empty()
                .edit(root -> {
                    root.put("apiVersion", "v1")
                            .put("kind", "Service")
                            .putObject("metadata")
                            .put("namespace", "shop")
                            .put("name", "s" + index);
                    root.putObject("spec")
                            .set("selector", WEB.at("spec", "template", "metadata", "labels"));
                });
    }

    private void assertSetAside(String message) {
        assertThat(story.shares("web-deployment")).isEqualTo(Map.of("fra", 3));
        assertThat(story.find("web-deployment").orElseThrow().status().conditions())
                .singleElement()
                .asString()
                .contains("SetAside", message);
        assertThat(story.told).filteredOn(tell -> tell.reason().equals("SetAside")).hasSize(1);
    }

    private static Document withMany(String list, String field) {
        return WEB.edit(root -> {
            var entries = root.withObject("/spec/template/spec").putArray(list);
            IntStream.range(0, 1000).forEach(i -> entries.addObject().put(field, "n" + i));
        });
    }

    private static ResourceKey key(String namespace, String name) {
        return new ResourceKey(ResourceType.PLACEMENTS, Namespace.of(namespace), name);
    }
}
