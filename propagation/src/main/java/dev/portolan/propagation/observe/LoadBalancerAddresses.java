package dev.portolan.propagation.observe;

import com.google.common.net.InetAddresses;

import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.stream.Stream;

/**
 * The sorted addresses of a load balancer.
 *
 * @param hosts its DNS names; empty if it has IP addresses
 */
record LoadBalancerAddresses(List<String> ips, List<String> hosts) {
    private static final int MAX_HOSTS = 8;

    /** Reads the status of a Service or an Ingress. */
    static LoadBalancerAddresses of(Document object) {
        return of(
                object.items("status", "loadBalancer", "ingress").stream()
                        .flatMap(entry ->
                                Stream.of(
                                        entry.path("ip").asText(),
                                        entry.path("hostname").asText())));
    }

    static LoadBalancerAddresses of(Stream<String> addresses) {
        List<String> all =
                addresses.filter(address -> !address.isEmpty()).distinct().sorted().toList();
        List<String> ips = all.stream().filter(InetAddresses::isInetAddress).toList();
        return new LoadBalancerAddresses(
                ips, ips.isEmpty() ? all.stream().limit(MAX_HOSTS).toList() : List.of());
    }
}
