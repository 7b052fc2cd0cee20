package dev.portolan.chaos.federation;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule.Division;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A fixture for scripted tests of the real scheduler and scheduling loop, with members whose pods
 * take time to start and stop. It provides one policy for all Deployments in the namespace {@code
 * shop}, and the priority classes {@code low}, {@code normal}, {@code high} and {@code
 * non-preempting}, which is as high as {@code high}.
 */
final class PlacementScenario {
    private static final Namespace SHOP = new Namespace("shop");
    private static final Duration SETTLE_TIME = Duration.ofMinutes(2);

    final VirtualFederation federation;

    /** Starts without members. */
    PlacementScenario(long seed, Path directory) {
        federation = new VirtualFederation(seed, directory);
        federation.members.forEach(
                member -> federation.operator.delete(MemberCluster.key(member.name)));
        put(Document.wrap(ObjectSkeleton.of("v1", "Namespace", Namespace.NONE, SHOP.name())));
        put(priorityClass("low", -10, ""));
        put(priorityClass("normal", 0, ""));
        put(priorityClass("high", 1000, ""));
        put(priorityClass("non-preempting", 1000, "\"preemptionPolicy\": \"Never\", "));
        put(aPolicy("all").dividing(Division.Capacity).document());
    }

    /** Joins a member with the given number of single-core nodes. */
    void join(String name, int nodes) {
        federation.play(new Act.Join(name, "cloud", Collections.nCopies(nodes, 1)));
        settle();
    }

    void put(Document object) {
        federation.play(new Act.Put(object));
        assertThat(federation.operator.get(Manifests.keyOf(object))).as(object.name()).isPresent();
    }

    /** Advances virtual time until placement has had time to converge. */
    void settle() {
        federation.advance(SETTLE_TIME);
    }

    Placement placement(String deployment) {
        return federation
                .leader()
                .state()
                .get(new ResourceKey(ResourceType.PLACEMENTS, SHOP, deployment + "-deployment"))
                .map(object -> Placement.read(object.content()))
                .orElseThrow();
    }

    Map<String, Integer> replicasByCluster(String deployment) {
        Map<String, Integer> replicasByCluster = new TreeMap<>();
        for (ClusterReplicas share : placement(deployment).spec().clusters()) {
            replicasByCluster.put(share.cluster().value(), share.replicas());
        }
        return replicasByCluster;
    }

    private static Document priorityClass(String name, int value, String extraFields) {
        return Document.parse(
                """
                {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
                 "metadata": {"name": "%s"}, %s"value": %d}
                """
                        .formatted(name, extraFields, value));
    }

    /**
     * Returns a Deployment in the namespace {@code shop}.
     *
     * @param priority the name of a priority class, or empty for none
     */
    static Document deployment(String name, int replicas, String cpu, String priority) {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment",
                 "metadata": {"name": "%1$s", "namespace": "shop"},
                 "spec": {"replicas": %2$d, "selector": {"matchLabels": {"app": "%1$s"}},
                   "template": {"metadata": {"labels": {"app": "%1$s"}},
                   "spec": {"priorityClassName": "%4$s", "containers": [
                     {"name": "main", "image": "busybox:1", "resources": {"requests": {"cpu": "%3$s", "memory": "64Mi"}}}]}}}}
                """
                        .formatted(name, replicas, cpu, priority));
    }
}
