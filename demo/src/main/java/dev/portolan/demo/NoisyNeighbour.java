package dev.portolan.demo;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

/**
 * A demo workload that uses up a member cluster's free capacity. It is applied directly to the
 * member's API server, so the federation does not manage it.
 */
final class NoisyNeighbour {
    private static final String DEPLOYMENT_NAME = "render-farm";
    private static final Namespace NAMESPACE = Namespace.of("default");

    /** A Deployment that requests more than a member can hold. The excess pods stay pending. */
    private static final String MANIFEST =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: render-farm, namespace: default}
            spec:
              replicas: 60
              selector: {matchLabels: {app: render-farm}}
              template:
                metadata: {labels: {app: render-farm}}
                spec:
                  containers:
                    - name: renderer
                      image: registry.example.org/renderer:1
                      resources: {requests: {cpu: 500m, memory: 256Mi}}
            """;

    private NoisyNeighbour() {}

    static void deployTo(SimulatedCluster member) {
        try (ControlClient client = client(member)) {
            KubectlApply kubectl = new KubectlApply(client);
            KubectlApply.read(DEPLOYMENT_NAME, MANIFEST).forEach(kubectl::apply);
        }
    }

    /** Deletes the workload, if it exists. */
    static void removeFrom(SimulatedCluster member) {
        try (ControlClient client = client(member)) {
            String path =
                    ControlClient.path(ResourceType.DEPLOYMENTS, "v1", NAMESPACE, DEPLOYMENT_NAME);
            ControlClient.Answer response = client.send("DELETE", path, "application/json", "");
            if (response.status() != 404) {
                var _ = ControlClient.require(response, "delete " + DEPLOYMENT_NAME);
            }
        }
    }

    private static ControlClient client(SimulatedCluster member) {
        return new ControlClient(
                UserKubeconfig.parse(member.name().value(), member.kubeconfig().toYaml()));
    }
}
