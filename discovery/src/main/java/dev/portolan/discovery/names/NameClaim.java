package dev.portolan.discovery.names;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.DnsEndpoint;
import dev.portolan.model.service.GlobalName;

import java.util.ArrayList;
import java.util.List;

/** A request to serve a DNS name: a GlobalName, or one endpoint of a DNSEndpoint. */
sealed interface NameClaim {
    ResourceKey source();

    String field();

    String name();

    /** Returns true if the entry provides records of this type. */
    boolean provides(String type);

    Size size();

    default NameRefusal refusal(NameRefusal.Reason reason, String message) {
        return new NameRefusal(field(), reason, message);
    }

    /** A number of records, and the length of their data as text. */
    record Size(long records, long characters) {
        static final Size ZERO = new Size(0, 0);

        Size plus(Size other) {
            return new Size(records + other.records, characters + other.characters);
        }

        boolean exceeds(Size limit) {
            return records > limit.records || characters > limit.characters;
        }
    }

    /** The addresses of an exported service. */
    record OfService(ResourceKey source, GlobalName service) implements NameClaim {
        @Override
        public String field() {
            return "spec.hostname";
        }

        @Override
        public String name() {
            return service.spec().hostname();
        }

        @Override
        public boolean provides(String type) {
            return type.equals("A") || type.equals("AAAA");
        }

        @Override
        public Size size() {
            return new Size(1, 0);
        }
    }

    /** Static records. */
    record OfRecords(ResourceKey source, int index, DnsEndpoint.Endpoint endpoint, Size size)
            implements NameClaim {
        OfRecords(ResourceKey source, int index, DnsEndpoint.Endpoint endpoint) {
            this(
                    source,
                    index,
                    endpoint,
                    new Size(
                            Math.max(1, endpoint.targets().size()),
                            endpoint.targets().stream().mapToLong(String::length).sum()));
        }

        @Override
        public String field() {
            return "spec.endpoints[" + index + "]";
        }

        @Override
        public String name() {
            return endpoint.dnsName();
        }

        @Override
        public boolean provides(String type) {
            return endpoint.recordType().equals(type);
        }
    }

    /**
     * Reads the entries of a GlobalName or DNSEndpoint.
     *
     * @throws dev.portolan.model.resource.DocumentException naming the field that does not fit
     */
    static List<NameClaim> read(ResourceKey key, Document content) {
        if (key.type().equals(ResourceType.GLOBAL_NAMES)) {
            return List.of(new OfService(key, GlobalName.read(content)));
        }
        List<NameClaim> claims = new ArrayList<>();
        for (DnsEndpoint.Endpoint endpoint : DnsEndpoint.read(content).spec().endpoints()) {
            claims.add(new OfRecords(key, claims.size(), endpoint));
        }
        return List.copyOf(claims);
    }
}
