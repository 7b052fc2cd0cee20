package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.ClusterIndexKey.IndexType;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Pod;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.ResourceKey;

import io.vavr.collection.HashMap;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of a cluster's objects, indexed by name and IP address for DNS lookups. An
 * update returns a new index that shares all unchanged structure.
 */
public final class ClusterIndex {
    public static final ClusterIndex EMPTY =
            new ClusterIndex(PersistentMap.empty(), HashMap.empty(), 0, 0);

    private final PersistentMap<ResourceKey, IndexBucket.Entry> objects;
    private final HashMap<ClusterIndexKey, IndexBucket> byIndexKey;
    private final long nextSequence;
    private final long serial;

    private ClusterIndex(
            PersistentMap<ResourceKey, IndexBucket.Entry> objects,
            HashMap<ClusterIndexKey, IndexBucket> byIndexKey,
            long nextSequence,
            long serial) {
        this.objects = objects;
        this.byIndexKey = byIndexKey;
        this.nextSequence = nextSequence;
        this.serial = serial;
    }

    /** Returns a copy with the object added, replacing any object with the same key. */
    public ClusterIndex with(IndexedObject object) {
        ClusterIndex base = without(object.key());
        HashMap<ClusterIndexKey, IndexBucket> updated = base.byIndexKey;
        var entry = new IndexBucket.Entry(nextSequence, object);
        for (ClusterIndexKey indexKey : object.indexKeys()) {
            IndexBucket bucket = updated.get(indexKey).getOrNull();
            updated = updated.put(indexKey, bucket == null ? entry : bucket.with(entry));
        }
        return new ClusterIndex(
                base.objects.with(object.key(), entry), updated, nextSequence + 1, serial);
    }

    public ClusterIndex without(ResourceKey key) {
        IndexBucket.Entry old = objects.get(key);
        if (old == null) {
            return this;
        }
        HashMap<ClusterIndexKey, IndexBucket> updated = byIndexKey;
        for (ClusterIndexKey indexKey : old.object().indexKeys()) {
            Optional<IndexBucket> remaining =
                    updated.get(indexKey).toJavaOptional().flatMap(bucket -> bucket.without(old));
            updated =
                    remaining.isEmpty()
                            ? updated.remove(indexKey)
                            : updated.put(indexKey, remaining.get());
        }
        return new ClusterIndex(objects.without(key), updated, nextSequence, serial);
    }

    /**
     * Returns a copy with a new SOA serial.
     *
     * @param newSerial the serial; SOA records use it modulo 2^32
     */
    public ClusterIndex withSerial(long newSerial) {
        return new ClusterIndex(objects, byIndexKey, nextSequence, newSerial);
    }

    long serial() {
        return serial;
    }

    boolean hasNamespace(String name) {
        return byIndexKey.containsKey(new ClusterIndexKey(IndexType.NAMESPACE, name));
    }

    /** Returns true if the local Service exists and is headless. */
    public boolean isHeadless(ServiceName name) {
        return service(name).filter(service -> service.kind() == ServiceKind.HEADLESS).isPresent();
    }

    /** Returns true if a name in the zone belongs to an ExternalName service. */
    public boolean isExternalName(DomainName name, DomainName zone) {
        if (!byIndexKey.containsKey(new ClusterIndexKey(IndexType.EXTERNAL_NAME_SERVICES, ""))) {
            return false;
        }
        List<String> labels = name.labelsBelow(zone);
        return labels.size() == 3
                && service(ServiceName.of(labels.get(1), labels.get(0)))
                        .filter(service -> !service.externalName().isEmpty())
                        .isPresent();
    }

    /** Returns all ServiceImports if {@code imported} is true, otherwise all Services. */
    List<Service> services(boolean imported) {
        List<Service> services = new ArrayList<>();
        objects.forEach((_, entry) -> {
            if (entry.object() instanceof Service service && service.isImport() == imported) {
                services.add(service);
            }
        });
        return services;
    }

    Optional<Service> service(ServiceName name) {
        return findAll(Service.class, IndexType.SERVICE, name).stream().findFirst();
    }

    Optional<Service> serviceImport(ServiceName name) {
        return findAll(Service.class, IndexType.IMPORT, name).stream().findFirst();
    }

    /** Returns the slices of a ServiceImport if {@code imported}, otherwise those of a Service. */
    List<EndpointSlice> endpoints(ServiceName name, boolean imported) {
        IndexType indexType = imported ? IndexType.IMPORTED_ENDPOINTS : IndexType.ENDPOINTS;
        return findAll(EndpointSlice.class, indexType, name);
    }

    /** Returns the part of {@link #endpoints} that can have a DNS label. */
    List<EndpointSlice> endpointsWithLabel(ServiceName name, boolean imported, String label) {
        IndexType indexType = imported ? IndexType.IMPORTED_ENDPOINTS : IndexType.ENDPOINTS;
        IndexBucket slices = byIndexKey.get(new ClusterIndexKey(indexType, name)).getOrNull();
        return slices == null ? List.of() : EndpointsByLabel.find(slices, label);
    }

    List<Service> servicesWithClusterIp(InetAddress address) {
        return findAll(Service.class, IndexType.CLUSTER_ADDRESS, address);
    }

    List<Service> importsWithIp(InetAddress address) {
        return findAll(Service.class, IndexType.IMPORT_ADDRESS, address);
    }

    /** Returns the Services that have the address as an external IP or load balancer IP. */
    List<Service> servicesWithExternalIp(InetAddress address) {
        return findAll(Service.class, IndexType.EXTERNAL_ADDRESS, address);
    }

    /** Returns the EndpointSlices that contain a ready endpoint with the address. */
    List<EndpointSlice> slicesWithIp(InetAddress address) {
        return findAll(EndpointSlice.class, IndexType.ENDPOINT_ADDRESS, address);
    }

    /** Returns the pods with the address. Host-network pods can share one. */
    List<Pod> podsWithIp(InetAddress address) {
        return findAll(Pod.class, IndexType.POD_ADDRESS, address);
    }

    private <T extends IndexedObject> List<T> findAll(
            Class<T> type, IndexType indexType, Object value) {
        IndexBucket bucket = byIndexKey.get(new ClusterIndexKey(indexType, value)).getOrNull();
        return bucket == null ? List.of() : bucket.objects(type);
    }
}
