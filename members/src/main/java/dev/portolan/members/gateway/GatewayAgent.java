package dev.portolan.members.gateway;

import com.google.common.collect.EvictingQueue;

import dev.portolan.discovery.gateway.RouteMap;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.agent.KubernetesAgentApi;
import dev.portolan.members.connect.FailureLog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.MemberWatches;
import dev.portolan.members.informer.MemberWatches.SyncRequirement;
import dev.portolan.members.informer.ResourceWatch.Scope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.GatewayStatus;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The loop beside each replica of a gateway. It configures HAProxy from objects in its own member,
 * so it needs no control cluster. For one thread.
 */
public final class GatewayAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayAgent.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The time in which changes join one update. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(50);

    /** Repeats an unchanged status, because another replica may have overwritten it. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    /** A member's distance is the shortest of this many health checks. */
    private static final int CHECKS_PER_DISTANCE = 15;

    private final MemberConnection connection;
    private final HaproxyApplier haproxy;
    private final MemberWatches watches;

    /** Has a budget of its own, so that a flood of pods or slices cannot displace the routes. */
    private final MemberWatches tenantWatches;

    private final Semaphore changes = new Semaphore(0);
    private final FailureLog configurationFailures = new FailureLog(LOG, "gateway-configuration");
    private final FailureLog reportFailures = new FailureLog(LOG, "gateway-report");
    private final ParsedRoutes routes = new ParsedRoutes();
    private final AddressBackoff backoff = new AddressBackoff();
    private final Queue<Map<ClusterName, Integer>> checks =
            EvictingQueue.create(CHECKS_PER_DISTANCE);
    private List<ClusterName> unreachable = List.of();
    private Optional<GatewayStatus> reported = Optional.empty();
    private long reportedNanos;
    private long checkedNanos = System.nanoTime();

    public GatewayAgent(MemberConnection connection, HaproxyApplier haproxy) {
        this.connection = connection;
        this.haproxy = haproxy;
        watches = new MemberWatches(connection, new FleetCacheUsage());
        tenantWatches = new MemberWatches(connection, new FleetCacheUsage());
    }

    /** Runs until the thread is interrupted. It survives failures of the API server. */
    public void run() throws InterruptedException {
        awaitDiscovery();
        while (true) {
            Stream.of(watches, tenantWatches)
                    .filter(caches -> caches.hasOverflowed() || caches.budget().shouldRelist())
                    .forEach(MemberWatches::close);
            watch(watches, ResourceType.SECRETS, Scope.only(GatewayObjects.SECRET));
            watch(watches, ResourceType.SERVICES, Scope.only(GatewayObjects.SERVICE));
            watch(
                    watches,
                    ResourceType.CONFIG_MAPS,
                    new Scope(
                            Namespace.SYSTEM,
                            Map.of(ManagedMetadata.DERIVED, "import"),
                            Map.of(),
                            configMap -> Optional.of(Json.document(configMap.textMap("data")))));
            MemberSnapshot snapshot = watches.snapshot();
            if (snapshot.synced()) {
                report(snapshot, configure(snapshot));
            }
            if (changes.tryAcquire(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                Thread.sleep(BATCH_DELAY);
                changes.drainPermits();
            }
        }
    }

    private void awaitDiscovery() throws InterruptedException {
        var failures = new FailureLog(LOG, "gateway-discovery");
        for (long delayMillis = 100; ; delayMillis = Math.min(2 * delayMillis, 5_000)) {
            try {
                var _ = connection.discover();
                failures.succeeded();
                return;
            } catch (MemberException e) {
                failures.failed(e);
                Thread.sleep(delayMillis);
            }
        }
    }

    private void watch(MemberWatches caches, ResourceType type, Scope scope) {

        caches.watch(type, scope, SyncRequirement.REQUIRED, changes::release);
    }

    /** Returns the error, or an empty string. */
    private String configure(MemberSnapshot snapshot) throws InterruptedException {
        try {
            GatewaySecret secret =
                    GatewaySecret.read(
                            snapshot.find(GatewayObjects.SECRET)
                                    .orElseThrow(() ->
                                            new IOException(
                                                    "the control cluster has not written "
                                                            + GatewayObjects.SECRET)));
            routes.update(snapshot.objects().getOrDefault(ResourceType.CONFIG_MAPS, Map.of()));
            Map<ResourceType, Map<ResourceKey, Document>> tenants = tenantObjects();
            routes.updateCallers(tenants.getOrDefault(ResourceType.PODS, Map.of()));
            routes.updateSlices(tenants.getOrDefault(ResourceType.ENDPOINT_SLICES, Map.of()));
            routes.updatePeers(new RouteMap().addPeers(secret.peers(), distances()));
            haproxy.apply(
                    new GatewaySecret(
                            backoff.filter(secret.peers(), System.nanoTime()),
                            secret.authority(),
                            secret.certificate()),
                    routes.entries());
            check(secret.peers());
            configurationFailures.succeeded();
            return Stream.of(watches, tenantWatches)
                    .flatMap(caches -> caches.budget().truncatedNamespaces().stream())
                    .findFirst()
                    .map(namespace ->
                            "the objects in namespace "
                                    + namespace
                                    + " exceed the gateway's memory, so some calls are refused")
                    .or(routes::problem)
                    .orElse("");
        } catch (IOException | DocumentException | IllegalArgumentException e) {
            configurationFailures.failed(e);
            return String.valueOf(e.getMessage());
        }
    }

    /** Returns the pods and the EndpointSlices, which are watched only once a route needs them. */
    private Map<ResourceType, Map<ResourceKey, Document>> tenantObjects() throws IOException {
        if (!routes.restrictNamespaces() && !routes.needsSlices()) {
            tenantWatches.close();
            return Map.of();
        }
        Scope all = Scope.labelled(Map.of());
        if (routes.restrictNamespaces()) {
            watch(tenantWatches, ResourceType.PODS, all.withReducer(GatewayAgent::addressesOf));
        }
        if (routes.needsSlices()) {
            watch(
                    tenantWatches,
                    ResourceType.ENDPOINT_SLICES,
                    all.withReducer(AffinitySlots::reduce));
        }
        MemberSnapshot snapshot = tenantWatches.snapshot();
        if (!snapshot.synced() && checks.isEmpty()) {
            throw new IOException("the pods or EndpointSlices have not been listed yet");
        }
        return snapshot.objects();
    }

    private static Optional<Document> addressesOf(Document pod) {
        return pod.at("spec", "hostNetwork").asBoolean()
                        || !pod.has("status", "podIPs")
                        || Set.of("Succeeded", "Failed").contains(pod.text("status", "phase"))
                ? Optional.empty()
                : Optional.of(
                        Json.document(
                                Map.of("ips", pod.at("status", "podIPs").findValuesAsText("ip"))));
    }

    private void check(GatewayPeers peers) throws IOException, InterruptedException {
        if (checks.isEmpty() || System.nanoTime() - checkedNanos >= CHECK_INTERVAL.toNanos()) {
            checkedNanos = System.nanoTime();
            Map<ClusterName, Integer> passing = haproxy.checkMillis();
            checks.add(passing);
            unreachable =
                    peers.callable().stream()
                            .map(GatewayPeers.Peer::name)
                            .filter(name -> !passing.containsKey(name))
                            .toList();
        }
    }

    private Map<ClusterName, Integer> distances() {
        Map<ClusterName, Integer> shortest = new HashMap<>();
        checks.forEach(round ->
                round.forEach((member, millis) -> shortest.merge(member, millis, Math::min)));
        return shortest;
    }

    /**
     * The first report moves the member's imports to the gateway, so it waits until HAProxy has
     * run.
     */
    private void report(MemberSnapshot snapshot, String error) {
        try {
            var status =
                    new GatewayStatus(
                            snapshot.find(GatewayObjects.SERVICE)
                                    .map(GatewayAgent::loadBalancerOf)
                                    .orElse(List.of()),
                            unreachable,
                            error);
            if (!checks.isEmpty()
                    && (!reported.equals(Optional.of(status))
                            || System.nanoTime() - reportedNanos > REPORT_INTERVAL.toNanos())) {
                new KubernetesAgentApi(connection).writeGatewayStatus(status);
                reported = Optional.of(status);
                reportedNanos = System.nanoTime();
                reportFailures.succeeded();
            }
        } catch (MemberException | IllegalArgumentException e) {
            reportFailures.failed(e);
        }
    }

    private static List<String> loadBalancerOf(Document service) {
        return service.items("status", "loadBalancer", "ingress").stream()
                .map(ingress -> ingress.path("ip").asText(ingress.path("hostname").asText()))
                .filter(host -> !host.isEmpty())
                .sorted()
                .map(host -> new HostPort(host, GatewayObjects.PORT).toString())
                .toList();
    }

    @Override
    public void close() {
        watches.close();
        tenantWatches.close();
    }
}
