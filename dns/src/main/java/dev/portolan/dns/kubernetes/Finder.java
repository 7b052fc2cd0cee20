package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterObject.Endpoint;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.kubernetes.Finding.Target;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks up a parsed service or pod name in the {@link ClusterIndex}, independently of the query type.
 */
record Finder(NamesSettings settings, ClusterIndex index) {
    /**
 * Returns the addresses and ports, or the CNAME target, of a name.
 * @param clusterSet whether to search ServiceImports instead of local Services
 */
    Finding find(AskedName asked, boolean clusterSet) {
        if (asked.kind().isEmpty()) {
            return Finding.NO_DATA;
        }
        if (!hasNamespace(asked.namespace())
                || (asked.isPod() && settings.pods() == NamesSettings.Pods.DISABLED)) {
            return Finding.NO_NAME;
        }
        if (asked.service().isEmpty()) {
            return Finding.NO_DATA;
        }
        return asked.isPod() ? pod(asked) : service(asked, clusterSet);
    }

    boolean hasNamespace(String namespace) {
        return settings.exposes(namespace) && index.hasNamespace(namespace);
    }

    /** See {@link ClusterNames#isAboveOthers}. */
    boolean isAboveOthers(List<String> labels, boolean clusterSet) {
        String first = labels.getFirst();
        if (!labels.getLast().equals("svc") || !hasNamespace(labels.get(2))) {
            return false;
        }
        ServiceName name = ServiceName.of(labels.get(2), labels.get(1));
        if (first.startsWith("_")) {
            return find(AskedName.protocol(name, first.substring(1)), clusterSet)
                    instanceof Finding.Targets;
        }
        return clusterSet
                && index.importedEndpoints(name).stream()
                        .anyMatch(slice ->
                                slice.cluster().equalsIgnoreCase(first)
                                        && !slice.endpoints().isEmpty());
    }

    private Finding pod(AskedName asked) {
        Optional<InetAddress> address = IpText.parseDashed(asked.service());
        if (address.isEmpty()) {
            return Finding.NO_NAME;
        }
        boolean exists =
                settings.pods() == NamesSettings.Pods.INSECURE
                        || index.podsAt(address.get()).stream()
                                .anyMatch(pod ->
                                        pod.key().namespace().name().equals(asked.namespace()));
        List<String> labels = List.of(asked.service(), asked.namespace(), "pod");
        return exists
                ? new Finding.Targets(List.of(new Target(labels, address.get(), 0)))
                : Finding.NO_NAME;
    }

    private Finding service(AskedName asked, boolean clusterSet) {
        ServiceName name = asked.serviceName();
        Optional<Service> found = clusterSet ? index.serviceImport(name) : index.service(name);
        if (found.isEmpty()) {
            return Finding.NO_NAME;
        }
        Service service = found.get();
        return switch (service.reach()) {
            case EXTERNAL_NAME -> alias(asked, service);
            case HEADLESS -> endpoints(asked, name, clusterSet);
            case CLUSTER_IP -> {
                if (settings.ignoreEmpty() && isEmpty(slices(name, clusterSet))) {
                    yield Finding.NO_NAME;
                }
                if (!asked.endpoint().isEmpty()) {
                    yield endpoints(asked, name, clusterSet);
                }
                yield asked.topology().isPresent() ? Finding.NO_NAME : addresses(asked, service);
            }
        };
    }

    private List<EndpointSlice> slices(ServiceName name, boolean clusterSet) {
        return clusterSet ? index.importedEndpoints(name) : index.endpoints(name);
    }

    private static boolean isEmpty(List<EndpointSlice> slices) {
        return slices.stream().allMatch(slice -> slice.endpoints().isEmpty());
    }

    private static Finding alias(AskedName asked, Service service) {
        boolean isName =
                !service.externalName().isEmpty() && IpText.parse(service.externalName()).isEmpty();
        return isName && asked.isWholeService()
                ? new Finding.Alias(service.externalName())
                : Finding.NO_NAME;
    }

    private static Finding addresses(AskedName asked, Service service) {
        List<String> labels = serviceLabels(service.name());
        List<Target> targets = new ArrayList<>();
        boolean hasPort = false;
        for (ServicePort port : service.ports()) {
            if (matches(asked, port)) {
                hasPort = true;
                for (InetAddress address : service.addresses()) {
                    targets.add(new Target(labels, address, port.port()));
                }
            }
        }
        return hasPort ? new Finding.Targets(targets) : Finding.NO_NAME;
    }

    Finding endpoints(AskedName asked, ServiceName name, boolean clusterSet) {
        List<Target> near = new ArrayList<>();
        List<Target> others = new ArrayList<>();
        for (EndpointSlice slice : slices(name, clusterSet)) {
            String cluster = clusterSet ? slice.cluster() : "";
            for (Endpoint endpoint : slice.endpoints()) {
                String label = endpoint.label(settings.podNames());
                if (isAsked(asked, label, cluster)) {
                    List<String> labels = endpointLabels(name, label, cluster);
                    List<Target> targets = isNear(asked, endpoint) ? near : others;
                    for (ServicePort port : slice.ports()) {
                        if (matches(asked, port)) {
                            targets.add(new Target(labels, endpoint.address(), port.port()));
                        }
                    }
                }
            }
        }
        if (near.isEmpty() && others.isEmpty()) {
            return Finding.NO_NAME;
        }
        boolean anywhere =
                near.isEmpty() && asked.topology().map(AskedName.Topology::optional).orElse(false);
        return new Finding.Targets(anywhere ? others : near);
    }

    private static boolean isAsked(AskedName asked, String label, String cluster) {
        return asked.endpoint().isEmpty()
                || (asked.endpoint().equalsIgnoreCase(label)
                        && asked.cluster().equalsIgnoreCase(cluster));
    }

    /**
 * Returns true if the query names no topology zone, or names the endpoint's zone.
 */
    private static boolean isNear(AskedName asked, Endpoint endpoint) {
        return asked.topology().isEmpty()
                || endpoint.zone().equalsIgnoreCase(asked.topology().get().zone());
    }

    static boolean matches(AskedName asked, ServicePort port) {
        return (asked.port().isEmpty() || asked.port().equalsIgnoreCase(port.name()))
                && (asked.protocol().isEmpty()
                        || asked.protocol().equalsIgnoreCase(port.protocol()));
    }

    /**
 * Returns the labels of a service's name relative to the zone.
 */
    static List<String> serviceLabels(ServiceName name) {
        return List.of(name.name(), name.namespace().name(), "svc");
    }

    /**
 * Returns the labels of an endpoint's name relative to the zone.
 * @param cluster the source cluster in a cluster set zone, otherwise empty
 */
    static List<String> endpointLabels(ServiceName name, String label, String cluster) {
        return cluster.isEmpty()
                ? List.of(label, name.name(), name.namespace().name(), "svc")
                : List.of(label, cluster, name.name(), name.namespace().name(), "svc");
    }
}
