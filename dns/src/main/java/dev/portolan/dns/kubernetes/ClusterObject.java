package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.ClusterEndpoint;
import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.Lookup.Relation;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A Kubernetes object reduced to the fields that DNS needs. The index may hold a hundred thousand of them, so size matters.
 */
public sealed interface ClusterObject {
    /**
 * The placeholder port of a service that declares none. Such a service has address records but no SRV records.
 */
    ServicePort NO_PORT = new ServicePort("", "", -1);

    ResourceKey key();

    /**
 * Returns the keys under which the object is indexed.
 */
    List<Lookup> lookups();

    /**
 * The kinds of service that DNS treats differently.
 */
    enum Reach {
        /**
 * Resolves to a virtual IP.
 */
        CLUSTER_IP,
        /**
 * Resolves to the addresses of its endpoints.
 */
        HEADLESS,
        /**
 * Resolves to a CNAME record.
 */
        EXTERNAL_NAME
    }

    /**
 * A Service or a ServiceImport.
 * @param addresses the virtual IPs; empty for a headless service
 * @param ports never empty, see {@link #NO_PORT}
 * @param externalName the CNAME target of an ExternalName service, otherwise empty
 * @param outside the external IPs, and the IPs or host names of load balancers
 */
    record Service(
            ResourceKey key,
            Reach reach,
            List<InetAddress> addresses,
            List<ServicePort> ports,
            String externalName,
            List<String> outside)
            implements ClusterObject {
        public Service {
            addresses = List.copyOf(addresses);
            ports = ports.isEmpty() ? List.of(NO_PORT) : List.copyOf(ports);
            outside = List.copyOf(outside);
        }

        ServiceName name() {
            return new ServiceName(key.namespace(), key.name());
        }

        boolean isImport() {
            return key.type().equals(ObjectReader.SERVICE_IMPORTS);
        }

        @Override
        public List<Lookup> lookups() {
            List<Lookup> lookups = new ArrayList<>();
            lookups.add(new Lookup(isImport() ? Relation.IMPORT : Relation.SERVICE, name()));
            if (reach == Reach.EXTERNAL_NAME) {
                lookups.add(new Lookup(Relation.ALIASES, ""));
            }
            for (InetAddress address : addresses) {
                lookups.add(
                        new Lookup(
                                isImport() ? Relation.IMPORT_ADDRESS : Relation.CLUSTER_ADDRESS,
                                address));
            }
            for (String address : outside) {
                IpText.parse(address)
                        .ifPresent(ip -> lookups.add(new Lookup(Relation.OUTSIDE_ADDRESS, ip)));
            }
            return lookups;
        }
    }

    /**
 * An EndpointSlice with only its ready endpoints.
 * @param service the local Service that owns the slice, if any
 * @param imported the ServiceImport that owns the slice, if any
 * @param cluster the source cluster of an imported slice, otherwise empty
 * @param ports never empty, see {@link #NO_PORT}
 */
    record EndpointSlice(
            ResourceKey key,
            Optional<ServiceName> service,
            Optional<ServiceName> imported,
            String cluster,
            List<Endpoint> endpoints,
            List<ServicePort> ports)
            implements ClusterObject {
        public EndpointSlice {
            endpoints = List.copyOf(endpoints);
            ports = ports.isEmpty() ? List.of(NO_PORT) : List.copyOf(ports);
        }

        @Override
        public List<Lookup> lookups() {
            List<Lookup> lookups = new ArrayList<>(endpoints.size() + 2);
            service.ifPresent(name -> lookups.add(new Lookup(Relation.ENDPOINTS, name)));
            imported.ifPresent(name -> lookups.add(new Lookup(Relation.IMPORTED_ENDPOINTS, name)));
            for (Endpoint endpoint : endpoints) {
                lookups.add(new Lookup(Relation.ENDPOINT_ADDRESS, endpoint.address()));
            }
            return lookups;
        }
    }

    /**
 * One address of an endpoint.
 * @param text the address as written in the slice
 * @param hostname the endpoint's hostname, or empty
 * @param pod the name of the target pod, or empty
 * @param zone the topology zone, or empty
 */
    record Endpoint(InetAddress address, String text, String hostname, String pod, String zone) {
        private static final int MAX_LABEL = 63;

        /**
 * Returns the endpoint's DNS label: its hostname if set, otherwise its dashed address.
 * @param podNames whether to prefer the pod name to the dashed address
 */
        String label(boolean podNames) {
            if (!hostname.isEmpty()) {
                return hostname;
            }
            return podNames && !pod.isEmpty() && pod.length() <= MAX_LABEL
                    ? pod
                    : ClusterEndpoint.labelOf(text);
        }
    }

    /**
 * A pod with an IP address.
 */
    record Pod(ResourceKey key, InetAddress address, Map<String, String> labels)
            implements ClusterObject {
        public Pod {
            labels = Map.copyOf(labels);
        }

        @Override
        public List<Lookup> lookups() {
            return List.of(new Lookup(Relation.POD_ADDRESS, address));
        }
    }

    /** A namespace. */
    record Namespace(ResourceKey key) implements ClusterObject {
        @Override
        public List<Lookup> lookups() {
            return List.of(new Lookup(Relation.NAMESPACE, key.name()));
        }
    }
}
