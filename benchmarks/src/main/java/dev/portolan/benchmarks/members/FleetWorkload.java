package dev.portolan.benchmarks.members;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A Deployment with one replica in each selected member, alone in a namespace of its name. */
record FleetWorkload(BenchmarkDaemon daemon, String name) {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * Creates the namespace, the policy and the Deployment.
     *
     * @param policyFields the JSON fields of the policy's spec besides its resource selector
     */
    void create(String policyFields, Consumer<ObjectNode> editDeployment) {
        create(policyFields, "", editDeployment);
    }

    /** Also creates an OverridePolicy with these JSON fields, unless they are empty. */
    void create(String policyFields, String overrideFields, Consumer<ObjectNode> editDeployment) {
        daemon.createNamespace(name);
        if (!overrideFields.isEmpty()) {
            createPolicy("OverridePolicy", "overridepolicies", overrideFields);
        }
        createPolicy("PlacementPolicy", "placementpolicies", policyFields);

        daemon.create(
                deployments(),
                PropagationLatencyBenchmark.deployment(name)
                        .edit(root -> root.putObject("metadata").put("name", name))
                        .edit(editDeployment)
                        .toJson());
    }

    private void createPolicy(String kind, String plural, String fields) {
        daemon.create(
                collection("/apis/portolan.dev/v1alpha1", plural),
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "%s", "metadata": {"name": "all"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}], %s}}
                """
                        .formatted(kind, fields));
    }

    void setImageTag(String tag) {
        daemon.patch(
                deployments() + "/" + name,
                """
                {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "nginx:%s"}]}}}}
                """
                        .formatted(tag));
    }

    /** Returns once {@code kubectl rollout status} would, with a ready pod in each member. */
    void awaitRollout(int members) {
        String path = deployments() + "/" + name;
        BenchmarkPoller.untilTrue(
                TIMEOUT,
                POLL_INTERVAL,
                "the rollout of " + name,
                () -> isRolledOut(daemon.api().find(path).orElseThrow(), members));
    }

    static boolean isRolledOut(Document deployment, int pods) {
        var status = deployment.at("status");
        return status.path("observedGeneration").asLong()
                        == deployment.at("metadata", "generation").asLong()
                && status.path("replicas").asInt() <= pods
                && status.path("updatedReplicas").asInt() == pods
                && status.path("availableReplicas").asInt() == pods;
    }

    /** Watches a member for a copy that has the image tag and meets the condition. */
    WatchStopwatch watch(SimulatedCluster member, String tag, Predicate<Document> condition) {
        return new WatchStopwatch(
                member.store(),
                ResourceType.DEPLOYMENTS,
                name + ":" + tag + " in " + member.name(),
                copy ->
                        copy.key().name().equals(name)
                                && image(copy.content()).endsWith(":" + tag)
                                && condition.test(copy.content()));
    }

    static String image(Document deployment) {
        return deployment
                .at("spec", "template", "spec", "containers")
                .path(0)
                .path("image")
                .asText();
    }

    /** Returns the path of a collection in the workload's namespace. */
    String collection(String apiRoot, String plural) {
        return apiRoot + "/namespaces/" + name + "/" + plural;
    }

    String deployments() {
        return collection("/apis/apps/v1", "deployments");
    }
}
