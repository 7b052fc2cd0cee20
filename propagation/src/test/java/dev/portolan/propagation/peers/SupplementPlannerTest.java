package dev.portolan.propagation.peers;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.PodIdentity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class SupplementPlannerTest {
    private static final Namespace SHOP = Namespace.of("shop");
    private static final Namespace OPS = Namespace.of("ops");

    private final SupplementPlanner planner =
            new SupplementPlanner(SHOP, new ClusterName("lon"), FEDERATION);
    private final Map<ResourceKey, Document> live = new HashMap<>();
    private final Map<Namespace, Map<String, String>> namespaces =
            new HashMap<>(Map.of(SHOP, Map.of(), OPS, Map.of("team", "ops")));
    private final Map<ResourceKey, List<PodIdentity>> pods = new HashMap<>();
    private final List<String> truncated = new ArrayList<>();
    private Document policy = Document.empty();
    private boolean isObserved = true;

    @BeforeEach
    void startPods() {
        run(SHOP, "web", "10.0.0.1");
        run(SHOP, "db", "10.0.0.2");
        run(OPS, "web", "10.0.0.3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'podSelector': {'matchLabels': {'app': 'web'}}}                          | 10.0.0.1/32
                    {'podSelector': {}}                                                       | 10.0.0.1/32 10.0.0.2/32
                    {'namespaceSelector': {'matchLabels': {'team': 'ops'}}}                   | 10.0.0.3/32
                    {'namespaceSelector': {}, 'podSelector': {'matchLabels': {'app': 'web'}}} | 10.0.0.1/32 10.0.0.3/32
                    {'podSelector': {'matchLabels': {'app': 'none'}}}                         | ``
                    {'ipBlock': {'cidr': '10.0.0.0/8'}}                                       | ``
                    """)
    void selectorsMatchAsInOneCluster(String peer, String expected) {
        admit(peer);

        assertThat(String.join(" ", settle())).isEqualTo(expected);
        assertThat(live).hasSize(expected.isEmpty() ? 0 : 1);
    }

    @Test
    void aNamespaceThatARestoredStateLacksKeepsItsOwnPeers() {
        namespaces.clear();
        admit("{'namespaceSelector': {}}");

        assertThat(settle()).containsExactly("10.0.0.1/32", "10.0.0.2/32");
    }

    @Test
    void keepsPortsAndDirectionsAndWritesNoRuleWithoutPeers() {
        run(SHOP, "db", "10.0.0.2,fd00::2");
        setSpec(
                """
                {'podSelector': {'matchLabels': {'app': 'web'}}, 'policyTypes': ['Egress'], 'ingress': [{'from': [{'podSelector': {}}]}],
                 'egress': [{'to': [{'podSelector': {'matchLabels': {'app': 'none'}}}]},
                            {'to': [{'podSelector': {'matchLabels': {'app': 'db'}}}], 'ports': [{'port': 5432}]}]}
                """);

        assertThat(settle()).hasSize(2);
        assertThat(live.values())
                .map(supplement -> supplement.at("spec"))
                .containsExactly(
                        json("""
                        {'podSelector': {'matchLabels': {'app': 'web'}}, 'policyTypes': ['Egress'],
                         'egress': [{'to': [{'ipBlock': {'cidr': '10.0.0.2/32'}}, {'ipBlock': {'cidr': 'fd00::2/128'}}], 'ports': [{'port': 5432}]}]}
                        """)
                                .node());
    }

    @Test
    void followsPodsAndNamespaceLabels() {
        admit("{'namespaceSelector': {'matchLabels': {'team': 'ops'}}}");
        assertThat(settle()).containsExactly("10.0.0.3/32");
        run(OPS, "web", "10.0.0.4");
        assertThat(settle()).containsExactly("10.0.0.4/32");
        namespaces.put(OPS, Map.of());
        assertThat(settle()).isEmpty();
        namespaces.put(SHOP, Map.of("team", "ops"));
        assertThat(settle()).hasSize(2);
        policy =
                policy.edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(SupplementPlanner.OPT_OUT, "false"));
        assertThat(settle()).isEmpty();
    }

    @Test
    void keepsUnchangedPodsWhileOthersComeAndGo() {
        admit("{'namespaceSelector': {}, 'podSelector': {'matchLabels': {'app': 'web'}}}");
        assertThat(settle()).hasSize(2);

        run(Namespace.of("new"), "web", "10.0.0.4");
        assertThat(settle()).hasSize(2);
        namespaces.put(Namespace.of("new"), Map.of());
        pods.keySet().removeIf(workload -> workload.namespace().equals(OPS));
        assertThat(settle()).containsExactly("10.0.0.1/32", "10.0.0.4/32");
    }

    @Test
    void unknownPodsStayAdmittedOnlyUntilThePolicyChanges() {
        admit("{'podSelector': {}}");
        assertThat(settle()).hasSize(2);
        isObserved = false;
        assertThat(settle()).hasSize(2);
        admit("{'podSelector': {'matchLabels': {'app': 'web'}}}");
        assertThat(settle()).isEmpty();
    }

    @Test
    void aPolicyBeyondTheLimitsAdmitsLessAndSaysSoOnce() {
        IntStream.range(0, 11_000)
                .forEach(i -> run(SHOP, "w" + i, "10.1." + i / 256 + "." + i % 256));
        admit("{'podSelector': {}}");
        assertThat(settle()).hasSize(10_000);
        admit(String.join(",", Collections.nCopies(20_000, "{'podSelector': {}}")));
        assertThat(settle()).isEmpty();
        assertThat(truncated).containsExactly("policy");
    }

    @Test
    void thePoliciesOfANamespaceShareOneLimit() {
        admit("{'podSelector': {}}");
        List<Document> policies =
                Stream.of("a", "b", "c")
                        .map(name ->
                                policy.edit(root -> root.withObject("/metadata").put("name", name)))
                        .toList();

        var plan =
                planner.plan(
                        new SupplementPlanner.Input(
                                policies, Map.of(), Optional.of(pods), namespaces, 3));
        assertThat(plan.truncated()).containsExactly("b", "c");
        assertThat(plan.writes()).hasSize(2);

        plan =
                planner.plan(
                        new SupplementPlanner.Input(
                                policies.subList(2, 3),
                                Map.of(),
                                Optional.of(pods),
                                namespaces,
                                3));
        assertThat(plan.writes().values())
                .flatMap(write -> write.orElseThrow().node().findValuesAsText("cidr"))
                .hasSize(2);
    }

    private void run(Namespace namespace, String app, String addresses) {
        pods.put(
                new ResourceKey(ResourceType.DEPLOYMENTS, namespace, app),
                List.of(new PodIdentity("app=" + app + ",empty=", addresses)));
    }

    private void admit(String peers) {
        setSpec(
                "{'podSelector': {}, 'policyTypes': ['Ingress'], 'ingress': [{'from': ["
                        + peers
                        + "]}]}");
    }

    private void setSpec(String spec) {
        policy =
                json(
                        "{'metadata': {'namespace': 'shop', 'name': 'policy', 'uid': 'u', 'generation': %d}, 'spec': %s}"
                                .formatted(policy.at("metadata", "generation").asInt() + 1, spec));
    }

    /** Makes the planned writes, and returns the admitted addresses. */
    private List<String> settle() {
        plan().forEach((key, supplement) -> live.compute(key, (_, _) -> supplement.orElse(null)));
        assertThat(plan()).as("a second plan").isEmpty();
        return live.values().stream()
                .flatMap(supplement -> supplement.node().findValuesAsText("cidr").stream())
                .toList();
    }

    private Map<ResourceKey, Optional<Document>> plan() {
        SupplementPlanner.Plan plan =
                planner.plan(
                        new SupplementPlanner.Input(
                                List.of(policy),
                                Map.copyOf(live),
                                Optional.of(Map.copyOf(pods)).filter(_ -> isObserved),
                                Map.copyOf(namespaces),
                                10_000));
        truncated.addAll(plan.truncated());
        return plan.writes();
    }
}
