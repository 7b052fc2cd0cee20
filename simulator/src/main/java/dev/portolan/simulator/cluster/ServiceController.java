package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Allocates cluster IPs, node ports and load balancer IPs for the Services of a simulated member.
 */
final class ServiceController implements SimulatedController {
    private static final int FIRST_LOAD_BALANCER_HOST = 10;
    private static final int LAST_LOAD_BALANCER_HOST = 250;
    private static final int FIRST_NODE_PORT = 30_000;
    private static final int NODE_PORT_COUNT = 2_768;
    private static final int CLUSTER_IP_COUNT = 65_000;

    private final String serviceCidrPrefix;
    private final String loadBalancerPrefix;

    /**
     * @param serviceCidrPrefix the first two octets of cluster IPs
     * @param loadBalancerPrefix the first three octets of load balancer IPs
     */
    ServiceController(String serviceCidrPrefix, String loadBalancerPrefix) {
        this.serviceCidrPrefix = serviceCidrPrefix;
        this.loadBalancerPrefix = loadBalancerPrefix;
    }

    @Override
    public void reconcileAll(ControllerPass pass) {
        List<StoredObject> services = pass.snapshot().list(ResourceType.SERVICES);
        Allocations allocations = Allocations.of(services);
        for (StoredObject service : services) {
            String type = service.content().text("spec", "type");
            if (ControllerWrites.isTerminating(service) || type.equals("ExternalName")) {
                continue;
            }
            pass.update(
                    service,
                    root -> {
                        ObjectNode spec = root.withObject("/spec");
                        assignClusterIp(service, spec, allocations);
                        if (type.equals("NodePort") || type.equals("LoadBalancer")) {
                            assignNodePorts(service, spec.withArray("ports"), allocations);
                        }
                        updateLoadBalancer(type, root.withObject("/status"), allocations);
                    });
        }
    }

    private void assignClusterIp(StoredObject service, ObjectNode spec, Allocations allocations) {
        String address = spec.path("clusterIP").asText();
        if (address.isEmpty()) {
            address = allocateClusterIp(service, allocations);
            spec.put("clusterIP", address);
        }
        if (!spec.has("clusterIPs")) {
            spec.putArray("clusterIPs").add(address);
        }
        if (!spec.has("type")) {
            spec.put("type", "ClusterIP");
        }
        if (!spec.has("ipFamilies")) {
            spec.putArray("ipFamilies").add("IPv4");
            spec.put("ipFamilyPolicy", spec.path("ipFamilyPolicy").asText("SingleStack"));
        }
    }

    private String allocateClusterIp(StoredObject service, Allocations allocations) {
        int start = Math.floorMod(service.content().uid().hashCode(), CLUSTER_IP_COUNT);
        for (int i = 0; i < CLUSTER_IP_COUNT; i++) {
            int host = 256 + (start + i) % CLUSTER_IP_COUNT;
            String candidate = serviceCidrPrefix + "." + host / 256 % 256 + "." + host % 256;
            if (allocations.addresses.add(candidate)) {
                return candidate;
            }
        }
        throw new IllegalStateException(
                service.key() + ": no free cluster IP in " + serviceCidrPrefix + ".0.0/16");
    }

    private static void assignNodePorts(
            StoredObject service, ArrayNode ports, Allocations allocations) {
        int start = Math.floorMod(service.content().uid().hashCode(), NODE_PORT_COUNT);
        ports.forEach(port -> {
            for (int i = 0; i < NODE_PORT_COUNT && !port.has("nodePort"); i++) {
                int candidate = FIRST_NODE_PORT + (start + i) % NODE_PORT_COUNT;
                if (allocations.nodePorts.add(candidate)) {
                    ((ObjectNode) port).put("nodePort", candidate);
                }
            }
        });
    }

    private void updateLoadBalancer(String type, ObjectNode status, Allocations allocations) {
        ObjectNode balancer = status.withObject("/loadBalancer");
        if (!type.equals("LoadBalancer")) {
            balancer.remove("ingress");
        } else if (balancer.path("ingress").isEmpty()) {
            allocateExternalIp(allocations)
                    .ifPresent(address ->
                            balancer.putArray("ingress")
                                    .addObject()
                                    .put("ip", address)
                                    .put("ipMode", "VIP"));
        }
    }

    /**
     * Allocates the next load balancer IP. If none is left, the Service stays pending, as at a
     * cloud's quota.
     */
    private Optional<String> allocateExternalIp(Allocations allocations) {
        for (int host = FIRST_LOAD_BALANCER_HOST; host <= LAST_LOAD_BALANCER_HOST; host++) {
            String candidate = loadBalancerPrefix + "." + host;
            if (allocations.addresses.add(candidate)) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** The IPs and node ports in use, including those allocated during the current pass. */
    private record Allocations(Set<String> addresses, Set<Integer> nodePorts) {
        static Allocations of(List<StoredObject> services) {
            var allocations = new Allocations(new HashSet<>(), new HashSet<>());
            for (StoredObject service : services) {
                allocations.addresses.add(service.content().text("spec", "clusterIP"));
                service.content()
                        .items("status", "loadBalancer", "ingress")
                        .forEach(ingress -> allocations.addresses.add(ingress.path("ip").asText()));
                service.content()
                        .items("spec", "ports")
                        .forEach(port -> allocations.nodePorts.add(port.path("nodePort").asInt()));
            }
            return allocations;
        }
    }
}
