package dev.portolan.model.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A service as one member has it ({@code portolan.dev/v1alpha1 MemberService}, named {@code
 * service.cluster}); written by the member's observer, read by discovery.
 */
public record MemberService(Namespace namespace, Spec spec) {
    public static final String KIND = "MemberService";

    /**
     * What the member reports.
     *
     * @param headless whether it has no cluster IP on purpose
     * @param clusterIps its virtual addresses inside the member; empty where headless
     * @param importIps of the derived service that imports it into this member ({@code
     *     ServiceImport.spec.ips} there)
     * @param gatewayAddresses where it can be reached from outside this member: its load balancer's
     *     addresses
     * @param answer the annotation {@code portolan.dev/answer}: {@code gateways}, or empty
     * @param targetPorts the same ports by name, with the numbers that the endpoints listen on
     * @param sessionAffinitySeconds for how long a client stays at one endpoint; empty where it
     *     does not
     * @param exportedAt since when the member has a ServiceExport of its own for it
     * @param servingSince since when it has had ready endpoints; empty where it has none, and where
     *     nobody has seen it begin
     * @param drained whether the member gets no new clients for it while others can take them
     * @param exportedMetadata the labels and annotations that its exports give to the imports
     * @param externalName whether the Service is of type ExternalName, which cannot be exported
     */
    public record Spec(
            String service,
            ClusterName cluster,
            boolean headless,
            List<ServicePort> ports,
            List<String> clusterIps,
            List<String> importIps,
            List<String> gatewayAddresses,
            List<Endpoint> endpoints,
            String answer,
            Map<String, String> labels,
            List<ServicePort> targetPorts,
            Optional<Integer> sessionAffinitySeconds,
            Optional<Instant> exportedAt,
            Optional<Instant> servingSince,
            boolean drained,
            ExportedMetadata exportedMetadata,
            TrafficSettings traffic,
            boolean externalName) {
        public Spec {
            traffic = traffic == null ? TrafficSettings.DEFAULT : traffic;
            ports = Json.listOrEmpty(ports);
            clusterIps = Json.listOrEmpty(clusterIps);
            importIps = Json.listOrEmpty(importIps);
            gatewayAddresses = Json.listOrEmpty(gatewayAddresses);
            endpoints = Json.listOrEmpty(endpoints);
            answer = answer == null ? "" : answer;
            labels = Json.mapOrEmpty(labels);
            targetPorts = Json.listOrEmpty(targetPorts);
            sessionAffinitySeconds =
                    sessionAffinitySeconds == null ? Optional.empty() : sessionAffinitySeconds;
            exportedAt = exportedAt == null ? Optional.empty() : exportedAt;
            servingSince = servingSince == null ? Optional.empty() : servingSince;
            exportedMetadata = exportedMetadata == null ? ExportedMetadata.NONE : exportedMetadata;
        }

        /**
         * Without session affinity and an export of its own, its ports as the endpoints have them.
         */
        public Spec(
                String service,
                ClusterName cluster,
                boolean headless,
                List<ServicePort> ports,
                List<String> clusterIps,
                List<String> importIps,
                List<String> gatewayAddresses,
                List<Endpoint> endpoints,
                String answer,
                Map<String, String> labels) {
            this(
                    service,
                    cluster,
                    headless,
                    ports,
                    clusterIps,
                    importIps,
                    gatewayAddresses,
                    endpoints,
                    answer,
                    labels,
                    ports,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    ExportedMetadata.NONE,
                    TrafficSettings.DEFAULT,
                    false);
        }

        /** The same, serving since then. */
        public Spec servingSince(Optional<Instant> since) {
            return new Spec(
                    service,
                    cluster,
                    headless,
                    ports,
                    clusterIps,
                    importIps,
                    gatewayAddresses,
                    endpoints,
                    answer,
                    labels,
                    targetPorts,
                    sessionAffinitySeconds,
                    exportedAt,
                    since,
                    drained,
                    exportedMetadata,
                    traffic,
                    externalName);
        }

        /** Whether there is anything to export: not of an import alone, nor of an ExternalName. */
        public boolean hasAddresses() {
            return !externalName
                    && (headless
                            || !clusterIps.isEmpty()
                            || !endpoints.isEmpty()
                            || !gatewayAddresses.isEmpty());
        }

        /** How many endpoints are ready. */
        public int readyEndpoints() {
            return (int) endpoints.stream().filter(Endpoint::ready).count();
        }
    }

    /**
     * @throws dev.portolan.model.resource.DocumentException naming the field that does not fit
     */
    public static MemberService read(Document document) {
        return document.as(
                MemberService.class,
                stored -> new MemberService(stored.namespace(), stored.read(Spec.class, "spec")));
    }

    public static ResourceKey key(Namespace namespace, String service, ClusterName cluster) {
        return new ResourceKey(ResourceType.MEMBER_SERVICES, namespace, service + "." + cluster);
    }
}
