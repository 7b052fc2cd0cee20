package dev.portolan.dns.kubernetes;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;

import dev.portolan.discovery.service.ServiceName;

import java.net.Inet6Address;
import java.security.SecureRandom;

/**
 * A secondary key in the {@link ClusterIndex}.
 *
 * @param value the indexed value, whose class depends on the {@link IndexType}
 */
record ClusterIndexKey(IndexType indexType, Object value) {
    private static final HashFunction KEYED_HASH =
            Hashing.sipHash24(new SecureRandom().nextLong(), new SecureRandom().nextLong());

    /**
     * Hashes IPv6 addresses and service names with a secret key. With the JDK's hashes, a tenant
     * could choose thousands of colliding keys.
     */
    @Override
    public int hashCode() {
        int hash =
                switch (value) {
                    case Inet6Address address -> KEYED_HASH.hashBytes(address.getAddress()).asInt();
                    case ServiceName service ->
                            service.namespace().hashCode()
                                    + KEYED_HASH.hashUnencodedChars(service.name()).asInt();
                    default -> value.hashCode();
                };
        return 31 * indexType.hashCode() + hash;
    }

    /** The secondary indexes. */
    enum IndexType {
        /** Services by {@link ServiceName}. */
        SERVICE,
        /** ServiceImports by {@link ServiceName}. */
        IMPORT,
        /** Local EndpointSlices by {@link ServiceName}. */
        ENDPOINTS,
        /** Imported EndpointSlices by {@link ServiceName}. */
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
