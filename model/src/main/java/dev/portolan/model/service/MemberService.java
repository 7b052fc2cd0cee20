package dev.portolan.model.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The observed state of one Service in one member cluster ({@code portolan.dev/v1alpha1
 * MemberService}, named {@code service.cluster}). The loop that watches the member writes it, and
 * service discovery reads it.
 */
public record MemberService(Namespace namespace, Spec spec) {
    public static final String KIND = "MemberService";

    /**
     * The Service as the member reports it.
     *
     * @param headless whether the Service has no cluster IP
     * @param clusterIps the virtual IPs inside the member; empty if headless
     * @param importIps the IPs of the derived Service that imports it into this member ({@code
     *     ServiceImport.spec.ips} there)
     * @param gatewayAddresses the load balancer addresses at which it is reachable from outside the
     *     member
     * @param answer the annotation {@code portolan.dev/answer}: {@code gateways} to answer DNS
     *     queries with gateway addresses, or empty
     * @param targetPorts the same ports by name, with the numbers that the endpoints listen on
     * @param sessionAffinitySeconds the timeout of ClientIP session affinity; empty without
     *     affinity
     * @param exportedAt the creation time of the member's own ServiceExport, if there is one
     * @param servingSince the time since which it has had ready endpoints; empty if it has none or
     *     the start was not observed
     * @param drained whether new clients go to other members whenever possible
     * @param exportedMetadata the labels and annotations that its exports give to the imports
     * @param externalName whether the Service is of type ExternalName, which cannot be exported
     * @param loadBalancerHosts the DNS names of a load balancer without IP addresses, which the
     *     leader resolves to {@code gatewayAddresses}
     * @param placed whether the control cluster has placed the Service in the member, now or
     *     earlier
     */
    @RecordBuilder
    public record Spec(
            String service,
            ClusterName cluster,
            boolean headless,
            List<ServicePort> ports,
            List<String> clusterIps,
            List<String> importIps,
            List<String> gatewayAddresses,
            List<ServiceEndpoint> endpoints,
            String answer,
            Map<String, String> labels,
            List<ServicePort> targetPorts,
            Optional<Integer> sessionAffinitySeconds,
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
