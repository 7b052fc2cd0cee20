package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;

import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ServiceRef;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Allocates the ports of one gateway to its outbound routes. The member's Services record them, so
 * they outlast a leader. Not thread-safe.
 */
final class RoutePorts {
    static final int MAX_PER_NAMESPACE = ServiceRoutes.PORTS / 4;

    private record Allocation(ResourceKey service, int port) {}

    private final Table<ServiceRef, String, Allocation> allocations = HashBasedTable.create();
    private final Multiset<Namespace> counts = HashMultiset.create();
    private final Set<Integer> used = new HashSet<>();
    private final Set<Namespace> waiting = new HashSet<>();
    private int cursor;

    /** Takes over the ports in a member's objects. */
    RoutePorts(Map<ResourceKey, Document> live) {
        for (ResourceKey key :
                ResourceRanges.ofType(live.keySet(), ResourceType.SERVICES, Namespace.SYSTEM)) {
            Document service = Objects.requireNonNull(live.get(key));
            ImportNames.importedBy(service)
                    .ifPresent(imported -> {
                        for (JsonNode port : service.items("spec", "ports")) {
                            int number = port.path("targetPort").asInt();
                            if (number >= ServiceRoutes.FIRST_PORT
                                    && number < ServiceRoutes.FIRST_PORT + ServiceRoutes.PORTS
                                    && used.add(number)) {
                                counts.add(imported.namespace());
                                allocations.put(
                                        imported,
                                        port.path("name").asText(),
                                        new Allocation(key, number));
                            }
                        }
                    });
        }
    }

    /**
     * Returns a route's port. Empty if it has none yet, and the gateway or the namespace has none
     * left.
     *
     * @param service the Service that will lead to the port
     */
    OptionalInt allocate(ServiceRef imported, String route, ResourceKey service) {
        Namespace namespace = imported.namespace();
        Allocation known = allocations.get(imported, route);
        if (known != null) {
            return OptionalInt.of(known.port());
        }
        if (!hasRoom(namespace)) {
            waiting.add(namespace);
            return OptionalInt.empty();
        }
        // A free port is used again as late as possible, because a node may still send to it.
        do {
            cursor = (cursor + 1) % ServiceRoutes.PORTS;
        } while (!used.add(ServiceRoutes.FIRST_PORT + cursor));
        counts.add(namespace);
        allocations.put(
                imported, route, new Allocation(service, ServiceRoutes.FIRST_PORT + cursor));
        return OptionalInt.of(ServiceRoutes.FIRST_PORT + cursor);
    }

    /**
     * Frees the ports of an import to which neither a planned nor a live Service leads.
     *
     * @return the namespaces that have lacked a port, and can get one now
     */
    Set<Namespace> release(
            ServiceRef imported,
            Map<ResourceKey, Document> planned,
            Map<ResourceKey, Document> live) {
        Map<String, Allocation> own = allocations.row(imported);
        Set<String> needed =
                own.values().stream()
                        .map(Allocation::service)
                        .distinct()
                        .flatMap(key ->
                                Stream.concat(
                                        Stream.ofNullable(planned.get(key)),
                                        Stream.ofNullable(live.get(key))))
                        .flatMap(service -> service.items("spec", "ports").stream())
                        .map(port -> port.path("name").asText())
                        .collect(Collectors.toSet());
        Map<String, Allocation> unused = Maps.filterKeys(own, route -> !needed.contains(route));
        unused.values().forEach(allocation -> used.remove(allocation.port()));
        counts.remove(imported.namespace(), unused.size());
        unused.clear();
        Set<Namespace> served = Set.copyOf(Sets.filter(waiting, this::hasRoom));
        waiting.removeAll(served);
        return served;
    }

    private boolean hasRoom(Namespace namespace) {
        return counts.count(namespace) < MAX_PER_NAMESPACE && used.size() < ServiceRoutes.PORTS;
    }
}
