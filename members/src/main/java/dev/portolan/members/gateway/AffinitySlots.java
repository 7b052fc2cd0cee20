package dev.portolan.members.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.common.net.InetAddresses;

import dev.portolan.discovery.gateway.RouteMap;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.gateway.ServiceRoutes.StickyPort;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.service.TrafficSettings;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The map entries that lead the clients of services with session affinity to the member's own pods.
 * kube-proxy cannot choose these pods, because it sees each gateway replica as one client. They
 * come from the member's EndpointSlices, so they follow without the control cluster. Not
 * thread-safe.
 */
final class AffinitySlots {
    /** The pods of one service that are considered, which bounds the time for a change. */
    private static final int MAX_PODS = 256;

    private record Slice(
            String service, String family, List<ServicePort> ports, List<String> readyAddresses) {}

    private final MapEntries map;

    // The keys of these three are NAMESPACE/NAME of a service.
    private final Map<String, List<StickyPort>> ports = new HashMap<>();
    private final Map<String, Map<String, String>> entries = new HashMap<>();
    private final Table<String, ResourceKey, Slice> slices = HashBasedTable.create();

    private Map<ResourceKey, Document> last = Map.of();

    AffinitySlots(MapEntries map) {
        this.map = map;
    }

    /** Returns the fields of an EndpointSlice that {@link #updateSlices} needs. */
    static Optional<Document> reduce(Document slice) {
        List<String> addresses =
                slice.items("endpoints").stream()
                        .filter(endpoint -> endpoint.at("/conditions/ready").asBoolean(true))
                        .map(endpoint -> endpoint.at("/addresses/0").asText())
                        .filter(InetAddresses::isInetAddress)
                        .toList();
        List<ServicePort> tcp = new ArrayList<>();
        for (JsonNode entry : slice.items("ports")) {
            var port =
                    new ServicePort(entry.path("name").asText(), "TCP", entry.path("port").asInt());
            if (entry.path("protocol").asText().equals("TCP") && port.hasValidNumber()) {
                tcp.add(port);
            }
        }
        return slice.optionalText("metadata", "labels", "kubernetes.io/service-name")
                .map(name ->
                        Json.document(
                                new Slice(
                                        slice.namespace() + "/" + name,
                                        slice.text("addressType"),
                                        tcp,
                                        addresses)));
    }

    boolean needsSlices() {
        return !ports.isEmpty();
    }

    void updatePorts(String service, List<StickyPort> sticky) {
        if (!sticky.equals(ports.getOrDefault(service, List.of()))) {
            ports.compute(service, (_, _) -> sticky.isEmpty() ? null : sticky);
            assign(service);
        }
    }

    void updateSlices(Map<ResourceKey, Document> reduced) {
        Set<String> changed = new HashSet<>();
        for (ResourceKey key : PersistentMap.changedKeys(last, reduced)) {
            Document before = last.get(key);
            if (before != null) {
                slices.remove(before.text("service"), key);
                changed.add(before.text("service"));
            }
            Document after = reduced.get(key);
            if (after != null) {
                slices.put(after.text("service"), key, after.read(Slice.class));
                changed.add(after.text("service"));
            }
        }
        last = reduced;
        changed.forEach(this::assign);
    }

    private void assign(String service) {
        var slots = new RouteMap();
        for (StickyPort port : ports.getOrDefault(service, List.of())) {
            slots.addSlots(port.address(), podsOf(port, slices.row(service).values()));
        }
        map.replace(entries.getOrDefault(service, Map.of()), slots.entries());
        entries.compute(service, (_, _) -> slots.entries().isEmpty() ? null : slots.entries());
    }

    private static List<HostPort> podsOf(StickyPort port, Collection<Slice> slices) {
        String family = TrafficSettings.familyOf(port.address().host());
        return slices.stream()
                .filter(slice -> slice.family().equals(family))
                .flatMap(slice ->
                        slice.ports().stream()
                                .filter(target -> target.name().equals(port.name()))
                                .flatMap(target ->
                                        slice.readyAddresses().stream()
                                                .map(ip -> new HostPort(ip, target.port()))))
                .sorted(Comparator.comparing(HostPort::host))
                .limit(MAX_PODS)
                .toList();
    }
}
