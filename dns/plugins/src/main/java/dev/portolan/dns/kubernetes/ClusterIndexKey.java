package dev.portolan.dns.kubernetes;

/**
 * A secondary key in the {@link ClusterIndex}.
 *
 * @param value the indexed value, whose class depends on the {@link IndexType}
 */
record ClusterIndexKey(IndexType indexType, Object value) {
    /** The secondary indexes. */
    enum IndexType {
        /** Services by {@link dev.portolan.discovery.service.ServiceName}. */
        SERVICE,
        /** ServiceImports by {@link dev.portolan.discovery.service.ServiceName}. */
        IMPORT,
        /** Local EndpointSlices by {@link dev.portolan.discovery.service.ServiceName}. */
        ENDPOINTS,
        /** Imported EndpointSlices by {@link dev.portolan.discovery.service.ServiceName}. */
        IMPORTED_ENDPOINTS,
        /** Services by cluster IP, an {@link java.net.InetAddress}. */
        CLUSTER_ADDRESS,
        /** ServiceImports by cluster set IP, an {@link java.net.InetAddress}. */
        IMPORT_ADDRESS,
        /** Services by external IP or load balancer IP, an {@link java.net.InetAddress}. */
        EXTERNAL_ADDRESS,
        /** EndpointSlices by endpoint IP, an {@link java.net.InetAddress}. */
        ENDPOINT_ADDRESS,
        /** Pods by pod IP, an {@link java.net.InetAddress}. */
        POD_ADDRESS,
        /** Namespaces by name. */
        NAMESPACE,
        /** All ExternalName services. The value is always the empty string. */
        EXTERNAL_NAME_SERVICES
    }
}
