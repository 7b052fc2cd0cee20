package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.service.ClusterEndpoint;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.service.ServicePort;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The data from which the A, AAAA and SRV records of a service are built, for one client location.
 *
 * @param exists false if the name yields NXDOMAIN, as a headless service without ready endpoints
 *     does
 * @param targets the addresses, in order of preference
 * @param ports the ports for SRV records
 * @param exporters the exporting member clusters, needed to resolve endpoint and cluster names
 * @param endpoints the targets of each endpoint name; empty except after {@link #indexEndpoints}
 */
@RecordBuilder
record ResolvedService(
        ServiceName name,
        ImportType type,
        boolean exists,
        List<Target> targets,
        List<ServicePort> ports,
        List<ServiceExporter> exporters,
        Map<ServiceSubset.SingleEndpoint, List<Target>> endpoints)
        implements ResolvedServiceBuilder.With {
    private static final int BYTES_PER_ITEM = 192;

    ResolvedService {
        targets = List.copyOf(targets);
        ports = List.copyOf(ports);
        exporters = List.copyOf(exporters);
        // Not Map.copyOf, which takes quadratic time for labels with equal hash codes.
        endpoints = Collections.unmodifiableMap(endpoints);
    }

    /**
     * One address of a service.
     *
     * @param labels the endpoint or cluster labels to prepend to the service name; empty for the
     *     service itself
     * @param priority the SRV priority (RFC 2782); clients try lower values first
     * @param ports the ports that a headless service's pod listens on, or empty if they are the
     *     service's ports
     */
    record Target(
            AddressRecordData address,
            List<String> labels,
            int priority,
            Optional<List<ServicePort>> ports) {
        Target {
            labels = List.copyOf(labels);
        }

        Target(AddressRecordData address, List<String> labels, int priority) {
            this(address, labels, priority, Optional.empty());
        }

        /** Returns the ports on which this address serves the given ports of the service. */
        List<ServicePort> portsFor(List<ServicePort> servicePorts) {
            return ports.isEmpty()
                    ? servicePorts
                    : servicePorts.stream()
                            .flatMap(port -> port.findSameName(ports.get()).stream())
                            .toList();
        }

        private ServiceSubset.SingleEndpoint endpoint() {
            return new ServiceSubset.SingleEndpoint(
                    labels.getFirst().toLowerCase(Locale.ROOT), labels.getLast());
        }
    }

    static ResolvedService of(ServiceAnswer answer, boolean servesEndpoints) {
        var service = answer.service();
        List<Target> targets = new ArrayList<>();
        switch (answer) {
            case ServiceAnswer.Addresses found -> {
                List<byte[]> addresses = found.bytes();
                for (int i = 0; i < addresses.size(); i++) {
                    if (isFirstOccurrence(addresses, i)) {
                        targets.add(
                                new Target(AddressRecordData.of(addresses.get(i)), List.of(), 0));
                    }
                }
            }
            case ServiceAnswer.Endpoints found -> {
                if (servesEndpoints) {
                    addEndpoints(found.endpoints(), targets);
                }
            }
        }
        return new ResolvedService(
                service.name(),
                service.type(),
                service.type() == ImportType.CLUSTER_SET_IP || !targets.isEmpty(),
                targets,
                service.ports(),
                servesEndpoints ? service.exporters() : List.of(),
                Map.of());
    }

    /**
     * Detects duplicates: member clusters may share a gateway, but an RRset must not repeat a
     * record (RFC 2181 §5).
     */
    private static boolean isFirstOccurrence(List<byte[]> addresses, int index) {
        for (int i = 0; i < index; i++) {
            if (Arrays.equals(addresses.get(i), addresses.get(index))) {
                return false;
            }
        }
        return true;
    }

    /** Returns a much smaller copy for caching, which still resolves the service and port names. */
    ResolvedService withoutExporters() {
        return withExporters(List.of());
    }

    /** Returns a copy with only the most preferred targets. */
    ResolvedService limit(int maxTargets) {
        return targets.size() <= maxTargets ? this : withTargets(targets.subList(0, maxTargets));
    }

    /** Returns a copy with only the most preferred IPv4 and the most preferred IPv6 targets. */
    ResolvedService limitPerFamily(int maxTargets) {
        if (targets.size() <= maxTargets) {
            return this;
        }
        List<Target> best = new ArrayList<>();
        int ipv4 = 0;
        int ipv6 = 0;
        for (Target target : targets) {
            int rank = target.address().length() == 4 ? ipv4++ : ipv6++;
            if (rank < maxTargets) {
                best.add(target);
            }
        }
        return withTargets(best);
    }

    /**
     * Applies the rules of Submariner's Lighthouse: a ClusterSetIP service has one address per
     * family and only the ports that all exporters share, and a service exists even without ready
     * endpoints.
     */
    ResolvedService forLighthouse() {
        if (type == ImportType.HEADLESS) {
            return markExisting();
        }
        List<ServicePort> shared =
                ports.stream()
                        .filter(port ->
                                exporters.stream()
                                        .allMatch(exporter -> exporter.ports().contains(port)))
                        .toList();
        return with().exists(true).ports(shared).build().limitPerFamily(1);
    }

    /** Returns a copy that yields NODATA instead of NXDOMAIN if it has no records. */
    ResolvedService markExisting() {
        return withExists(true);
    }

    /**
     * Narrows the records to one member cluster. Health is ignored because the client named the
     * cluster explicitly.
     */
    ResolvedService withMember(String member) {
        List<Target> matching = new ArrayList<>();
        List<ServicePort> memberPorts = new ArrayList<>();
        boolean found = false;
        for (ServiceExporter exporter : exporters) {
            if (exporter.cluster().value().equals(member)) {
                found = true;
                memberPorts.addAll(exporter.ports());
                if (type == ImportType.HEADLESS) {
                    addEndpoints(ServiceCatalog.readyEndpoints(exporter), matching);
                } else {
                    exporter.gatewayAddresses().stream()
                            .flatMap(address -> AddressRecordData.parse(address).stream())
                            .forEach(ip -> matching.add(new Target(ip, List.of(member), 0)));
                }
            }
        }
        return new ResolvedService(name, type, found, matching, memberPorts, List.of(), Map.of());
    }

    /** Narrows the records to one named port. */
    ResolvedService withPort(String portName, String protocol) {
        List<ServicePort> matching =
                ports.stream()
                        .filter(port ->
                                port.name().equalsIgnoreCase(portName)
                                        && port.protocol().equalsIgnoreCase(protocol))
                        .toList();
        return with().exists(exists && !matching.isEmpty())
                .ports(matching)
                .exporters(List.of())
                .build();
    }

    /**
     * Narrows the records to the ready endpoints with a given label in one member cluster. Also
     * applies to ClusterSetIP services.
     */
    ResolvedService withEndpoint(ServiceSubset.SingleEndpoint endpoint) {
        List<Target> matching = endpoints.getOrDefault(endpoint, List.of());
        return with().exists(!matching.isEmpty()).targets(matching).endpoints(Map.of()).build();
    }

    /**
     * Returns the copy that {@link #withEndpoint} needs, which has the targets of all endpoints.
     */
    ResolvedService indexEndpoints() {
        List<Target> all = new ArrayList<>();
        exporters.forEach(exporter -> addEndpoints(ServiceCatalog.readyEndpoints(exporter), all));
        return with().targets(all)
                .exporters(List.of())
                .endpoints(all.stream().collect(Collectors.groupingBy(Target::endpoint)))
                .build();
    }

    /**
     * Estimates the memory of everything but the exporters. The targets of one member share their
     * ports.
     */
    long estimatedBytes() {
        long items = 1L + targets.size() + endpoints.size() + ports.size();
        Optional<List<ServicePort>> counted = Optional.empty();
        for (Target target : targets) {
            if (!target.ports().equals(counted)) {
                counted = target.ports();
                items += counted.map(List::size).orElse(0);
            }
        }
        return items * BYTES_PER_ITEM;
    }

    private static void addEndpoints(List<ClusterEndpoint> endpoints, List<Target> result) {
        for (ClusterEndpoint endpoint : endpoints) {
            AddressRecordData.parse(endpoint.address())
                    .ifPresent(ip ->
                            result.add(
                                    new Target(
                                            ip,
                                            List.of(endpoint.label(), endpoint.cluster().value()),
                                            endpoint.rank(),
                                            endpoint.ports())));
        }
    }
}
