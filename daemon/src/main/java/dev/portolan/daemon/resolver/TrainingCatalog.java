package dev.portolan.daemon.resolver;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.nio.file.Path;

/**
 * A minimal service catalog, with two members and the service {@code web.shop}. {@code
 * deploy/class-archive} starts a resolver from it to record the classes for the JVM's AOT cache.
 */
public final class TrainingCatalog {
    private static final Revision REVISION = new Revision(1);
    private static final Namespace SHOP = Namespace.of("shop");

    private TrainingCatalog() {}

    /** Writes the catalog to the state file given as the only argument. */
    public static void main(String[] arguments) {
        write(Path.of(arguments[0]));
    }

    static void write(Path file) {
        try (CatalogCacheFile catalogFile = CatalogCacheFile.open(file)) {
            catalogFile.scheduleWrite(catalog());
        }
    }

    static ServiceCatalog catalog() {
        CatalogBuilder builder = new CatalogBuilder();
        for (String member : new String[] {"north", "south"}) {
            String other = member.equals("north") ? "south" : "north";
            put(
                    builder,
                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, member),
                    """
                    {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster", "metadata": {"name": "%1$s"},
                     "spec": {"endpoint": "https://192.0.2.1:6443", "networks": ["192.0.2.%2$d/32"]},
                     "status": {
                       "latency": [{"to": "%3$s", "p50Millis": 20.5, "p99Millis": 21.5, "samples": 10,
                         "measuredAt": "2026-01-01T00:00:00Z"}],
                       "conditions": [{"type": "Ready", "status": "True", "reason": "Answers", "message": "",
                         "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
                    """
                            .formatted(member, member.equals("north") ? 1 : 2, other));
            put(
                    builder,
                    new ResourceKey(ResourceType.MEMBER_SERVICES, SHOP, "web." + member),
                    """
                    {"apiVersion": "internal.portolan.dev/v1alpha1", "kind": "MemberService",
                     "metadata": {"namespace": "shop", "name": "web.%1$s"},
                     "spec": {"service": "web", "cluster": "%1$s", "headless": false,
                       "ports": [{"name": "http", "protocol": "TCP", "port": 80}],
                       "clusterIps": ["192.0.2.10"], "gatewayAddresses": ["192.0.2.20"],
                       "endpoints": [{"address": "192.0.2.30", "ready": true}]}}
                    """
                            .formatted(member));
        }
        put(
                builder,
                new ResourceKey(ResourceType.SERVICE_EXPORTS, SHOP, "web"),
                """
                {"apiVersion": "multicluster.x-k8s.io/v1beta1", "kind": "ServiceExport",
                 "metadata": {"namespace": "shop", "name": "web"}}
                """);
        return builder.build(REVISION);
    }

    private static void put(CatalogBuilder builder, ResourceKey key, String content) {
        builder.put(new StoredObject(key, REVISION, REVISION, Document.parse(content)));
    }
}
