package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.summary.NodeSummary;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.apply.MemberFacts;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class WorkloadRulesTest {
    private static final ResourceType REDIS = new ResourceType("example.com", "redis");
    private static final CustomKind KIND =
            CustomKind.of(
                    json(
                            "{'spec': {'group': 'example.com', 'names': {'kind': 'Redis', 'plural':"
                                    + " 'redis'}}}"),
                    _ ->
                            Optional.of(
                                    json(
                                            "{'metadata': {'name': 'redis.example.com'}, 'spec':"
                                                    + " {'replicasPath': '.spec.size'}}")));
    private static final WorkloadRules RULES =
            new WorkloadRules(
                    new AdoptionScope(false, "kubefed.io/managed=true"), Map.of(REDIS, KIND));

    private final Map<ResourceType, Map<ResourceKey, Document>> cached = new HashMap<>();

    @Test
    void aWorkloadWithTheAdoptionLabelIsAdoptableUntilItIsOurs() {
        String web =
                "{'kind': 'Deployment', 'spec': {'replicas': 2}, 'metadata': {'namespace': 'shop',"
                        + " 'name': 'web', 'labels': {'kubefed.io/managed': 'true'%s}}}";
        put(ResourceType.DEPLOYMENTS, web.formatted(""));

        assertThat(facts(RULES).adoptable()).isEqualTo(Map.of("shop/web-deployment", 2));
        assertThat(facts(WorkloadRules.NONE).adoptable()).isEmpty();

        put(
                ResourceType.DEPLOYMENTS,
                web.formatted(", 'portolan.dev/federation': '" + FEDERATION.value() + "'"));
        assertThat(facts(RULES).adoptable()).isEmpty();
    }

    @Test
    void aCustomWorkloadOfALostFederationIsAdoptableWithItsOwnCount() {
        put(
                REDIS,
                "{'kind': 'Redis', 'spec': {'size': 3}, 'metadata': {'namespace': 'shop', 'name':"
                        + " 'a', 'labels': {'portolan.dev/federation': 'lost'}}}");

        assertThat(facts(RULES).adoptable()).isEqualTo(Map.of("shop/a-redis", 3));
    }

    @Test
    void anAutoscalerFindsAKindWithAnIrregularPlural() {
        put(
                ResourceType.AUTOSCALERS,
                "{'metadata': {'namespace': 'shop', 'name': 'a'}, 'spec': {'scaleTargetRef':"
                        + " {'apiVersion': 'example.com/v1', 'kind': 'Redis', 'name': 'a'}}}");

        assertThat(facts(RULES).autoscalers())
                .containsOnlyKeys(new ResourceKey(REDIS, Namespace.of("shop"), "a"));
    }

    private void put(ResourceType type, String text) {
        Document object = json(text);
        cached.put(
                type,
                Map.of(
                        new ResourceKey(type, object.namespace(), object.name()),
                        CachedFields.reduce(type, object, FEDERATION).orElseThrow()));
    }

    private MemberFacts facts(WorkloadRules rules) {
        var input =
                new MemberViewUpdater.Input(
                        new MemberSnapshot(cached, true),
                        NodeSummary.EMPTY,
                        DesiredState.EMPTY,
                        Map.of(),
                        Set.of(),
                        Optional.empty(),
                        "v1.34.0",
                        Set.of());
        return new MemberViewUpdater(new ClusterName("fra"), FEDERATION, rules, _ -> 0)
                .next(input)
                .facts();
    }
}
