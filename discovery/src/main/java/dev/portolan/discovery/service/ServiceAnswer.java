package dev.portolan.discovery.service;

import dev.portolan.discovery.packed.PackedAddresses;

import java.util.List;

/**
 * The result of resolving a service for one client. Lists are in order of preference and may be
 * empty.
 */
public sealed interface ServiceAnswer {
    /** Returns the resolved service. */
    ImportedService service();

    /**
     * Load-balanced addresses: the import IPs in the client's cluster, or the gateways of exporting
     * members.
     */
    record Addresses(ImportedService service, List<String> addresses) implements ServiceAnswer {
        public Addresses {
            addresses = PackedAddresses.copyOf(addresses);
        }

        /** Returns each address as 4 or 16 bytes, skipping load balancer hostnames. */
        public List<byte[]> bytes() {
            return PackedAddresses.bytesOf(addresses);
        }
    }

    /** The ready endpoints of a headless service. */
    record Endpoints(ImportedService service, List<ClusterEndpoint> endpoints)
            implements ServiceAnswer {
        public Endpoints {
            endpoints = List.copyOf(endpoints);
        }
    }
}
