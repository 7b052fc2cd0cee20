package dev.portolan.benchmarks.dns;

import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

/**
 * A fake Kubernetes cluster for the {@code kubernetes} plugin, with the same service names as {@link Federation}.
 */
final class Cluster {
    private Cluster() {}

    /**
 * Returns a source that delivers all objects immediately and never changes.
 */
    static KubernetesSource source() {
        return (wanted, listener) -> {
            listener.present(
                    ResourceType.NAMESPACES,
                    Document.parse(
                            """
                            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "bench"}}
                            """));
            for (int i = 0; i < Federation.SERVICES; i++) {
                listener.present(ResourceType.SERVICES, service(i));
            }
            listener.synced();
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
                                Federation.name(number),
                                "10.96.%d.%d".formatted(number / 250, 1 + number % 250)));
    }
}
