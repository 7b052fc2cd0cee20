package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;
import dev.portolan.dns.kubernetes.ClusterObject.Pod;
import dev.portolan.dns.kubernetes.ClusterObject.Reach;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.kubernetes.Lookup.Relation;
import dev.portolan.model.resource.ResourceKey;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of a cluster's objects, indexed by name and IP address for DNS lookups. An update returns a new index that shares all unchanged structure.
 */
public final class ClusterIndex {
    public static final ClusterIndex EMPTY =
            new ClusterIndex(HashTrie.empty(), HashTrie.empty(), 0);

    private final HashTrie<ResourceKey, ClusterObject> objects;
    private final HashTrie<Lookup, List<ClusterObject>> found;
    private final long serial;

    private ClusterIndex(
            HashTrie<ResourceKey, ClusterObject> objects,
            HashTrie<Lookup, List<ClusterObject>> found,
            long serial) {
        this.objects = objects;
        this.found = found;
        this.serial = serial;
    }

    /**
 * Returns a copy with the object added, replacing any object with the same key.
 */
    public ClusterIndex with(ClusterObject object) {
        ClusterIndex others = without(object.key());
        HashTrie<Lookup, List<ClusterObject>> more = others.found;
        for (Lookup lookup : object.lookups()) {
            List<ClusterObject> known = more.get(lookup);
            List<ClusterObject> now = new ArrayList<>(known == null ? List.of() : known);
            if (!now.contains(object)) {
                now.add(object);
            }
            more = more.with(lookup, List.copyOf(now));
        }
        return new ClusterIndex(others.objects.with(object.key(), object), more, serial);
    }

    public ClusterIndex without(ResourceKey key) {
        ClusterObject old = objects.get(key);
        if (old == null) {
            return this;
        }
        HashTrie<Lookup, List<ClusterObject>> less = found;
        for (Lookup lookup : old.lookups()) {
            List<ClusterObject> known = less.get(lookup);
            if (known != null) {
                List<ClusterObject> rest =
                        known.stream().filter(object -> !object.key().equals(key)).toList();
                less = rest.isEmpty() ? less.without(lookup) : less.with(lookup, rest);
            }
        }
        return new ClusterIndex(objects.without(key), less, serial);
    }

    /**
 * Returns a copy with a new SOA serial.
 * @param next the serial; SOA records use it modulo 2^32
 */
    public ClusterIndex withSerial(long next) {
        return new ClusterIndex(objects, found, next);
    }

    long serial() {
        return serial;
    }

    boolean hasNamespace(String name) {
        return found.get(new Lookup(Relation.NAMESPACE, name)) != null;
    }

    /**
 * Returns true if the local Service exists and is headless.
 */
    public boolean isHeadless(ServiceName name) {
        return service(name).filter(found -> found.reach() == Reach.HEADLESS).isPresent();
    }

    public boolean hasAliases() {
        return found.get(new Lookup(Relation.ALIASES, "")) != null;
    }

    /**
 * Returns all ServiceImports if {@code imported} is true, otherwise all Services.
 */
    List<Service> services(boolean imported) {
        List<Service> services = new ArrayList<>();
        objects.forEach(object -> {
            if (object instanceof Service service && service.isImport() == imported) {
                services.add(service);
            }
        });
        return services;
    }

    Optional<Service> service(ServiceName name) {
        return all(Service.class, Relation.SERVICE, name).stream().findFirst();
    }

    Optional<Service> serviceImport(ServiceName name) {
        return all(Service.class, Relation.IMPORT, name).stream().findFirst();
    }

    /**
 * Returns the EndpointSlices of a local Service.
 */
    List<EndpointSlice> endpoints(ServiceName name) {
        return all(EndpointSlice.class, Relation.ENDPOINTS, name);
    }

    /**
 * Returns the EndpointSlices imported from the cluster set for a service.
 */
    List<EndpointSlice> importedEndpoints(ServiceName name) {
        return all(EndpointSlice.class, Relation.IMPORTED_ENDPOINTS, name);
    }

    List<Service> servicesAt(InetAddress address) {
        return all(Service.class, Relation.CLUSTER_ADDRESS, address);
    }

    List<Service> importsAt(InetAddress address) {
        return all(Service.class, Relation.IMPORT_ADDRESS, address);
    }

    /**
 * Returns the Services that have the address as an external IP or load balancer IP.
 */
    List<Service> servicesOutsideAt(InetAddress address) {
        return all(Service.class, Relation.OUTSIDE_ADDRESS, address);
    }

    /**
 * Returns the EndpointSlices that contain a ready endpoint with the address.
 */
    List<EndpointSlice> endpointsAt(InetAddress address) {
        return all(EndpointSlice.class, Relation.ENDPOINT_ADDRESS, address);
    }

    /**
 * Returns the pods with the address. Host-network pods can share one.
 */
    List<Pod> podsAt(InetAddress address) {
        return all(Pod.class, Relation.POD_ADDRESS, address);
    }

    private <T extends ClusterObject> List<T> all(Class<T> type, Relation relation, Object value) {
        List<ClusterObject> objectsFound = found.get(new Lookup(relation, value));
        if (objectsFound == null) {
            return List.of();
        }
        List<T> typed = new ArrayList<>(objectsFound.size());
        for (ClusterObject object : objectsFound) {
            typed.add(type.cast(object));
        }
        return typed;
    }
}
