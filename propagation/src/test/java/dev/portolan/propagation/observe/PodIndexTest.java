package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Set;

class PodIndexTest {
    @ParameterizedTest
    @CsvSource({"shop, true", "'', true", "shop, false"})
    void anOperatorsPodBelongsToItsCustomObjectWhateverThePluralAndScope(
            String namespace, boolean isController) {
        var goose =
                new ResourceKey(
                        new ResourceType("example.com", "geese"), Namespace.of(namespace), "greta");
        var podKey = new ResourceKey(ResourceType.PODS, Namespace.of("shop"), "greta-0");
        Document pod =
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'greta-0', 'ownerReferences': [
                           {'apiVersion': 'example.com/v1', 'kind': 'Goose', 'name': 'greta', 'uid': 'u', 'controller': %s}]},
                         'spec': {'nodeName': 'node-1'}, 'status': {'phase': 'Running'}}
                        """
                                .formatted(isController));
        var snapshot =
                new MemberSnapshot(
                        Map.of(
                                goose.type(),
                                Map.of(goose, json("{'metadata': {'uid': 'u'}}")),
                                ResourceType.PODS,
                                Map.of(
                                        podKey,
                                        CachedFields.reduce(ResourceType.PODS, pod, FEDERATION)
                                                .orElseThrow())),
                        true);

        assertThat(new PodIndex().update(snapshot, Set.of(podKey)).rootOwners())
                .containsExactly(goose);
    }

    @ParameterizedTest
    @CsvSource({"1, true, 1", "1, false, 0", "0, true, 0"})
    void aReadyPodStaysOnlyWhileItsControllerWantsIt(int replicas, boolean lives, int staying) {
        var owner = new ResourceKey(ResourceType.REPLICA_SETS, Namespace.of("shop"), "web");
        var podKey = new ResourceKey(ResourceType.PODS, Namespace.of("shop"), "web-x");
        Document pod =
                json(
"""
{'metadata': {%s 'ownerReferences': [{'apiVersion': 'apps/v1', 'kind': 'ReplicaSet', 'name': 'web', 'controller': true}]},
 'status': {'conditions': [{'type': 'Ready', 'status': 'True'}]}}
"""
                                .formatted(
                                        lives
                                                ? ""
                                                : "'deletionTimestamp': '2027-01-01T00:00:00Z',"));
        var snapshot =
                new MemberSnapshot(
                        Map.of(
                                owner.type(),
                                Map.of(owner, json("{'spec': {'replicas': " + replicas + "}}")),
                                ResourceType.PODS,
                                Map.of(podKey, pod)),
                        true);
        var index = new PodIndex();
        var _ = index.update(snapshot, Set.of(podKey));

        assertThat(index.countStaying(owner, snapshot)).isEqualTo(staying);
    }
}
