package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The data of the DNS benchmarks: 10,000 services exported from three member clusters, and
 * wire-format queries for them.
 */
final class SyntheticServices {
    static final int TYPE_A = 1;
    static final int TYPE_AAAA = 28;
    static final int SERVICES = 10_000;
    static final String COREFILE =
            """
            clusterset.local:0 {
                bind 127.0.0.1
                portolan clusterset.local
            }
            """;

    private static final Namespace NAMESPACE = new Namespace("bench");
    private static final int MEMBERS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private SyntheticServices() {}

    /**
     * Writes the member clusters, the ServiceExports and the MemberServices. A MemberService
     * reports the addresses of one service in one member.
     */
    static void writeTo(InMemoryStore store) {
        for (int member = 0; member < MEMBERS; member++) {
            create(
                    store,
                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "m" + member),
                    """
                    {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster",
                     "metadata": {"name": "m%1$d"},
                     "spec": {"endpoint": "https://127.0.0.1:6443", "networks": ["127.20.%1$d.0/24"]},
                     "status": {"conditions": [{"type": "Ready", "status": "True", "reason": "Answers",
                       "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
                    """
                            .formatted(member));
        }
        for (int service = 0; service < SERVICES; service++) {
            create(
                    store,
                    new ResourceKey(ResourceType.SERVICE_EXPORTS, NAMESPACE, serviceName(service)),
                    """
                    {"apiVersion": "multicluster.x-k8s.io/v1beta1", "kind": "ServiceExport",
                     "metadata": {"namespace": "bench", "name": "%s"}}
                    """
                            .formatted(serviceName(service)));
            for (int member = 0; member < MEMBERS; member++) {
                String objectName = serviceName(service) + ".m" + member;
                create(
                        store,
                        new ResourceKey(ResourceType.MEMBER_SERVICES, NAMESPACE, objectName),
                        """
                        {"apiVersion": "internal.portolan.dev/v1alpha1", "kind": "MemberService",
                         "metadata": {"namespace": "bench", "name": "%1$s"},
                         "spec": {"service": "%2$s", "cluster": "m%3$d", "headless": false,
                           "ports": [{"name": "http", "protocol": "TCP", "port": 80}],
                           "clusterIps": ["10.4%3$d.0.9"], "gatewayAddresses": ["127.20.%3$d.10"],
                           "endpoints": [{"address": "10.14%3$d.0.1", "ready": true}]}}
                        """
                                .formatted(objectName, serviceName(service), member));
            }
        }
    }

    private static void create(InMemoryStore store, ResourceKey key, String json) {
        store.write(Write.create(key, Document.parse(json)));
    }

    /** Waits, with a timeout, until the service catalog is loaded. */
    static void awaitCatalog(CatalogSource catalog) {
        BenchmarkPoller.until(TIMEOUT, "the service catalog", catalog::current);
    }

    /** Encodes an A query for a service, as a stub resolver sends it. */
    static byte[] query(int id, int service) {
        return query(id, serviceName(service), TYPE_A);
    }

    static byte[] query(int id, String service, int type) {
        return queryInZone(id, service + ".bench.svc", type);
    }

    /** Encodes a query for a name that is relative to {@code clusterset.local}. */
    static byte[] queryInZone(int id, String name, int type) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {(byte) (id >> 8), (byte) id, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0});
        for (String label : (name + ".clusterset.local").split("\\.", -1)) {
            out.write(label.length());
            out.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
        }
        out.writeBytes(new byte[] {0, 0, (byte) type, 0, 1});
        return out.toByteArray();
    }

    static String serviceName(int service) {
        return "service-" + service;
    }
}
