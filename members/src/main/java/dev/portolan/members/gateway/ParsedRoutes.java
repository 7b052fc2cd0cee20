package dev.portolan.members.gateway;

import dev.portolan.discovery.gateway.RouteMap;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The map entries of a gateway's ConfigMaps, peers and callers. Each version is parsed once, and an
 * unreadable one affects no other. Not thread-safe.
 */
final class ParsedRoutes {
    /** Keeps the entries within the heap. */
    private static final int MAX_ENTRIES = 250_000;

    private record Parsed(ServiceRoutes routes, Map<String, String> entries) {
        static final Parsed NONE =
                new Parsed(new ServiceRoutes("", List.of(), List.of(), List.of()), Map.of());

        long size() {
            return entries.size()
                    + (long) ServiceRoutes.AFFINITY_SLOTS * routes.stickyPorts().size();
        }
    }

    private final MapEntries map = new MapEntries();
    private final AffinitySlots slots = new AffinitySlots(map);
    private final Set<ResourceKey> restricted = new HashSet<>();
    private final Map<ResourceKey, Parsed> services = new TreeMap<>();
    private final Map<ResourceKey, String> problems = new TreeMap<>();
    private Map<ResourceKey, Document> last = Map.of();
    private Map<ResourceKey, Document> lastPods = Map.of();
    private Map<String, String> lastPeers = Map.of();
    private long size;

    /**
     * Follows a change. A service whose ConfigMap is unreadable keeps its last routes.
     *
     * @param data the {@code data} of each ConfigMap
     */
    void update(Map<ResourceKey, Document> data) {
        Set<ResourceKey> changed = new LinkedHashSet<>(PersistentMap.changedKeys(last, data));
        if (changed.stream().anyMatch(key -> !data.containsKey(key))) {
            changed.addAll(problems.keySet()); // They may fit now.
        }
        for (ResourceKey key : changed) {
            problems.remove(key);
            Document content = data.get(key);
            try {
                replace(key, content == null ? Parsed.NONE : parse(content));
            } catch (DocumentException | IllegalArgumentException e) {
                problems.put(key, key + " is unreadable: " + e.getMessage());
            }
        }
        last = data;
    }

    /**
     * Follows the pods, each of which has its addresses in {@code ips}. An address that has just
     * passed to another namespace counts for neither.
     */
    void updateCallers(Map<ResourceKey, Document> pods) {
        PersistentMap.changedKeys(lastPods, pods)
                .forEach(
                        pod -> map.replace(callerEntries(pod, lastPods), callerEntries(pod, pods)));
        lastPods = pods;
    }

    /** Follows the EndpointSlices, as {@link AffinitySlots#reduce} leaves them. */
    void updateSlices(Map<ResourceKey, Document> slices) {
        slots.updateSlices(slices);
    }

    void updatePeers(RouteMap peers) {
        map.replace(lastPeers, peers.entries());
        lastPeers = peers.entries();
    }

    /** Returns all entries. A port that two services claim leads to neither. */
    Map<String, String> entries() {
        return map.merged();
    }

    boolean restrictNamespaces() {
        return !restricted.isEmpty();
    }

    boolean needsSlices() {
        return slots.needsSlices();
    }

    Optional<String> problem() {
        return Stream.concat(
                        problems.values().stream(),
                        map.collisions()
                                .map(key ->
                                        "two ConfigMaps in portolan-system claim the route "
                                                + key
                                                + ", so its calls are refused"))
                .findFirst();
    }

    private void replace(ResourceKey key, Parsed service) {
        Parsed before = services.getOrDefault(key, Parsed.NONE);
        long next = size + service.size() - before.size();
        if (next > MAX_ENTRIES) {
            problems.put(key, key + " is not loaded, because the gateway is full; export less");
            return;
        }
        size = next;
        map.replace(before.entries(), service.entries());
        services.compute(key, (_, _) -> service.equals(Parsed.NONE) ? null : service);
        if (!before.routes().service().equals(service.routes().service())) {
            slots.updatePorts(before.routes().service(), List.of());
        }
        slots.updatePorts(service.routes().service(), service.routes().stickyPorts());
        if (service.routes().restrictsNamespaces()) {
            restricted.add(key);
        } else {
            restricted.remove(key);
        }
    }

    private static Map<String, String> callerEntries(
            ResourceKey pod, Map<ResourceKey, Document> pods) {
        var caller = new RouteMap();
        pods.getOrDefault(pod, Document.empty())
                .items("ips")
                .forEach(ip -> caller.addCaller(ip.asText(), pod.namespace()));
        return caller.entries();
    }

    private static Parsed parse(Document data) {
        ServiceRoutes routes =
                Document.parse(data.text(GatewayObjects.ROUTES_KEY)).read(ServiceRoutes.class);
        return new Parsed(routes, new RouteMap().addService(routes).entries());
    }
}
