package dev.portolan.discovery.service;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A test builder for a multi-cluster service in the namespace {@code boutique}. */
public final class ServiceFixture {
    static final ServicePort HTTP = new ServicePort("http", "TCP", 80);

    private final ServiceName name;
    private final ImportType type;
    private final List<ServiceExporter> exporters = new ArrayList<>();
    private final Map<ClusterName, List<String>> imports = new HashMap<>();
    private boolean answerGateways;

    private ServiceFixture(String name, ImportType type) {
        this.name = ServiceName.of("boutique", name);
        this.type = type;
    }

    public static ServiceFixture aService(String name) {
        return new ServiceFixture(name, ImportType.CLUSTER_SET_IP);
    }

    public static ServiceFixture aHeadlessService(String name) {
        return new ServiceFixture(name, ImportType.HEADLESS);
    }

    /**
     * Adds an exporter with {@code ready} of {@code total} endpoints ready. An empty {@code
     * gateway} means none.
     */
    public ServiceFixture exportedBy(
            String cluster, boolean memberReady, int ready, int total, String gateway) {
        return exportedBy(
                cluster,
                memberReady ? MemberAvailability.READY : MemberAvailability.LOST,
                ready,
                total,
                gateway);
    }

    /** Adds an exporter with one ready endpoint. */
    public ServiceFixture exportedBy(
            String cluster, MemberAvailability availability, String gateway) {
        return exportedBy(cluster, availability, 1, 1, gateway);
    }

    private ServiceFixture exportedBy(
            String cluster, MemberAvailability availability, int ready, int total, String gateway) {
        List<ServiceEndpoint> endpoints = new ArrayList<>();
        for (int i = 0; i < total; i++) {
            endpoints.add(
                    new ServiceEndpoint(
                            "10.140." + cluster.length() + "." + i, Optional.empty(), i < ready));
        }
        exporters.add(
                MergedServices.exporter(
                        new ClusterName(cluster),
                        availability,
                        List.of(HTTP),
                        gateway.isEmpty() ? List.of() : List.of(gateway),
                        endpoints));
        return this;
    }

    /** Puts the most recently added exporter in slow start. */
    public ServiceFixture inSlowStart(int shareTenths) {
        return updateLastExporter(shareTenths, false);
    }

    /** Drains the service in the most recently added exporter. */
    public ServiceFixture drained() {
        return updateLastExporter(SlowStart.FULL_SHARE, true);
    }

    private ServiceFixture updateLastExporter(int shareTenths, boolean drained) {
        ServiceExporter last = exporters.removeLast();
        exporters.add(
                new ServiceExporter(
                        last.cluster(),
                        last.availability(),
                        last.ports(),
                        last.gatewayAddresses(),
                        last.endpoints(),
                        shareTenths,
                        drained,
                        Optional.empty()));
        return this;
    }

    public ServiceFixture importedBy(String cluster, String ip) {
        imports.put(new ClusterName(cluster), List.of(ip));
        return this;
    }

    public ServiceFixture answeringGateways() {
        answerGateways = true;
        return this;
    }

    public ImportedService build() {
        return new ImportedService(
                name, type, answerGateways, List.of(HTTP), exporters, imports, List.of());
    }
}
