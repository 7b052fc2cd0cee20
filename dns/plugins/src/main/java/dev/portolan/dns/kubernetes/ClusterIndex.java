package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.ClusterIndexKey.IndexType;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Pod;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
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
    public static final ClusterIndex EMPTY = new ClusterIndex(HashMap.empty(), HashMap.empty(), 0);

    private final HashMap<ResourceKey, IndexedObject> objects;
    private final HashMap<ClusterIndexKey, List<IndexedObject>> byIndexKey;
    private final long serial;

    private ClusterIndex(
            HashMap<ResourceKey, IndexedObject> objects,
            HashMap<ClusterIndexKey, List<IndexedObject>> byIndexKey,
            long serial) {
        this.objects = objects;
        this.byIndexKey = byIndexKey;
        this.serial = serial;
    }

    /** Returns a copy with the object added, replacing any object with the same key. */
    public ClusterIndex with(IndexedObject object) {
        ClusterIndex base = without(object.key());
        HashMap<ClusterIndexKey, List<IndexedObject>> updated = base.byIndexKey;
        for (ClusterIndexKey indexKey : object.indexKeys()) {
            List<IndexedObject> bucket = new ArrayList<>(updated.getOrElse(indexKey, List.of()));
            if (!bucket.contains(object)) {
                bucket.add(object);
            }
            updated = updated.put(indexKey, List.copyOf(bucket));
        }
        return new ClusterIndex(base.objects.put(object.key(), object), updated, serial);
    }

    public ClusterIndex without(ResourceKey key) {
        IndexedObject old = objects.get(key).getOrNull();
        if (old == null) {
            return this;
        }
        HashMap<ClusterIndexKey, List<IndexedObject>> updated = byIndexKey;
        for (ClusterIndexKey indexKey : old.indexKeys()) {
            List<IndexedObject> remaining =
                    updated.getOrElse(indexKey, List.of()).stream()
                            .filter(object -> !object.key().equals(key))
                            .toList();
            updated =
                    remaining.isEmpty()
                            ? updated.remove(indexKey)
                            : updated.put(indexKey, remaining);
        }
        return new ClusterIndex(objects.remove(key), updated, serial);
    }

    /**
     * Returns a copy with a new SOA serial.
     *
     * @param newSerial the serial; SOA records use it modulo 2^32
     */
    public ClusterIndex withSerial(long newSerial) {
        return new ClusterIndex(objects, byIndexKey, newSerial);
    }

    long serial() {
        return serial;
    }

    boolean hasNamespace(String name) {
        return byIndexKey.containsKey(new ClusterIndexKey(IndexType.NAMESPACE, name));
    }

    /** Returns true if the local Service exists and is headless. */
    public boolean isHeadless(ServiceName name) {
        return service(name).filter(service -> service.reach() == ServiceKind.HEADLESS).isPresent();
    }

    public boolean hasExternalNameServices() {
        return byIndexKey.containsKey(new ClusterIndexKey(IndexType.EXTERNAL_NAME_SERVICES, ""));
    }

    /** Returns all ServiceImports if {@code imported} is true, otherwise all Services. */
    List<Service> services(boolean imported) {
        List<Service> services = new ArrayList<>();
        objects.forEach((_, object) -> {
            if (object instanceof Service service && service.isImport() == imported) {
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

    /** Returns the EndpointSlices of a local Service. */
    List<EndpointSlice> endpoints(ServiceName name) {
        return findAll(EndpointSlice.class, IndexType.ENDPOINTS, name);
    }

    /** Returns the EndpointSlices imported from the cluster set for a service. */
    List<EndpointSlice> importedEndpoints(ServiceName name) {
        return findAll(EndpointSlice.class, IndexType.IMPORTED_ENDPOINTS, name);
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
        List<IndexedObject> matches =
                byIndexKey.getOrElse(new ClusterIndexKey(indexType, value), List.of());
        if (matches.isEmpty()) {
            return List.of();
        }
        List<T> typed = new ArrayList<>(matches.size());
        for (IndexedObject object : matches) {
            typed.add(type.cast(object));
        }
        return typed;
    }
}
