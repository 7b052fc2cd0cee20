package dev.portolan.discovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.Endpoint;
import dev.portolan.model.service.ServicePort;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A test builder for a multi-cluster service in the namespace {@code boutique}.
 */
final class ServiceFixture {
    static final ServicePort HTTP = new ServicePort("http", "TCP", 80);

    private final ServiceName name;
    private final ImportType type;
    private final List<Exporter> exporters = new ArrayList<>();
    private final Map<ClusterName, List<String>> imports = new HashMap<>();
    private boolean gateways;

    private ServiceFixture(String name, ImportType type) {
        this.name = ServiceName.of("boutique", name);
        this.type = type;
    }

    static ServiceFixture aService(String name) {
        return new ServiceFixture(name, ImportType.CLUSTER_SET_IP);
    }

    static ServiceFixture aHeadlessService(String name) {
        return new ServiceFixture(name, ImportType.HEADLESS);
    }

    /**
 * Adds an exporter with {@code ready} of {@code total} endpoints ready. An empty {@code gateway} means none.
 */
    ServiceFixture exportedBy(
            String cluster, boolean memberReady, int ready, int all, String gateway) {
        return exportedBy(
                cluster, memberReady ? Availability.READY : Availability.LOST, ready, all, gateway);
    }

    /**
 * Adds an exporter with one ready endpoint.
 */
    ServiceFixture exportedBy(String cluster, Availability member, String gateway) {
        return exportedBy(cluster, member, 1, 1, gateway);
    }

    private ServiceFixture exportedBy(
            String cluster, Availability member, int ready, int all, String gateway) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (int i = 0; i < all; i++) {
            endpoints.add(
                    new Endpoint(
                            "10.140." + cluster.length() + "." + i, Optional.empty(), i < ready));
        }
        exporters.add(
                new Exporter(
                        new ClusterName(cluster),
                        member,
                        List.of(HTTP),
                        gateway.isEmpty() ? List.of() : List.of(gateway),
                        endpoints));
        return this;
    }

    /**
 * Puts the most recently added exporter in slow start.
 */
    ServiceFixture startingWith(int share) {
        return lastWith(share, false);
    }

    /**
 * Drains the service in the most recently added exporter.
 */
    ServiceFixture drainedThere() {
        return lastWith(SlowStart.FULL, true);
    }

    private ServiceFixture lastWith(int share, boolean drained) {
        Exporter last = exporters.removeLast();
        exporters.add(
                new Exporter(
                        last.cluster(),
                        last.member(),
                        last.ports(),
                        last.gatewayAddresses(),
                        last.endpoints(),
                        share,
                        drained,
                        Optional.empty()));
        return this;
    }

    ServiceFixture importedBy(String cluster, String ip) {
        imports.put(new ClusterName(cluster), List.of(ip));
        return this;
    }

    ServiceFixture answeringGateways() {
        gateways = true;
        return this;
    }

    ImportedService build() {
        return new ImportedService(
                name, type, gateways, List.of(HTTP), exporters, imports, List.of());
    }
}
