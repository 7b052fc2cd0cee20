package dev.portolan.benchmarks.dns;

import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

/**
 * A fake Kubernetes cluster for the {@code kubernetes} plugin, with the same service names as
 * {@link SyntheticServices}.
 */
final class SyntheticKubernetesServices {
    private SyntheticKubernetesServices() {}

    /** Returns a source that delivers all objects immediately and never changes. */
    static KubernetesSource source() {
        return (request, listener) -> {
            listener.onUpsert(
                    ResourceType.NAMESPACES,
                    Document.parse(
                            """
                            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "bench"}}
                            """));
            for (int i = 0; i < SyntheticServices.SERVICES; i++) {
                listener.onUpsert(ResourceType.SERVICES, service(i));
            }
            listener.onSynced();
            return () -> {};
        };
    }

    private static Document service(int number) {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Service",
                 "metadata": {"namespace": "bench", "name": "%1$s"},
                 "spec": {"type": "ClusterIP", "clusterIP": "%2$s", "clusterIPs": ["%2$s"],
                   "ports": [{"name": "http", "protocol": "TCP", "port": 80}]}}
                """
                        .formatted(
                                SyntheticServices.serviceName(number),
                                "10.96.%d.%d".formatted(number / 250, 1 + number % 250)));
    }
}
