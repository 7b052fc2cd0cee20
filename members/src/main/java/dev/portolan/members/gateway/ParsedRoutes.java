package dev.portolan.members.gateway;

import dev.portolan.discovery.gateway.RouteMap;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The map entries of a gateway's ConfigMaps. Each version is parsed once, and an unreadable one
 * affects no other. Not thread-safe.
 */
final class ParsedRoutes {
    /** Keeps the entries within the heap. */
    private static final int MAX_ENTRIES = 250_000;

    private record Parsed(Map<String, String> entries, boolean restrictsNamespaces) {}

    private final Map<ResourceKey, Parsed> services = new TreeMap<>();
    private final Map<ResourceKey, String> problems = new TreeMap<>();
    private Map<ResourceKey, Document> last = Map.of();
    private Optional<String> collision = Optional.empty();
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
                replace(key, content == null ? null : parse(content));
            } catch (DocumentException | IllegalArgumentException e) {
                problems.put(key, key + " is unreadable: " + e.getMessage());
            }
        }
        last = data;
    }

    /** Returns a new map of all entries. A port that two services claim leads to neither. */
    Map<String, String> entries() {
        Map<String, String> all = new HashMap<>();
        Set<String> collisions = new TreeSet<>();
        for (Parsed service : services.values()) {
            service.entries()
                    .forEach((key, value) -> {
                        if (all.put(key, value) != null) {
                            collisions.add(key);
                        }
                    });
        }
        collisions.forEach(all::remove);
        collision =
                collisions.stream()
                        .findFirst()
                        .map(key ->
                                "two ConfigMaps in portolan-system claim the route "
                                        + key
                                        + ", so its calls are refused");
        return all;
    }

    boolean restrictNamespaces() {
        return services.values().stream().anyMatch(Parsed::restrictsNamespaces);
    }

    Optional<String> problem() {
        return problems.values().stream().findFirst().or(() -> collision);
    }

    private void replace(ResourceKey key, @Nullable Parsed service) {
        Parsed before = services.get(key);
        long next =
                size
                        + (service == null ? 0 : service.entries().size())
                        - (before == null ? 0 : before.entries().size());
        if (next > MAX_ENTRIES) {
            problems.put(key, key + " is not loaded, because the gateway is full; export less");
        } else {
            size = next;
            services.compute(key, (_, _) -> service);
        }
    }

    private static Parsed parse(Document data) {
        ServiceRoutes routes =
                Document.parse(data.text(GatewayObjects.ROUTES_KEY)).read(ServiceRoutes.class);
        return new Parsed(
                new RouteMap().addService(routes).entries(), routes.restrictsNamespaces());
    }
}
