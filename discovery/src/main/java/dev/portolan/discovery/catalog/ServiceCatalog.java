package dev.portolan.discovery.catalog;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.names.GlobalNames;
import dev.portolan.discovery.routing.ExporterSelector;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.discovery.service.ClusterEndpoint;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.GlobalName;
import dev.portolan.model.service.RouteReference;
import dev.portolan.model.service.ServiceEndpoint;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An immutable snapshot of all exported services at one revision, from which DNS queries are
 * answered. Share it between threads through a volatile reference.
 */
public final class ServiceCatalog {

    public static final ServiceCatalog EMPTY =
            new ServiceCatalog(
                    Revision.ZERO,
                    ServiceTable.EMPTY,
                    MemberRoutingView.NONE,
                    GlobalNames.NONE,
                    PersistentSortedMap.empty());

    private final Revision revision;
    private final ServiceTable services;
    private final MemberRoutingView members;
    private final GlobalNames globalNames;
    private final PersistentSortedMap<ResourceKey, StoredObject> nonServiceObjects;

    /**
     * A result of a reverse lookup.
     *
     * @param endpoint the endpoint of a headless service; empty for an import IP
     * @param member the cluster that the address belongs to; an import IP is valid only inside it
     */
    public record PtrTarget(
            ServiceName service, Optional<ClusterEndpoint> endpoint, ClusterName member) {}

    /**
     * @param nonServiceObjects the stored objects from which {@code members} and {@code
     *     globalNames} were built
     */
    ServiceCatalog(
            Revision revision,
            ServiceTable services,
            MemberRoutingView members,
            GlobalNames globalNames,
            PersistentSortedMap<ResourceKey, StoredObject> nonServiceObjects) {
        this.revision = revision;
        this.services = services;
        this.members = members;
        this.globalNames = globalNames;
        this.nonServiceObjects = nonServiceObjects;
    }

    ServiceCatalog withServices(ServiceTable table) {
        return new ServiceCatalog(revision, table, members, globalNames, nonServiceObjects);
    }

    ServiceTable services() {
        return services;
    }

    List<StoredObject> nonServiceObjects() {
        return nonServiceObjects.values();
    }

    /** Returns the store revision that this catalog reflects. */
    public Revision revision() {
        return revision;
    }

    /** Returns the number of exported services. */
    public int size() {
        return services.size();
    }

    /** Looks up a service. Each call decodes and merges the members' reports again. */
    public Optional<ImportedService> find(ServiceName name) {
        return services.find(name, members);
    }

    /** Visits every service, in no particular order. */
    public void forEach(Consumer<ImportedService> action) {
        services.forEachName(name -> find(name).ifPresent(action));
    }

    /**
     * Returns the revision of a service's last change, or 0 if it is unknown. Among {@link
     * #isCacheCompatibleWith compatible} catalogs, the same revision means the same answers.
     */
    public long lastChangeRevision(ServiceName name) {
        return services.lastChangeRevision(name);
    }

    /**
     * Returns true if a service is certainly unchanged since a {@link #isCacheCompatibleWith
     * compatible} catalog of that revision. Cheaper than {@link #lastChangeRevision}, but a hash
     * collision can yield false for an unchanged service.
     */
    public boolean isUnchangedSince(ServiceName name, long revision) {
        return isUnchangedSince(bucketOf(name), revision);
    }

    /** Returns a service's hash bucket for {@link #isUnchangedSince(int, long)}. */
    public static int bucketOf(ServiceName name) {
        return ServiceChangeTracker.bucketOf(name);
    }

    /** Returns true if no service in the bucket has changed after the revision. */
    public boolean isUnchangedSince(int bucket, long revision) {
        return services.changeTracker().isUnchangedSince(bucket, revision);
    }

    /**
     * Returns true if both catalogs come from the same builder and have the same member state, so
     * that cached answers for unchanged services stay valid.
     */
    @SuppressWarnings("ReferenceEquality") // a tracker sees only the changes of its own builder
    public boolean isCacheCompatibleWith(ServiceCatalog other) {
        return services.changeTracker().equals(other.services.changeTracker())
                && members.equals(other.members);
    }

    /**
     * Returns true if a member may be in slow start, during which it appears in only some answers.
     * Answers then depend on {@link RoutingPreference#slot}, which divides queries into ten groups.
     */
    public boolean isSlowStartActive() {
        return members.isSlowStartActive();
    }

    /** Returns the DNS names outside {@code clusterset.local}. */
    public GlobalNames globalNames() {
        return globalNames;
    }

    /** Returns true if the namespace has an exported service. */
    public boolean hasNamespace(Namespace namespace) {
        return services.namespaces().contains(namespace);
    }

    /** Returns the member network that contains a client address, if any. */
    public Optional<ClientNetworks.Match> locate(byte[] address) {
        return members.networks().locate(address);
    }

    /**
     * Resolves a service for a client, or returns empty if it does not exist.
     *
     * <p>A headless service resolves to its ready endpoints. For other services, a client inside a
     * member gets the local import IP, if one is allocated. All other clients get the exporters'
     * gateways, best first.
     */
    public Optional<ServiceAnswer> resolve(ServiceName name, ClientLocation client) {
        return resolve(name, client, RoutingPreference.ANY);
    }

    /** Resolves a service with the routing parameters of one query. */
    public Optional<ServiceAnswer> resolve(
            ServiceName name, ClientLocation client, RoutingPreference preference) {
        return find(name).map(service -> answer(service, client, preference));
    }

    /** Returns a service's exporters, evaluated for a client, best first. */
    public List<ExporterSelector.Candidate> candidates(
            ImportedService service, ClientLocation client, RoutingPreference preference) {
        return ExporterSelector.order(service, client.origin(), members.paths(), preference);
    }

    /**
     * Returns the exporters that a GlobalName allows and that have an address, evaluated for a
     * client, best first.
     */
    public List<ExporterSelector.Candidate> candidates(
            GlobalName name, ClientLocation client, RoutingPreference preference) {
        Set<ClusterName> members =
                name.spec().members().stream()
                        .map(GlobalName.Member::cluster)
                        .collect(Collectors.toSet());
        return name.routeKey()
                .map(RouteReference::reportedAs)
                .map(route ->
                        services.findReported(
                                new ServiceName(name.namespace(), route.name()), this.members))
                .orElseGet(() -> find(new ServiceName(name.namespace(), name.spec().service())))
                .map(service -> members.isEmpty() ? service : service.restrictedTo(members))
                .map(ServiceCatalog::asSeenFromOutside)
                .map(service -> candidates(service, client, preference))
                .orElse(List.of());
    }

    /**
     * Returns the PTR targets of an address that the client may see: imports in its own cluster,
     * and endpoints of headless services.
     */
    public List<PtrTarget> reverseLookup(byte[] address, ClientLocation client) {
        List<PtrTarget> visible = new ArrayList<>();
        for (ImportedService service : services.findByAddress(address, members)) {
            if (service.type() == ImportType.HEADLESS) {
                for (ServiceExporter exporter : service.exporters()) {
                    for (ClusterEndpoint endpoint : readyEndpoints(exporter)) {
                        if (isSameAddress(endpoint.address(), address)) {
                            visible.add(
                                    new PtrTarget(
                                            service.name(),
                                            Optional.of(endpoint),
                                            exporter.cluster()));
                        }
                    }
                }
            } else if (client instanceof ClientLocation.InMember inMember
                    && service.importIps(inMember.member()).stream()
                            .anyMatch(ip -> isSameAddress(ip, address))) {
                visible.add(new PtrTarget(service.name(), Optional.empty(), inMember.member()));
            }
        }
        return visible;
    }

    /**
     * Keeps the exporters with an address. A drain of all of them counts for none, so that a route
     * with an idle backend still leaves a drained member.
     */
    private static ImportedService asSeenFromOutside(ImportedService service) {
        ImportedService reachable =
                service.withExporters(
                        service.exporters().stream()
                                .filter(exporter -> !exporter.gatewayAddresses().isEmpty())
                                .toList());
        return reachable.exporters().stream().allMatch(ServiceExporter::drained)
                ? reachable.mapExporters(exporter -> exporter.withDrained(false))
                : reachable;
    }

    private static boolean isSameAddress(String text, byte[] address) {
        return Cidr.parseAddress(text).filter(bytes -> Arrays.equals(bytes, address)).isPresent();
    }

    private ServiceAnswer answer(
            ImportedService service, ClientLocation client, RoutingPreference preference) {
        if (service.type() == ImportType.HEADLESS) {
            ImportedService reachable = asSeenFrom(service, client);
            return new ServiceAnswer.Endpoints(
                    reachable, readyEndpoints(reachable, client, preference.forAllEndpoints()));
        }
        if (client instanceof ClientLocation.InMember inMember && !service.answerGateways()) {
            List<String> addresses = service.importIps(inMember.member());
            if (!addresses.isEmpty()) {
                return new ServiceAnswer.Addresses(service, addresses);
            }
        }
        List<ExporterSelector.Candidate> candidates = candidates(service, client, preference);
        if (candidates.size() == 1 && candidates.getFirst().chosen()) {
            return new ServiceAnswer.Addresses(
                    service, candidates.getFirst().exporter().gatewayAddresses());
        }
        List<String> gateways = new ArrayList<>();
        for (ExporterSelector.Candidate candidate : candidates) {
            if (candidate.chosen()) {
                gateways.addAll(candidate.exporter().gatewayAddresses());
            }
        }
        return new ServiceAnswer.Addresses(service, gateways);
    }

    /** For a client inside a member, replaces pods in other pod networks with their gateways. */
    private ImportedService asSeenFrom(ImportedService service, ClientLocation client) {
        return client instanceof ClientLocation.InMember inMember
                ? service.mapExporters(exporter ->
                        members.paths().sharePodNetwork(inMember.member(), exporter.cluster())
                                ? exporter
                                : exporter.behindGateway())
                : service;
    }

    private List<ClusterEndpoint> readyEndpoints(
            ImportedService service, ClientLocation client, RoutingPreference preference) {
        List<ClusterEndpoint> ready = new ArrayList<>();
        int rank = 0;
        OptionalDouble previousLatency = OptionalDouble.empty();
        for (ExporterSelector.Candidate candidate : candidates(service, client, preference)) {
            if (candidate.chosen()) {
                OptionalDouble latency = candidate.latencyMillis();
                rank += previousLatency.isPresent() && !latency.equals(previousLatency) ? 1 : 0;
                previousLatency = latency;
                addReady(candidate.exporter(), rank, ready);
            }
        }
        return ready;
    }

    /** Returns an exporter's ready endpoints, whether or not the service is headless. */
    public static List<ClusterEndpoint> readyEndpoints(ServiceExporter exporter) {
        List<ClusterEndpoint> ready = new ArrayList<>();
        addReady(exporter, 0, ready);
        return ready;
    }

    private static void addReady(
            ServiceExporter exporter, int rank, List<ClusterEndpoint> endpoints) {
        for (ServiceEndpoint endpoint : exporter.endpoints()) {
            if (endpoint.ready()) {
                endpoints.add(
                        new ClusterEndpoint(
                                exporter.cluster(), endpoint, rank, exporter.endpointPorts()));
            }
        }
    }
}
