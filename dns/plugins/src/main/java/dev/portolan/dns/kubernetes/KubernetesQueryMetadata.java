package dev.portolan.dns.kubernetes;

import dev.portolan.dns.kubernetes.IndexedObject.Pod;
import dev.portolan.dns.wire.DomainName;

import java.net.InetAddress;
import java.util.Optional;

/**
 * The values that the {@code kubernetes} plugin provides to the {@code metadata} plugin, under
 * CoreDNS's labels. Labels such as {@code kubernetes/namespace} describe the query name. Labels
 * such as {@code kubernetes/client-pod-name} describe the client pod and need {@code pods
 * verified}.
 */
public record KubernetesQueryMetadata(ServedCluster cluster, DomainName name, InetAddress client) {
    private static final String PREFIX = "kubernetes/";
    private static final String CLIENT_LABEL = "client-label/";

    /**
     * Returns a label's value, or empty if the label belongs to another plugin or does not apply to
     * this query.
     */
    public Optional<String> value(String label) {
        if (!label.startsWith(PREFIX)) {
            return Optional.empty();
        }
        String key = label.substring(PREFIX.length());
        return key.startsWith("client-") ? clientValue(key) : nameValue(key);
    }

    private Optional<String> clientValue(String key) {
        Optional<Pod> pod = cluster.podWithIp(client);
        return switch (key) {
            case "client-namespace" -> pod.map(found -> found.key().namespace().name());
            case "client-pod-name" -> pod.map(found -> found.key().name());
            default ->
                    key.startsWith(CLIENT_LABEL)
                            ? pod.map(Pod::labels)
                                    .map(labels -> labels.get(key.substring(CLIENT_LABEL.length())))
                            : Optional.empty();
        };
    }

    private Optional<String> nameValue(String key) {
        Optional<DomainName> zone = cluster.zoneOf(name);
        if (zone.isEmpty()) {
            return Optional.empty();
        }
        ClusterDnsSettings settings = cluster.settings();
        boolean clusterSet = settings.isClusterSet(zone.get());
        Optional<ClusterQueryName> parsed =
                ClusterQueryName.parse(
                        name.labelsBelow(zone.get()),
                        new ClusterQueryName.NamingScheme(clusterSet, settings.zonal()));
        if (parsed.isEmpty()) {
            return key.equals("parse-error") ? Optional.of("invalid query name") : Optional.empty();
        }
        ClusterQueryName parts = parsed.get();
        return switch (key) {
            case "port-name" -> Optional.of(parts.port());
            case "protocol" -> Optional.of(parts.protocol());
            case "endpoint" -> Optional.of(parts.endpoint());
            case "service" -> Optional.of(parts.service());
            case "namespace" -> Optional.of(parts.namespace());
            case "kind" -> Optional.of(parts.kind());
            case "cluster" -> clusterSet ? Optional.of(parts.cluster()) : Optional.empty();
            default -> Optional.empty();
        };
    }
}
