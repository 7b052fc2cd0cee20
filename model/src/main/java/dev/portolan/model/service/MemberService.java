package dev.portolan.model.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The observed state of one Service in one member cluster ({@code internal.portolan.dev/v1alpha1
 * MemberService}, named {@code service.cluster}). The loop that watches the member writes it, and
 * service discovery reads it.
 */
public record MemberService(Namespace namespace, Spec spec) {
    public static final String KIND = "MemberService";

    /**
     * The Service as the member reports it.
     *
     * @param service the service's name
     * @param cluster the name of the member cluster
     * @param headless whether the Service is headless
     * @param ports the service's ports
     * @param clusterIps the Service's virtual IPs inside the member. Java: empty if headless
     * @param importIps the IPs of the derived Service that imports the service into this member
     * @param gatewayAddresses the addresses at which the Service is reachable from outside the
     *     member
     * @param endpoints the Service's endpoints
     * @param answer the annotation portolan.dev/answer. The value gateways makes DNS return gateway
     *     addresses. Empty for the default behaviour
     * @param labels the service's labels
     * @param targetPorts the ports by the same names, with the numbers that the endpoints listen on
     * @param sessionAffinitySeconds the timeout of ClientIP session affinity. Absent without
     *     affinity
     * @param exportedAt the creation time of the member's own ServiceExport
     * @param servingSince the time since which the Service has had ready endpoints. Java: empty if
     *     it has none or the start was not observed
     * @param drained whether new clients go to other members whenever possible
     * @param exportedMetadata the metadata that the exports give to the ServiceImports
     * @param traffic the routing fields of the Service
     * @param externalName whether the Service is of type ExternalName, which cannot be exported
     * @param allowedCallers the callers that the export admits. An absent list admits all
     * @param loadBalancerHosts the DNS names of a load balancer without IP addresses. The leader
     *     resolves them to gatewayAddresses
     * @param placed whether the control cluster has placed the Service in the member, now or
     *     earlier
     */
    @RecordBuilder
    public record Spec(
            @Required String service,
            @Required ClusterName cluster,
            boolean headless,
            List<ServicePort> ports,
            List<String> clusterIps,
            List<String> importIps,
            List<String> gatewayAddresses,
            List<ServiceEndpoint> endpoints,
            @OpenApi(values = {"", "gateways"}) String answer,
            Map<String, String> labels,
            List<ServicePort> targetPorts,
            @OpenApi(minimum = 1, maximum = 86400) Optional<Integer> sessionAffinitySeconds,
            Optional<Instant> exportedAt,
            Optional<Instant> servingSince,
            boolean drained,
            ExportedMetadata exportedMetadata,
            TrafficSettings traffic,
            boolean externalName,
            AllowedCallers allowedCallers,
            List<String> loadBalancerHosts,
            boolean placed)
            implements MemberServiceSpecBuilder.With {
        public Spec {
            allowedCallers = allowedCallers == null ? AllowedCallers.ALL : allowedCallers;
            traffic = traffic == null ? TrafficSettings.DEFAULT : traffic;
            ports = List.copyOf(ports);
            clusterIps = List.copyOf(clusterIps);
            importIps = List.copyOf(importIps);
            gatewayAddresses = List.copyOf(gatewayAddresses);
            loadBalancerHosts = List.copyOf(loadBalancerHosts);
            endpoints = List.copyOf(endpoints);
            labels = ImmutableCopy.of(labels);
            targetPorts = List.copyOf(targetPorts);
            exportedMetadata = exportedMetadata == null ? ExportedMetadata.NONE : exportedMetadata;
        }

        /** Returns the spec of a Service that has no ports, addresses or export settings. */
        public static Spec empty(String service, ClusterName cluster) {
            return new Spec(
                    service,
                    cluster,
                    false,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    "",
                    Map.of(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    ExportedMetadata.NONE,
                    TrafficSettings.DEFAULT,
                    false,
                    AllowedCallers.ALL,
                    List.of(),
                    /* placed= */ false);
        }

        /**
         * Returns true if the Service can be exported. Returns false for an ExternalName, or if the
         * member only imports it.
         */
        public boolean hasAddresses() {
            return !externalName
                    && (headless
                            || !clusterIps.isEmpty()
                            || !endpoints.isEmpty()
                            || !gatewayAddresses.isEmpty());
        }

        /** Returns true if pods of a member may call this export. */
        public boolean admits(ClusterName member) {
            return member.equals(cluster)
                    || allowedCallers.members().isEmpty()
                    || allowedCallers.members().contains(member.value());
        }

        /** Returns the service's ports with the numbers that one endpoint listens on. */
        public List<ServicePort> portsOf(ServiceEndpoint endpoint) {
            if (targetPorts.isEmpty()) {
                return ports;
            }
            return endpoint.ports().isEmpty() ? targetPorts : endpoint.ports();
        }

        /** Returns the number of ready endpoints. */
        public int readyEndpoints() {
            return (int) endpoints.stream().filter(ServiceEndpoint::ready).count();
        }
    }

    /**
     * Decodes a MemberService object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static MemberService read(Document document) {
        return document.decodeCached(
                MemberService.class,
                stored -> new MemberService(stored.namespace(), stored.read(Spec.class, "spec")));
    }

    public static ResourceKey key(Namespace namespace, String service, ClusterName cluster) {
        return new ResourceKey(ResourceType.MEMBER_SERVICES, namespace, service + "." + cluster);
    }
}
