package dev.portolan.discovery.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Namespace;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the HAProxy map from which {@link HaproxyConfig} routes each connection. HAProxy changes a
 * map while it runs, so no change of a service needs a reload. Not thread-safe.
 *
 * <pre>
 * PORT                     ROUTE/NAMESPACE/NEAREST/STICKY
 * PORT/MEMBER[/NAMESPACE]  PRIORITY/WEIGHT/ADDRESSES
 * PORT/MEMBER/_INDEX       IP/PORT
 * in/ROUTE[/MEMBER]        IP/PORT/NAMESPACE
 * IP/PORT/_SLOT            IP/PORT
 * identity/IDENTITY        MEMBER
 * distance/MEMBER          0 to 999
 * POD_IP                   NAMESPACE
 * </pre>
 */
public final class RouteMap {
    /** Excludes all that has a meaning in a map file or on HAProxy's command line. */
    private static final Pattern WORD = Pattern.compile("[\\w./:-]{1,200}");

    /**
     * Health checks that differ by less than this count as equally near. One takes three round
     * trips.
     */
    private static final int MILLIS_PER_DISTANCE = 15;

    static final int UNKNOWN_DISTANCE = 999;

    private final Map<String, String> entries = new HashMap<>();

    /**
     * Adds the members.
     *
     * @param checkMillis the duration of a health check of each other gateway
     */
    public RouteMap addPeers(GatewayPeers peers, Map<ClusterName, Integer> checkMillis) {
        peers.members().stream()
                .filter(peer -> !peer.identity().isEmpty())
                .forEach(peer -> put("identity/" + peer.identity(), peer.name()));
        checkMillis.forEach((member, millis) ->
                put(
                        "distance/" + member,
                        Math.min(UNKNOWN_DISTANCE, 1 + millis / MILLIS_PER_DISTANCE)));
        put("distance/" + peers.self(), 0);
        return this;
    }

    /** Adds the pod that has an IP address. */
    public RouteMap addCaller(String address, Namespace namespace) {
        put(address, namespace);
        return this;
    }

    /**
     * Adds a service.
     *
     * @throws IllegalArgumentException if a name or an address is malformed
     */
    public RouteMap addService(ServiceRoutes routes) {
        String namespace = routes.service().split("/", -1)[0];
        for (ServiceRoutes.Outbound route : routes.outbound()) {
            put(
                    Integer.toString(route.port()),
                    route.id(),
                    namespace,
                    route.nearest() ? 1 : 0,
                    route.sticky() ? 1 : 0);
            route.targets()
                    .forEach(target -> addTarget(route.port() + "/" + target.member(), target));
        }
        for (ServiceRoutes.Inbound route : routes.inbound()) {
            keysFor("in/" + route.id(), route.members())
                    .forEach(key ->
                            put(key, route.address().host(), route.address().port(), namespace));
        }
        return this;
    }

    /**
     * Gives each affinity slot of a Service's port to a pod, by rendezvous hashing (Thaler and
     * Ravishankar, 1998). So all replicas agree, and a pod that comes or goes moves only its own
     * slots.
     */
    public RouteMap addSlots(HostPort service, List<HostPort> pods) {
        HashFunction hash = Hashing.farmHashFingerprint64();
        long[] seeds =
                pods.stream()
                        .mapToLong(pod -> hash.hashString(pod.host(), UTF_8).asLong())
                        .toArray();
        for (int slot = 0; slot < ServiceRoutes.AFFINITY_SLOTS && !pods.isEmpty(); slot++) {
            int best = 0;
            long highest = Long.MIN_VALUE;
            for (int i = 0; i < seeds.length; i++) {
                long score = hash.hashLong(seeds[i] + slot).asLong();
                if (score > highest) {
                    highest = score;
                    best = i;
                }
            }
            put(
                    service.host() + "/" + service.port() + "/_" + slot,
                    pods.get(best).host(),
                    pods.get(best).port());
        }
        return this;
    }

    public Map<String, String> entries() {
        return Collections.unmodifiableMap(entries);
    }

    private void addTarget(String stem, ServiceRoutes.Target target) {
        List<HostPort> addresses = target.addresses();
        keysFor(stem, target.namespaces())
                .forEach(key -> put(key, target.priority(), target.weight(), addresses.size()));
        for (int i = 0; i < addresses.size(); i++) {
            put(stem + "/_" + i, addresses.get(i).host(), addresses.get(i).port());
        }
    }

    private static Stream<String> keysFor(String stem, List<String> callers) {
        return callers.isEmpty()
                ? Stream.of(stem)
                : callers.stream().map(caller -> stem + "/" + caller);
    }

    private void put(String key, Object... fields) {
        String value = Stream.of(fields).map(Object::toString).collect(Collectors.joining("/"));
        if (!WORD.matcher(key).matches() || !WORD.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "a route has a malformed name or address: " + key + " " + value);
        }
        entries.put(key, value);
    }
}
