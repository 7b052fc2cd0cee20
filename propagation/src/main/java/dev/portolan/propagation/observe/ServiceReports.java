package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSyntax;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.service.TrafficSettings;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.ExportSettings;
import dev.portolan.propagation.imports.DerivedService;
import dev.portolan.propagation.imports.ImportNames;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds a {@link MemberService} for each service that is exported from, propagated to or imported
 * into a member cluster. Pure.
 */
final class ServiceReports {
    /** The default of {@code sessionAffinityConfig} in Kubernetes. */
    private static final int DEFAULT_AFFINITY_SECONDS = 10_800;

    /**
     * The maximum number of reported ports, because merging and matching them takes quadratic time.
     * Kubernetes allows 20,000.
     */
    static final int MAX_PORTS = 256;

    private ServiceReports() {}

    /** Returns the services whose report reads an object. */
    static Stream<ServiceRef> readersOf(ResourceKey key, Document object) {
        if (key.type().equals(ResourceType.SERVICES) && ManagedMetadata.isImport(object)) {
            return ImportNames.addressedBy(object).stream();
        }
        Stream<String> names = Stream.empty();
        if (key.type().equals(ResourceType.SERVICES)
                || key.type().equals(ResourceType.SERVICE_EXPORTS)) {
            names = Stream.of(key.name());
        } else if (key.type().equals(ResourceType.ENDPOINT_SLICES)) {
            names =
                    object
                            .optionalText("metadata", "labels", ServiceEndpoints.SERVICE_LABEL)
                            .stream();
        }
        return names.map(name -> new ServiceRef(key.namespace(), name));
    }

    /**
     * @param exports the federation-wide exports
     */
    static Map<ServiceRef, MemberService> of(
            ClusterName member,
            MemberSnapshot snapshot,
            Map<ServiceRef, ExportSettings> exports,
            Optional<Gateway> gateway,
            FederationUid federation) {
        Map<ServiceRef, List<Document>> slices = ServiceEndpoints.slicesByService(snapshot);
        Map<ServiceRef, Document> localExports = localExports(snapshot);
        Map<ServiceRef, List<String>> imports = importIps(snapshot);
        Map<ServiceRef, MemberService> reports = new TreeMap<>();
        for (Document service : snapshot.all(ResourceType.SERVICES)) {
            ServiceRef ref = new ServiceRef(service.namespace(), service.name());
            boolean propagated =
                    ManagedMetadata.isManagedBy(service, federation)
                            && !service.labels().containsKey(ManagedMetadata.DERIVED);
            if (propagated || exports.containsKey(ref) || localExports.containsKey(ref)) {
                Optional<Document> localExport = Optional.ofNullable(localExports.get(ref));
                var local = localExport.map(ExportSettings::of).orElse(ExportSettings.NONE);
                ExportSettings settings =
                        exports.getOrDefault(ref, ExportSettings.NONE)
                                .merge(local)
                                .merge(ExportSettings.of(service));
                reports.put(
                        ref,
                        report(
                                member,
                                service,
                                ServiceEndpoints.of(slices.getOrDefault(ref, List.of())),
                                imports.getOrDefault(ref, List.of()),
                                gateway,
                                settings,
                                localExport.map(
                                        export -> export.createdAt().orElse(Instant.EPOCH))));
            }
        }
        imports.forEach(
                (ref, ips) -> reports.computeIfAbsent(ref, _ -> importOnly(member, ref, ips)));
        // The names of derived objects and routes join these names with dots and slashes.
        reports.keySet()
                .removeIf(ref ->
                        ref.namespace().isSystem()
                                || !LabelSyntax.isDnsLabel(ref.namespace().name())
                                || !LabelSyntax.isDnsLabel(ref.name()));
        return reports;
    }

    private static MemberService report(
            ClusterName member,
            Document service,
            ServiceEndpoints endpoints,
            List<String> importIps,
            Optional<Gateway> gateway,
            ExportSettings settings,
            Optional<Instant> exportedAt) {
        boolean headless = service.text("spec", "clusterIP").equals("None");
        Map<String, String> labels = new HashMap<>(service.labels());
        labels.remove(ManagedMetadata.FEDERATION);
        return new MemberService(
                service.namespace(),
                new MemberService.Spec(
                        service.name(),
                        member,
                        headless,
                        ports(service),
                        headless ? List.of() : DerivedService.clusterIps(service),
                        importIps,
                        gatewayAddresses(service, gateway),
                        endpoints.endpoints(),
                        settings.answer(),
                        labels,
                        endpoints.ports(),
                        sessionAffinity(service),
                        exportedAt,
                        Optional.empty(),
                        settings.isDrained(member),
                        settings.metadata(),
                        service.read(TrafficSettings.class, "spec"),
                        service.text("spec", "type").equals("ExternalName"),
                        settings.callers(),
                        LoadBalancerAddresses.of(service).hosts(),
                        /* placed= */ false));
    }

    private static MemberService importOnly(ClusterName member, ServiceRef ref, List<String> ips) {
        return new MemberService(
                ref.namespace(), MemberService.Spec.empty(ref.name(), member).withImportIps(ips));
    }

    private static Map<ServiceRef, Document> localExports(MemberSnapshot snapshot) {
        Map<ServiceRef, Document> exports = new HashMap<>();
        for (Document export : snapshot.all(ResourceType.SERVICE_EXPORTS)) {
            if (!ObjectFields.isTerminating(export)) {
                exports.put(new ServiceRef(export.namespace(), export.name()), export);
            }
        }
        return exports;
    }

    private static Optional<Integer> sessionAffinity(Document service) {
        return service.text("spec", "sessionAffinity").equals("ClientIP")
                ? Optional.of(
                        service.at("spec", "sessionAffinityConfig", "clientIP", "timeoutSeconds")
                                .asInt(DEFAULT_AFFINITY_SECONDS))
                : Optional.empty();
    }

    static List<ServicePort> ports(Document service) {
        List<ServicePort> ports =
                service.items("spec", "ports").stream().map(ServiceReports::port).toList();
        // Truncate in name order, so that the same ports remain as for the EndpointSlices.
        return ports.size() <= MAX_PORTS
                ? ports
                : ports.stream()
                        .sorted(Comparator.comparing(ServicePort::name))
                        .limit(MAX_PORTS)
                        .toList();
    }

    static ServicePort port(JsonNode port) {
        return new ServicePort(
                port.path("name").asText(""),
                port.path("protocol").asText("TCP"),
                port.path("port").asInt(),
                port.path("appProtocol").asText(""));
    }

    /**
     * Returns the Service's load balancer IPs, or the member's gateway if it has no load balancer.
     * An ExternalName Service is only a DNS alias and has neither.
     */
    private static List<String> gatewayAddresses(Document service, Optional<Gateway> gateway) {
        if (service.text("spec", "type").equals("ExternalName")) {
            return List.of();
        }
        var loadBalancer = LoadBalancerAddresses.of(service);
        return loadBalancer.ips().isEmpty() && loadBalancer.hosts().isEmpty()
                ? gateway.map(Gateway::address).stream().toList()
                : loadBalancer.ips();
    }

    private static Map<ServiceRef, List<String>> importIps(MemberSnapshot snapshot) {
        Map<ServiceRef, List<String>> ips = new HashMap<>();
        for (Document service : snapshot.all(ResourceType.SERVICES)) {
            ImportNames.addressedBy(service)
                    .ifPresent(imported -> ips.put(imported, DerivedService.importIps(service)));
        }
        return ips;
    }
}
