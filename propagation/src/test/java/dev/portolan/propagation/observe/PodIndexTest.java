package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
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
                TestCaches.snapshot(
                        Map.of(
                                goose.type(),
                                Map.of(goose, json("{'metadata': {'uid': 'u'}}")),
                                ResourceType.PODS,
                                Map.of(podKey, pod)));

        assertThat(new PodIndex().update(snapshot, snapshot.pods().keySet()).rootOwners())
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
                TestCaches.snapshot(
                        Map.of(
                                owner.type(),
                                Map.of(owner, json("{'spec': {'replicas': " + replicas + "}}")),
                                ResourceType.PODS,
                                Map.of(podKey, pod)));
        var index = new PodIndex();
        var _ = index.update(snapshot, snapshot.pods().keySet());

        assertThat(index.countStaying(owner)).isEqualTo(staying);
    }

    @Test
    void podsFollowTheirOwnerWhenThatIsAdopted() {
        var driver = new ResourceKey(ResourceType.PODS, Namespace.of("shop"), "driver");
        var executor = new ResourceKey(ResourceType.PODS, Namespace.of("shop"), "executor");
        String owned =
                "{'metadata': {'ownerReferences': [{'apiVersion': '%s', 'kind': '%s', 'name': '%s',"
                        + " 'controller': true}]}}";
        Document child = json(owned.formatted("v1", "Pod", "driver"));
        var index = new PodIndex();
        var before =
                TestCaches.snapshot(
                        Map.of(
                                ResourceType.PODS,
                                Map.of(driver, Document.empty(), executor, child)));
        var _ = index.update(before, before.pods().keySet());
        assertThat(index.byWorkload()).containsOnlyKeys(driver);

        Document adopted = json(owned.formatted("batch/v1", "Job", "run"));
        var _ =
                index.update(
                        TestCaches.snapshot(
                                Map.of(
                                        ResourceType.PODS,
                                        Map.of(driver, adopted, executor, child))),
                        Set.of(driver));

        var job = new ResourceKey(ResourceType.JOBS, Namespace.of("shop"), "run");
        assertThat(index.byWorkload()).containsOnlyKeys(job);
        assertThat(index.ownedBy(job)).hasSize(2).containsKey(driver);
    }
}
