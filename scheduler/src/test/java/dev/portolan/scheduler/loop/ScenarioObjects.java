package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.scheduler.Scheduler;

/** The objects of scenarios in which workloads compete for a few small nodes. */
final class ScenarioObjects {
    private ScenarioObjects() {}

    /** Returns a loop with one policy, which divides all Deployments by capacity. */
    static SchedulingLoopHarness newLoop() {
        return new SchedulingLoopHarness(Scheduler.standard())
                .with(aPolicy("all").dividing(ReplicaRule.Division.Capacity));
    }

    /** Returns a member with single-core nodes. */
    static MemberClusterFixture member(String name, int nodes) {
        return aCluster(name).withApi("batch/v1/CronJob").withNodes(nodes, 1, 4);
    }

    static Document priorityClass(String name, int value) {
        return Document.parse(
                """
                {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
                 "metadata": {"name": "%s"}, "value": %d}
                """
                        .formatted(name, value));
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
                 "metadata": {"name": "%1$s", "namespace": "shop", "uid": "uid-%1$s"},
                 "spec": {"replicas": %2$d, "template": {"metadata": {"labels": {"app": "%1$s"}},
                   "spec": {"priorityClassName": "%4$s", "containers": [
                     {"name": "main", "resources": {"requests": {"cpu": "%3$s", "memory": "64Mi"}}}]}}}}
                """
                        .formatted(name, replicas, cpu, priority));
    }

    /** Returns a Job whose pods each take one core. */
    static Document job(String name, int pods) {
        return deployment(name, pods, "1", "")
                .edit(root ->
                        root.put("apiVersion", "batch/v1")
                                .put("kind", "Job")
                                .withObject("/spec")
                                .put("parallelism", pods)
                                .remove("replicas"));
    }

    /** Returns an object with further fields, given as JSON with single quotes. */
    static Document with(Document object, String pointer, String fields) {
        return object.edit(root ->
                root.withObject(pointer)
                        .setAll(Document.parse(fields.replace('\'', '"')).mutableCopy()));
    }

    static PolicyFixture batchPolicy() {
        return aPolicy("batch")
                .dividing(ReplicaRule.Division.Capacity)
                .selecting("batch/v1", "Job")
                .selecting("batch/v1", "CronJob");
    }
}
