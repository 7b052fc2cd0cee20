package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.members.FederationUid;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.PodAdoptionRule;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests the check of a bare Pod against ReplicaSets in the form in which they are cached. */
class PodAdoptionRuleTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceType TYPE = ResourceType.REPLICA_SETS;
    private static final Document WEB =
            json(
                    "{'metadata': {'namespace': 'shop', 'name': 'web-1'}, 'spec': {'selector':"
                            + " {'matchLabels': {'app': 'web'}}}}");

    private int requests;

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 3"})
    void aPodCostsARequestOnlyIfTheCacheIsIncomplete(boolean isComplete, int expectedRequests) {
        MemberPort members = port(isComplete);

        PodAdoptionRule.requireNoAdopter(pod("shop", "db"), FRA, members);
        PodAdoptionRule.requireNoAdopter(pod("blog", "web"), FRA, members);
        assertThatThrownBy(() -> PodAdoptionRule.requireNoAdopter(pod("shop", "web"), FRA, members))
                .hasMessageContaining("ReplicaSet web-1 selects this Pod");

        assertThat(requests).isEqualTo(expectedRequests);
    }

    private MemberPort port(boolean isComplete) {
        Map<ResourceKey, Document> cache =
                Map.of(
                        new ResourceKey(TYPE, WEB.namespace(), WEB.name()),
                        CachedFields.reduce(TYPE, WEB, new FederationUid("ours")).orElseThrow());
        return (MemberPort)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {MemberPort.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("cached")) {
                                return Optional.of(cache).filter(_ -> isComplete);
                            }
                            requests++;
                            return arguments[2].equals(WEB.namespace()) ? List.of(WEB) : List.of();
                        });
    }

    private static Document pod(String namespace, String app) {
        return json(
                "{'metadata': {'namespace': '%s', 'labels': {'app': '%s'}}}"
                        .formatted(namespace, app));
    }
}
