package dev.portolan.discovery;

import dev.portolan.discovery.names.GlobalNames;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.Endpoint;
import dev.portolan.model.service.GlobalName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An immutable snapshot of all exported services at one revision, from which DNS queries are answered. Share it between threads through a volatile reference.
 */
public final class ServiceCatalog {
    /**
 * A spillover threshold that no load reaches.
 */
    public static final int NEVER_OVERLOADED = Preference.NEVER_OVERLOADED;

    public static final ServiceCatalog EMPTY =
            new ServiceCatalog(
                    Revision.ZERO,
                    ServiceTable.EMPTY,
                    MemberView.NONE,
                    GlobalNames.NONE,
                    List.of());

    private final Revision revision;
    private final ServiceTable services;
    private final MemberView members;
    private final GlobalNames globalNames;
    private final List<StoredObject> others;

    /**
 * A result of a reverse lookup.
 * @param endpoint the endpoint of a headless service; empty for an import IP
 * @param member the cluster that the address belongs to; an import IP is valid only inside it
 */
    public record Pointer(
            ServiceName service, Optional<ClusterEndpoint> endpoint, ClusterName member) {}

    /**
 * @param others the stored objects from which {@code members} and {@code globalNames} were built
 */
    ServiceCatalog(
            Revision revision,
            ServiceTable services,
            MemberView members,
            GlobalNames globalNames,
            List<StoredObject> others) {
        this.revision = revision;
        this.services = services;
        this.members = members;
        this.globalNames = globalNames;
        this.others = others;
    }

    ServiceCatalog with(ServiceTable other) {
        return new ServiceCatalog(revision, other, members, globalNames, others);
    }

    ServiceTable services() {
        return services;
    }

    List<StoredObject> others() {
        return others;
    }

    /**
 * Creates a catalog from already merged services, without global names.
 */
    public static ServiceCatalog of(
            Revision revision,
            List<ImportedService> services,
            ClientNetworks networks,
            LatencyMatrix latency) {
        return of(revision, services, networks, Paths.open(latency), SlowStart.NONE, Instant.MAX);
    }

    /**
 * Creates a catalog from already merged services, with the given reachability and slow-start state.
 */
    public static ServiceCatalog of(
            Revision revision,
            List<ImportedService> services,
            ClientNetworks networks,
            Paths paths,
            SlowStart slowStart,
            Instant at) {
        var fold = new ServiceFold(ServiceTable.EMPTY);
        Map<ClusterName, Availability> availability = new HashMap<>();
        for (ImportedService service : services) {
            fold.export(service.name(), Instant.EPOCH, revision);
            for (Report report : Report.of(service)) {
                fold.report(service.name(), report, revision);
            }
            service.exporters().forEach(one -> availability.put(one.cluster(), one.member()));
        }
        return new ServiceCatalog(
                revision,
                fold.build(),
                new MemberView(availability, networks, paths, slowStart, at),
                GlobalNames.NONE,
                List.of());
    }

    /**
 * Returns the store revision that this catalog reflects.
 */
    public Revision revision() {
        return revision;
    }

    /**
 * Returns the number of exported services.
 */
    public int size() {
        return services.size();
    }

    /**
 * Looks up a service. Each call decodes and merges the members' reports again.
 */
    public Optional<ImportedService> find(ServiceName name) {
        return services.find(name, members);
    }

    /**
 * Visits every service, in no particular order.
 */
    public void forEach(Consumer<ImportedService> use) {
        services.forEachName(name -> find(name).ifPresent(use));
    }

    /**
 * Returns the revision of a service's last change, or 0 if it is unknown. Among {@link #isAkinTo compatible} catalogs, the same revision means the same answers.
 */
    public long changed(ServiceName name) {
        return services.changed(name);
    }

    /**
 * Returns true if a service is certainly unchanged since a {@link #isAkinTo compatible} catalog of that revision. Cheaper than {@link #changed}, but a hash collision can yield false for an unchanged service.
 */
    public boolean isSameSince(ServiceName name, long revision) {
        return isSameSince(part(name), revision);
    }

    /**
 * Returns a service's hash bucket for {@link #isSameSince(int, long)}.
 */
    public static int part(ServiceName name) {
        return ChangeMarks.part(name);
    }

    /**
 * Returns true if no service in the bucket has changed after the revision.
 */
    public boolean isSameSince(int part, long revision) {
        return services.marks().isSameSince(part, revision);
    }

    /**
 * Returns true if both catalogs come from the same builder and have the same member state, so that cached answers for unchanged services stay valid.
 */
    @SuppressWarnings("ReferenceEquality") // a tracker sees only the changes of its own builder
    public boolean isAkinTo(ServiceCatalog other) {
        return services.marks().equals(other.services.marks()) && members.equals(other.members);
    }

    /**
 * Returns true if slow start may make answers depend on {@link Preference#turn}.
 */
    public boolean isAnybodyStarting() {
        return members.isAnybodyStarting();
    }

    /**
 * Returns the DNS names outside {@code clusterset.local}.
 */
    public GlobalNames globalNames() {
        return globalNames;
    }

    /**
 * Returns true if the namespace has an exported service.
 */
    public boolean hasNamespace(Namespace namespace) {
        return services.namespaces().contains(namespace);
    }

    /**
 * Returns the member network that contains a client address, if any.
 */
    public Optional<ClientNetworks.Found> locate(byte[] address) {
        return members.networks().locate(address);
    }

    /**
 * Resolves a service for a client, or returns empty if it does not exist.
 * 
 * <p>A headless service resolves to its ready endpoints. For other services, a client inside a member gets the local import IP, if one is allocated. All other clients get the exporters' gateways, best first.
 */
    public Optional<ServiceAnswer> resolve(ServiceName name, ClientLocation client) {
        return resolve(name, client, Preference.ANY);
    }

    /**
 * Resolves a service with the routing parameters of one query.
 */
    public Optional<ServiceAnswer> resolve(
            ServiceName name, ClientLocation client, Preference preference) {
        return find(name).map(service -> answer(service, client, preference));
    }

    /**
 * Returns a service's exporters, evaluated for a client, best first.
 */
    public List<EndpointPicker.Candidate> candidates(
            ImportedService service, ClientLocation client, Preference preference) {
        return EndpointPicker.order(service, client.origin(), members.paths(), preference);
    }

    /**
 * Returns the exporters that a GlobalName allows, evaluated for a client, best first.
 */
    public List<EndpointPicker.Candidate> candidates(
            GlobalName name, ClientLocation client, Preference preference) {
        Set<ClusterName> members =
                name.spec().members().stream()
                        .map(GlobalName.Member::cluster)
                        .collect(Collectors.toSet());
        return find(new ServiceName(name.namespace(), name.spec().service()))
                .map(service -> members.isEmpty() ? service : service.only(members))
                .map(service -> candidates(service, client, preference))
                .orElse(List.of());
    }

    /**
 * Returns the PTR targets of an address that the client may see: imports in its own cluster, and endpoints of headless services.
 */
    public List<Pointer> pointers(byte[] address, ClientLocation client) {
        List<Pointer> visible = new ArrayList<>();
        for (ImportedService service : services.behind(address, members)) {
            if (service.type() == ImportType.HEADLESS) {
                for (Exporter exporter : service.exporters()) {
                    for (ClusterEndpoint endpoint : readyEndpoints(exporter)) {
                        if (isAddress(endpoint.address(), address)) {
                            visible.add(
                                    new Pointer(
                                            service.name(),
                                            Optional.of(endpoint),
                                            exporter.cluster()));
                        }
                    }
                }
            } else if (client instanceof ClientLocation.InMember in
                    && service.importIps(in.member()).stream()
                            .anyMatch(ip -> isAddress(ip, address))) {
                visible.add(new Pointer(service.name(), Optional.empty(), in.member()));
            }
        }
        return visible;
    }

    private static boolean isAddress(String text, byte[] address) {
        return Cidr.bytesOf(text).filter(bytes -> Arrays.equals(bytes, address)).isPresent();
    }

    private ServiceAnswer answer(
            ImportedService service, ClientLocation client, Preference preference) {
        if (service.type() == ImportType.HEADLESS) {
            ImportedService reachable = reachable(service, client);
            return new ServiceAnswer.Endpoints(
                    reachable, readyEndpoints(reachable, client, preference.ofAll()));
        }
        if (client instanceof ClientLocation.InMember in && !service.answerGateways()) {
            List<String> addresses = service.importIps(in.member());
            if (!addresses.isEmpty()) {
                return new ServiceAnswer.Addresses(service, addresses);
            }
        }
        List<EndpointPicker.Candidate> candidates = candidates(service, client, preference);
        if (candidates.size() == 1 && candidates.getFirst().chosen()) {
            return new ServiceAnswer.Addresses(
                    service, candidates.getFirst().exporter().gatewayAddresses());
        }
        List<String> gateways = new ArrayList<>();
        for (EndpointPicker.Candidate candidate : candidates) {
            if (candidate.chosen()) {
                gateways.addAll(candidate.exporter().gatewayAddresses());
            }
        }
        return new ServiceAnswer.Addresses(service, gateways);
    }

    /**
 * For a client inside a member, replaces pods in other pod networks with their gateways.
 */
    private ImportedService reachable(ImportedService service, ClientLocation client) {
        return client instanceof ClientLocation.InMember in
                ? service.with(exporter ->
                        members.paths().isFlat(in.member(), exporter.cluster())
                                ? exporter
                                : exporter.behindGateway())
                : service;
    }

    private List<ClusterEndpoint> readyEndpoints(
            ImportedService service, ClientLocation client, Preference preference) {
        List<ClusterEndpoint> ready = new ArrayList<>();
        int rank = 0;
        OptionalDouble before = OptionalDouble.empty();
        for (EndpointPicker.Candidate candidate : candidates(service, client, preference)) {
            if (candidate.chosen()) {
                OptionalDouble distance = candidate.distanceMillis();
                rank += before.isPresent() && !distance.equals(before) ? 1 : 0;
                before = distance;
                addReady(candidate.exporter(), rank, ready);
            }
        }
        return ready;
    }

    /**
 * Returns an exporter's ready endpoints, whether or not the service is headless.
 */
    public static List<ClusterEndpoint> readyEndpoints(Exporter exporter) {
        List<ClusterEndpoint> ready = new ArrayList<>();
        addReady(exporter, 0, ready);
        return ready;
    }

    private static void addReady(Exporter exporter, int rank, List<ClusterEndpoint> to) {
        for (Endpoint endpoint : exporter.endpoints()) {
            if (endpoint.ready()) {
                to.add(
                        new ClusterEndpoint(
                                exporter.cluster(), endpoint, rank, exporter.endpointPorts()));
            }
        }
    }
}
