package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.RemediationHints;
import dev.portolan.members.informer.WatchFailure;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

class CustomKindRuleTest {
    private static final ResourceType PROXIES = new ResourceType("example.com", "proxies");
    private static final StoredObject DEFINITION =
            stored(
                    ResourceType.CUSTOM_RESOURCE_DEFINITIONS,
                    json(
                            """
                            {'kind': 'CustomResourceDefinition', 'metadata': {'name': 'proxies.example.com'},
                             'spec': {'group': 'example.com', 'names': {'kind': 'Proxy', 'plural': 'proxies'}}}
                            """),
                    3);
    private static final StoredObject EDGE =
            stored(
                    PROXIES,
                    json(
                            """
                            {'apiVersion': 'example.com/v1', 'kind': 'Proxy',
                             'metadata': {'namespace': 'shop', 'name': 'edge'}, 'spec': {'size': 6}}
                            """),
                    5);
    private static final StoredObject INTERPRETER =
            stored(
                    ResourceType.RESOURCE_INTERPRETERS,
                    json(
                            "{'metadata': {'name': 'proxies.example.com'}, 'spec': {'replicasPath':"
                                    + " '.spec.size'}}"),
                    4);

    private final Map<ResourceKey, Document> live = new HashMap<>();
    private final Map<ResourceType, WatchFailure> unwatchable = new HashMap<>();
    private final Map<ResourceKey, String> autoscalers = new HashMap<>();
    private List<Placement> placements = List.of(placement(2, 1));

    @Test
    void theDefinitionGoesFirstToAMemberThatLacksTheKind() {
        unwatchable.put(PROXIES, WatchFailure.unserved(PROXIES));
        assertThat(plan().applies())
                .map(CopyPlan.Apply::key)
                .containsExactly(DEFINITION.key(), EDGE.key());
        assertThat(CustomKindRule.obstacle(PROXIES, context(), _ -> Optional.empty()))
                .contains(
                        "fra: waits until the CustomResourceDefinition proxies.example.com is"
                                + " established");
    }

    @Test
    void aRefusedDefinitionNamesTheRoleThatAllowsOnlyThisKind() {
        unwatchable.put(PROXIES, WatchFailure.unserved(PROXIES));
        String refusal = RemediationHints.withHint(403, "User \"portolan\" cannot patch");
        assertThat(
                        CustomKindRule.obstacle(
                                        PROXIES,
                                        context(),
                                        key ->
                                                Optional.of(refusal)
                                                        .filter(_ -> key.equals(DEFINITION.key())))
                                .orElseThrow())
                .contains(
                        "cannot patch",
                        "\"resources\":[\"proxies\"]",
                        "\"resourceNames\":[\"proxies.example.com\"]");
    }

    @Test
    void aDefinitionThatTheMemberHasIsLeftAlone() {
        assertThat(plan().applies()).map(CopyPlan.Apply::key).containsExactly(EDGE.key());
    }

    @Test
    void aDefinitionOutlivesItsObjects() {
        unwatchable.put(PROXIES, WatchFailure.unserved(PROXIES));
        plan().applies().forEach(apply -> live.put(apply.key(), apply.body()));
        placements = List.of();
        ApplyContext context = context();
        for (var copy : live.entrySet()) {
            context = TestDesiredStates.afterDeletion(copy.getKey(), copy.getValue(), context);
        }
        assertThat(ApplyPlan.of(context, Map.of()).deletes()).containsExactly(EDGE.key());
    }

    @Test
    void theShareIsWrittenOnlyOnceTheSchedulerKnowsTheInterpreter() {
        assertThat(plan().applies().getFirst().body().text("spec", "size")).isEqualTo("2");
        placements = List.of(placement(0, 0));
        assertThat(plan().applies().getFirst().body().text("spec", "size")).isEqualTo("6");
    }

    @Test
    void anAutoscalerInTheMemberOwnsTheCountInTheFieldOfTheKind() {
        autoscalers.put(EDGE.key(), "edge");
        CopyPlan.Apply apply = plan().applies().getFirst();
        Document scaled = apply.body().edit(root -> root.withObject("/spec").put("size", 5));
        live.put(EDGE.key(), scaled);

        assertThat(plan().applies()).isEmpty();
        assertThat(
                        new ApplyGuard(apply, AdoptionScope.NONE)
                                .retainMemberFields(apply.body(), scaled))
                .isEqualTo(scaled);
    }

    private ApplyPlan plan() {
        return ApplyPlan.of(context(), Map.of());
    }

    private ApplyContext context() {
        Function<ResourceKey, Optional<StoredObject>> objects =
                key ->
                        Stream.of(DEFINITION, EDGE, INTERPRETER)
                                .filter(object -> object.key().equals(key))
                                .findFirst();
        DesiredState desired =
                TestDesiredStates.of(
                        TestDesiredStates.build(
                                        new DesiredObjectFactory(
                                                objects,
                                                (_, _) -> List.of(),
                                                _ -> Optional.empty(),
                                                _ -> Set.of()),
                                        placements,
                                        DEFINITION.content())
                                .values(),
                        objects,
                        NamespaceHolds.NONE);
        return new ApplyContext(
                aCluster("fra").build(),
                desired.withKind(
                        PROXIES,
                        Optional.of(
                                CustomKind.of(
                                        DEFINITION.content(),
                                        _ -> Optional.of(INTERPRETER.content())))),
                Map.of(),
                live,
                Map.of(),
                new MemberFacts(
                        desired.types(),
                        unwatchable,
                        autoscalers,
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of()),
                AdoptionScope.NONE,
                PropagationControls.NONE,
                _ -> PodEvidence.NONE,
                _ -> Map.of());
    }

    private static Placement placement(int share, int podsPerReplica) {
        return Placement.read(
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'edge-proxy'},
                         'spec': {'workload': {'apiVersion': 'example.com/v1', 'kind': 'Proxy', 'name': 'edge'},
                                  'policy': 'shop/proxies', 'replicas': %1$d, 'request': {'pods': '%2$d'},
                                  'clusters': [{'cluster': 'fra', 'replicas': %1$d}]}}
                        """
                                .formatted(share, podsPerReplica)));
    }
}
