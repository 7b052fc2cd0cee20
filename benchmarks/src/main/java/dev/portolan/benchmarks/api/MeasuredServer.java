package dev.portolan.benchmarks.api;

import dev.portolan.cli.client.ControlClient;

/**
 * A Kubernetes API server under load: Portolan or kube-apiserver.
 *
 * @param token an administrator's bearer token, for wrk
 */
public record MeasuredServer(String url, String token, ControlClient api) {
    void create(String collection, String json) {
        ControlClient.require(
                api.send("POST", collection, "application/json", json), "POST " + collection);
    }

    void createNamespace(String name) {
        create(
                "/api/v1/namespaces",
                """
                {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "%s"}}
                """
                        .formatted(name));
    }
}
