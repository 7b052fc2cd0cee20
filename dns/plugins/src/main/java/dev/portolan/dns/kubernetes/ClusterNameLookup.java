package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.NameLookupResult.Target;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks up a parsed service or pod name in the {@link ClusterIndex}, independently of the query
 * type.
 */
record ClusterNameLookup(ClusterDnsSettings settings, ClusterIndex index) {
    /**
     * The number of targets after which each further endpoint contributes only its first port.
     * Targets grow with addresses times ports, and a tenant controls both. A DNS message holds far
     * fewer SRV records.
     */
    static final int MAX_SRV_TARGETS = 16_384;

    /**
     * Returns the addresses and ports, or the CNAME target, of a name.
     *
     * @param clusterSet whether to search ServiceImports instead of local Services
     */
    NameLookupResult find(ClusterQueryName queryName, boolean clusterSet) {
        if (queryName.kind().isEmpty()) {
            return NameLookupResult.NO_DATA;
        }
        if (!hasNamespace(queryName.namespace())
                || (queryName.isPod() && settings.pods() == ClusterDnsSettings.PodMode.DISABLED)) {
            return NameLookupResult.NXDOMAIN;
        }
        if (queryName.service().isEmpty()) {
            return NameLookupResult.NO_DATA;
        }
        return queryName.isPod() ? findPod(queryName) : findService(queryName, clusterSet);
    }

    boolean hasNamespace(String namespace) {
        return settings.exposes(namespace) && index.hasNamespace(namespace);
    }

    /**
     * Returns true if names exist below {@code _PROTOCOL.SERVICE.NAMESPACE.svc} or, in a cluster
     * set, below {@code CLUSTER.SERVICE.NAMESPACE.svc}.
     *
     * @param labels the four labels of such a name, leftmost first
     */
    boolean isEmptyNonTerminal(List<String> labels, boolean clusterSet) {
        String first = labels.getFirst();
        if (!labels.getLast().equals("svc") || !hasNamespace(labels.get(2))) {
            return false;
        }
        ServiceName name = ServiceName.of(labels.get(2), labels.get(1));
        if (first.startsWith("_")) {
            return find(ClusterQueryName.forProtocol(name, first.substring(1)), clusterSet)
                    instanceof NameLookupResult.Targets;
        }
        return clusterSet
                && index.endpoints(name, true).stream()
                        .anyMatch(slice ->
                                slice.cluster().equalsIgnoreCase(first)
                                        && !slice.endpoints().isEmpty());
    }

    private NameLookupResult findPod(ClusterQueryName queryName) {
        Optional<InetAddress> address = ClusterIpParser.parseDashed(queryName.service());
        if (address.isEmpty()) {
            return NameLookupResult.NXDOMAIN;
        }
        boolean exists =
                settings.pods() == ClusterDnsSettings.PodMode.INSECURE
                        || index.podsWithIp(address.get()).stream()
                                .anyMatch(pod ->
                                        pod.key().namespace().name().equals(queryName.namespace()));
        List<String> labels = List.of(queryName.service(), queryName.namespace(), "pod");
        return exists
                ? new NameLookupResult.Targets(List.of(new Target(labels, address.get(), 0)))
                : NameLookupResult.NXDOMAIN;
    }

    private NameLookupResult findService(ClusterQueryName queryName, boolean clusterSet) {
        ServiceName name = queryName.serviceName();
        Optional<Service> found = clusterSet ? index.serviceImport(name) : index.service(name);
        if (found.isEmpty()) {
            return NameLookupResult.NXDOMAIN;
        }
        Service service = found.get();
        return switch (service.kind()) {
            case EXTERNAL_NAME -> findExternalName(queryName, service);
            case HEADLESS -> findEndpoints(queryName, name, clusterSet);
            case CLUSTER_IP -> {
                if (settings.ignoreEmptyServices()
                        && hasNoEndpoints(index.endpoints(name, clusterSet))) {
                    yield NameLookupResult.NXDOMAIN;
                }
                if (!queryName.endpoint().isEmpty()) {
                    yield findEndpoints(queryName, name, clusterSet);
                }
                yield queryName.topology().isPresent()
                        ? NameLookupResult.NXDOMAIN
                        : findVirtualIps(queryName, service);
            }
        };
    }

    private static boolean hasNoEndpoints(List<EndpointSlice> slices) {
        return slices.stream().allMatch(slice -> slice.endpoints().isEmpty());
    }

    private static NameLookupResult findExternalName(ClusterQueryName queryName, Service service) {
        boolean isHostName =
                !service.externalName().isEmpty()
                        && ClusterIpParser.parse(service.externalName()).isEmpty();
        return isHostName && queryName.isWholeService()
                ? new NameLookupResult.Alias(service.externalName())
                : NameLookupResult.NXDOMAIN;
    }

    private static NameLookupResult findVirtualIps(ClusterQueryName queryName, Service service) {
        List<String> labels = serviceLabels(service.name());
        List<Target> targets = new ArrayList<>();
        boolean hasPort = false;
        for (ServicePort port : service.ports()) {
            if (matchesPort(queryName, port)) {
                hasPort = true;
                for (InetAddress address : service.addresses()) {
                    targets.add(new Target(labels, address, port.port()));
                }
            }
        }
        return hasPort ? new NameLookupResult.Targets(targets) : NameLookupResult.NXDOMAIN;
    }

    /**
     * Returns the ready endpoints that match the name. If the name selects a topology zone that has
     * none, {@code prefer} falls back to the other zones and {@code pin} yields NODATA.
     */
    NameLookupResult findEndpoints(
            ClusterQueryName queryName, ServiceName name, boolean clusterSet) {
        List<Target> inZone = new ArrayList<>();
        List<Target> outOfZone = new ArrayList<>();
        List<EndpointSlice> slices =
                queryName.endpoint().isEmpty()
                        ? index.endpoints(name, clusterSet)
                        : index.endpointsWithLabel(name, clusterSet, queryName.endpoint());
        for (EndpointSlice slice : slices) {
            String cluster = clusterSet ? slice.cluster() : "";
            List<ServicePort> ports = new ArrayList<>(slice.ports());
            ports.removeIf(port -> !matchesPort(queryName, port));
            for (Endpoint endpoint : slice.endpoints()) {
                String label = endpoint.label(settings.usePodNames());
                if (matchesEndpoint(queryName, label, cluster)) {
                    List<String> labels = endpointLabels(name, label, cluster);
                    List<Target> targets =
                            matchesTopology(queryName, endpoint) ? inZone : outOfZone;
                    for (ServicePort port : ports) {
                        targets.add(new Target(labels, endpoint.address(), port.port()));
                        if (targets.size() >= MAX_SRV_TARGETS) {
                            break;
                        }
                    }
                }
            }
        }
        if (inZone.isEmpty() && outOfZone.isEmpty()) {
            return NameLookupResult.NXDOMAIN;
        }
        boolean fallBack =
                inZone.isEmpty()
                        && queryName
                                .topology()
                                .map(ClusterQueryName.TopologyFilter::allowsFallback)
                                .orElse(false);
        return new NameLookupResult.Targets(fallBack ? outOfZone : inZone);
    }

    private static boolean matchesEndpoint(
            ClusterQueryName queryName, String label, String cluster) {
        return queryName.endpoint().isEmpty()
                || (queryName.endpoint().equalsIgnoreCase(label)
                        && queryName.cluster().equalsIgnoreCase(cluster));
    }

    /** Returns true if the query names no topology zone, or names the endpoint's zone. */
    private static boolean matchesTopology(ClusterQueryName queryName, Endpoint endpoint) {
        return queryName.topology().isEmpty()
                || endpoint.zone().equalsIgnoreCase(queryName.topology().get().zone());
    }

    static boolean matchesPort(ClusterQueryName queryName, ServicePort port) {
        return (queryName.port().isEmpty() || queryName.port().equalsIgnoreCase(port.name()))
                && (queryName.protocol().isEmpty()
                        || queryName.protocol().equalsIgnoreCase(port.protocol()));
    }

    /** Returns the labels of a service's name relative to the zone. */
    static List<String> serviceLabels(ServiceName name) {
        return List.of(name.name(), name.namespace().name(), "svc");
    }

    /**
     * Returns the labels of an endpoint's name relative to the zone.
     *
     * @param cluster the source cluster in a cluster set zone, otherwise empty
     */
    static List<String> endpointLabels(ServiceName name, String label, String cluster) {
        return cluster.isEmpty()
                ? List.of(label, name.name(), name.namespace().name(), "svc")
                : List.of(label, cluster, name.name(), name.namespace().name(), "svc");
    }

    /**
     * Prepends labels to a zone. Returns empty if the result is not a domain name: Kubernetes
     * validates each label, but not their total length.
     */
    static Optional<DomainName> absoluteName(DomainName zone, List<String> labels) {
        try {
            return Optional.of(DomainName.below(zone, labels.toArray(String[]::new)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
