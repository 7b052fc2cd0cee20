package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.ClusterIndexKey.IndexType;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A Kubernetes object reduced to the fields that DNS needs. The index may hold a hundred thousand
 * of them, so size matters.
 */
public sealed interface IndexedObject {
    /**
     * The placeholder port of a service that declares none. Such a service has address records but
     * no SRV records.
     */
    ServicePort NO_PORT = new ServicePort("", "", -1);

    ResourceKey key();

    /** Returns the keys under which the object is indexed. */
    List<ClusterIndexKey> indexKeys();

    /** The kinds of service that DNS treats differently. */
    enum ServiceKind {
        /** Resolves to a virtual IP. */
        CLUSTER_IP,
        /** Resolves to the addresses of its endpoints. */
        HEADLESS,
        /** Resolves to a CNAME record. */
        EXTERNAL_NAME
    }

    /**
     * A Service or a ServiceImport.
     *
     * @param addresses the virtual IPs; empty for a headless service
     * @param ports never empty, see {@link #NO_PORT}
     * @param externalName the CNAME target of an ExternalName service, otherwise empty
     * @param externalAddresses the external IPs, and the IPs or host names of load balancers
     */
    record Service(
            ResourceKey key,
            ServiceKind kind,
            List<InetAddress> addresses,
            List<ServicePort> ports,
            String externalName,
            List<String> externalAddresses)
            implements IndexedObject {
        public Service {
            addresses = List.copyOf(addresses);
            ports = ports.isEmpty() ? List.of(NO_PORT) : List.copyOf(ports);
            externalAddresses = List.copyOf(externalAddresses);
        }

        ServiceName name() {
            return new ServiceName(key.namespace(), key.name());
        }

        boolean isImport() {
            return key.type().equals(IndexedObjectParser.SERVICE_IMPORTS);
        }

        @Override
        public List<ClusterIndexKey> indexKeys() {
            List<ClusterIndexKey> indexKeys = new ArrayList<>();
            indexKeys.add(
                    new ClusterIndexKey(isImport() ? IndexType.IMPORT : IndexType.SERVICE, name()));
            if (kind == ServiceKind.EXTERNAL_NAME) {
                indexKeys.add(new ClusterIndexKey(IndexType.EXTERNAL_NAME_SERVICES, ""));
            }
            for (InetAddress address : addresses) {
                indexKeys.add(
                        new ClusterIndexKey(
                                isImport() ? IndexType.IMPORT_ADDRESS : IndexType.CLUSTER_ADDRESS,
                                address));
            }
            for (String address : externalAddresses) {
                ClusterIpParser.parse(address)
                        .ifPresent(ip ->
                                indexKeys.add(new ClusterIndexKey(IndexType.EXTERNAL_ADDRESS, ip)));
            }
            return indexKeys;
        }
    }

    /**
     * An EndpointSlice with only its ready endpoints.
     *
     * @param service the local Service that owns the slice, if any
     * @param serviceImport the ServiceImport that owns the slice, if any
     * @param cluster the source cluster of an imported slice, otherwise empty
     * @param ports never empty, see {@link #NO_PORT}
     */
    record EndpointSlice(
            ResourceKey key,
            Optional<ServiceName> service,
            Optional<ServiceName> serviceImport,
            String cluster,
            List<Endpoint> endpoints,
            List<ServicePort> ports)
            implements IndexedObject {
        public EndpointSlice {
            endpoints = List.copyOf(endpoints);
            ports = ports.isEmpty() ? List.of(NO_PORT) : List.copyOf(ports);
        }

        @Override
        public List<ClusterIndexKey> indexKeys() {
            List<ClusterIndexKey> indexKeys = new ArrayList<>(endpoints.size() + 2);
            service.ifPresent(
                    name -> indexKeys.add(new ClusterIndexKey(IndexType.ENDPOINTS, name)));
            serviceImport.ifPresent(
                    name -> indexKeys.add(new ClusterIndexKey(IndexType.IMPORTED_ENDPOINTS, name)));
            for (Endpoint endpoint : endpoints) {
                indexKeys.add(new ClusterIndexKey(IndexType.ENDPOINT_ADDRESS, endpoint.address()));
            }
            return indexKeys;
        }
    }

    /**
     * One address of an endpoint.
     *
     * @param addressText the address as written in the slice
     * @param hostname the endpoint's hostname, or empty
     * @param pod the name of the target pod, or empty
     * @param zone the topology zone, or empty
     */
    record Endpoint(
            InetAddress address, String addressText, String hostname, String pod, String zone) {
        private static final int MAX_LABEL_LENGTH = 63;

        /**
         * Returns the endpoint's DNS label: its hostname if set, otherwise its dashed address.
         *
         * @param usePodNames whether to prefer the pod name to the dashed address
         */
        String label(boolean usePodNames) {
            if (!hostname.isEmpty()) {
                return hostname;
            }
            return usePodNames && !pod.isEmpty() && pod.length() <= MAX_LABEL_LENGTH
                    ? pod
                    : ServiceEndpoint.labelOf(addressText);
        }
    }

    /** A pod with an IP address. */
    record Pod(ResourceKey key, InetAddress address, Map<String, String> labels)
            implements IndexedObject {
        public Pod {
            labels = Map.copyOf(labels);
        }

        @Override
        public List<ClusterIndexKey> indexKeys() {
            return List.of(new ClusterIndexKey(IndexType.POD_ADDRESS, address));
        }
    }

    /** A namespace. */
    record Namespace(ResourceKey key) implements IndexedObject {
        @Override
        public List<ClusterIndexKey> indexKeys() {
            return List.of(new ClusterIndexKey(IndexType.NAMESPACE, key.name()));
        }
    }
}
