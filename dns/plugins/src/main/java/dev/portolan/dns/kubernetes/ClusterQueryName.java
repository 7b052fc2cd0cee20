package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;

import java.util.List;
import java.util.Optional;

/**
 * A query name in a cluster zone, split into its parts. Parts are in lower case, and absent parts
 * are empty strings.
 *
 * <pre>
 * SERVICE.NAMESPACE.svc                      a service
 * PORT.PROTOCOL.SERVICE.NAMESPACE.svc        a service port, with or without underscores
 * ENDPOINT.SERVICE.NAMESPACE.svc             an endpoint
 * ENDPOINT.CLUSTER.SERVICE.NAMESPACE.svc     an endpoint in a cluster set
 * ZONE.pin._zone.SERVICE.NAMESPACE.svc       only the endpoints in a topology zone
 * ZONE.prefer._zone.SERVICE.NAMESPACE.svc    those endpoints, or all if there are none
 * ADDRESS.NAMESPACE.pod                      a pod
 * </pre>
 *
 * @param kind {@code svc} or {@code pod}; empty for the zone apex and for either label on its own
 * @param service the service name, or a pod's dashed address
 * @param topology the requested topology zone, if any
 */
record ClusterQueryName(
        String kind,
        String namespace,
        String service,
        String endpoint,
        String cluster,
        String port,
        String protocol,
        Optional<TopologyFilter> topology) {
    private static final ClusterQueryName APEX =
            new ClusterQueryName("", "", "", "", "", "", "", Optional.empty());
    private static final String TOPOLOGY_LABEL = "_zone";

    /**
     * A filter that selects endpoints by topology zone (availability zone).
     *
     * @param zone the zone name in lower case; may contain dots
     * @param allowsFallback whether to use all endpoints if the zone has none
     */
    record TopologyFilter(String zone, boolean allowsFallback) {}

    /**
     * The name forms that a DNS zone supports.
     *
     * @param clusterSet whether endpoint names include a cluster label
     * @param zonal whether a name can select endpoints by topology zone
     */
    record NamingScheme(boolean clusterSet, boolean zonal) {}

    /**
     * Parses a query name.
     *
     * @param labels the labels below the zone, leftmost first
     * @return empty if the labels match no supported name form
     */
    static Optional<ClusterQueryName> parse(List<String> labels, NamingScheme scheme) {
        int labelCount = labels.size();
        if (labelCount == 0) {
            return Optional.of(APEX);
        }
        String kind = labels.get(labelCount - 1);
        if (!kind.equals("svc") && !kind.equals("pod")) {
            return Optional.empty();
        }
        if (labelCount == 1) {
            return Optional.of(APEX);
        }
        String namespace = labels.get(labelCount - 2);
        String service = labelCount > 2 ? labels.get(labelCount - 3) : "";
        return switch (labelCount) {
            case 2, 3 -> Optional.of(of(kind, namespace, service, "", "", "", ""));
            case 4 -> Optional.of(of(kind, namespace, service, labels.getFirst(), "", "", ""));
            case 5 -> Optional.of(parseTwoLabelPrefix(kind, namespace, service, labels, scheme));
            default ->
                    scheme.zonal() && !scheme.clusterSet() && kind.equals("svc")
                            ? parseTopology(labels)
                            : Optional.empty();
        };
    }

    /** Returns a name that matches every port of the service with the given protocol. */
    static ClusterQueryName forProtocol(ServiceName service, String protocol) {
        return of("svc", service.namespace().name(), service.name(), "", "", "", protocol);
    }

    private static ClusterQueryName of(
            String kind,
            String namespace,
            String service,
            String endpoint,
            String cluster,
            String port,
            String protocol) {
        return new ClusterQueryName(
                kind, namespace, service, endpoint, cluster, port, protocol, Optional.empty());
    }

    /**
     * Parses two labels before the service name as port and protocol. In a cluster set they are
     * endpoint and cluster, unless one starts with an underscore.
     */
    private static ClusterQueryName parseTwoLabelPrefix(
            String kind,
            String namespace,
            String service,
            List<String> labels,
            NamingScheme scheme) {
        String left = labels.getFirst();
        String right = labels.get(1);
        return scheme.clusterSet() && !left.startsWith("_") && !right.startsWith("_")
                ? of(kind, namespace, service, left, right, "", "")
                : of(
                        kind,
                        namespace,
                        service,
                        "",
                        "",
                        stripUnderscore(left),
                        stripUnderscore(right));
    }

    private static Optional<ClusterQueryName> parseTopology(List<String> labels) {
        int labelCount = labels.size();
        String mode = labels.get(labelCount - 5);
        if (!labels.get(labelCount - 4).equals(TOPOLOGY_LABEL)
                || (!mode.equals("pin") && !mode.equals("prefer"))) {
            return Optional.empty();
        }
        var zone =
                new TopologyFilter(
                        String.join(".", labels.subList(0, labelCount - 5)), mode.equals("prefer"));
        return Optional.of(
                new ClusterQueryName(
                        "svc",
                        labels.get(labelCount - 2),
                        labels.get(labelCount - 3),
                        "",
                        "",
                        "",
                        "",
                        Optional.of(zone)));
    }

    private static String stripUnderscore(String label) {
        return label.startsWith("_") ? label.substring(1) : label;
    }

    ServiceName serviceName() {
        return ServiceName.of(namespace, service);
    }

    boolean isPod() {
        return kind.equals("pod");
    }

    /** Returns true if the name selects no endpoint, port, protocol or topology zone. */
    boolean isWholeService() {
        return endpoint.isEmpty() && port.isEmpty() && protocol.isEmpty() && topology.isEmpty();
    }
}
