package dev.portolan.daemon.members;

import dev.portolan.model.resource.Document;

/** The objects of a small service, {@code shop/web}. */
final class ShopManifests {
    private ShopManifests() {}

    static Document deployment(int replicas) {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment",
                 "metadata": {"namespace": "shop", "name": "web", "uid": "d1", "generation": 1,
                              "creationTimestamp": "2026-01-01T00:00:00Z"},
                 "spec": {"replicas": %d, "selector": {"matchLabels": {"app": "web"}},
                          "template": {"metadata": {"labels": {"app": "web"}},
                                       "spec": {"containers": [{"name": "main", "image": "nginx:1.27",
                                           "resources": {"requests": {"cpu": "1000m"}}}]}}}}
                """
                        .formatted(replicas));
    }

    static Document configMap() {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "ConfigMap",
                 "metadata": {"namespace": "shop", "name": "settings"}, "data": {"colour": "blue"}}
                """);
    }

    static Document service() {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Service",
                 "metadata": {"namespace": "shop", "name": "web", "uid": "s1"},
                 "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}}
                """);
    }

    static Document slice(String address) {
        return Document.parse(
                """
                {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
                 "metadata": {"namespace": "shop", "name": "web-1", "uid": "es1",
                              "labels": {"kubernetes.io/service-name": "web"}},
                 "addressType": "IPv4",
                 "endpoints": [{"addresses": ["%s"], "conditions": {"ready": true}}],
                 "ports": [{"port": 80}]}
                """
                        .formatted(address));
    }
}
