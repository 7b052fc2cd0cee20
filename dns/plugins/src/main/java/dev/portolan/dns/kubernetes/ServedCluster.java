package dev.portolan.dns.kubernetes;

import dev.portolan.dns.wire.DomainName;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The cluster that a server block's {@code kubernetes} plugin serves. Shared with {@code autopath}
 * and {@code k8s_external}.
 *
 * @param localAddresses the IP addresses of this host or pod
 */
public record ServedCluster(
        ClusterDnsSettings settings,
        ClusterIndexUpdater updater,
        List<InetAddress> localAddresses) {
    public ServedCluster {
        localAddresses = List.copyOf(localAddresses);
    }

    /** Returns the most specific served zone that contains {@code name}. */
    public Optional<DomainName> zoneOf(DomainName name) {
        return name.closestZone(settings.zones());
    }

    /**
     * Returns the search domains that the kubelet configures for the client pod, in order. Returns
     * an empty list if the client is not a known pod or the name is outside the served zones.
     */
    public List<DomainName> searchPath(InetAddress client, DomainName name) {
        Optional<DomainName> zone = zoneOf(name);
        if (zone.isEmpty()) {
            return List.of();
        }
        List<DomainName> path = new ArrayList<>();
        podWithIp(client)
                .ifPresent(pod -> {
                    DomainName services = DomainName.below(zone.get(), "svc");
                    path.add(DomainName.below(services, pod.key().namespace().name()));
                    path.add(services);
                    path.add(zone.get());
                });
        return List.copyOf(path);
    }

    /** Returns a pod with the address. Pods are indexed only with {@code pods verified}. */
    Optional<IndexedObject.Pod> podWithIp(InetAddress address) {
        return updater.index().podsWithIp(address).stream().findFirst();
    }
}
