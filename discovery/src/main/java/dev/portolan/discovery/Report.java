package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordWriter;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.Endpoint;
import dev.portolan.model.service.ExportConflicts;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.service.TrafficSettings;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The part of a MemberService that DNS depends on, and its compact encoding.
 * @param since the revision that created the report; breaks ties between exports of equal age
 * @param exports whether the member has the Service itself, not only an import
 * @param exportedAt the creation time of the member's local ServiceExport, if any
 * @param servingSince the time at which the service gained ready endpoints, if observed
 * @param gateways whether clients inside members also get gateway addresses
 * @param drained whether new clients should go to other members if possible
 * @param targetPorts the ports that the pods of a headless service listen on; empty if these are the service's ports
 */
record Report(
        ClusterName cluster,
        Revision since,
        boolean exports,
        boolean headless,
        boolean gateways,
        List<ServicePort> ports,
        List<String> importIps,
        List<String> gatewayAddresses,
        List<Endpoint> endpoints,
        Optional<Integer> sessionAffinitySeconds,
        Optional<Instant> exportedAt,
        Optional<Instant> servingSince,
        boolean drained,
        List<ServicePort> targetPorts) {
    private static final int EXPORTS = 1;
    private static final int HEADLESS = 2;
    private static final int GATEWAYS = 4;
    private static final int AFFINITY = 8;
    private static final int EXPORTED = 16;
    private static final int SERVING = 32;
    private static final int DRAINED = 64;
    private static final int TARGET_PORTS = 128;

    /**
 * Protocols that are encoded as their index. Any other is encoded as text.
 */
    private static final List<String> PROTOCOLS = List.of("TCP", "UDP", "SCTP");

    // Merging ports and removing duplicate addresses take quadratic time, and happen during a
    // query.
    private static final int MAX_PORTS = 100;
    private static final int MAX_ADDRESSES = 256;

    static Report of(Revision since, MemberService.Spec spec) {
        List<ServicePort> targetPorts = first(MAX_PORTS, spec.targetPorts());
        return new Report(
                spec.cluster(),
                since,
                spec.hasAddresses(),
                spec.headless(),
                spec.answer().equals("gateways"),
                first(MAX_PORTS, spec.ports()),
                first(MAX_ADDRESSES, spec.importIps()),
                first(MAX_ADDRESSES, spec.gatewayAddresses()),
                spec.endpoints(),
                spec.sessionAffinitySeconds(),
                spec.exportedAt(),
                spec.servingSince(),
                spec.drained(),
                spec.headless() && !spec.ports().containsAll(targetPorts)
                        ? targetPorts
                        : List.of());
    }

    private static <T> List<T> first(int limit, List<T> all) {
        return all.size() <= limit ? all : all.subList(0, limit);
    }

    /** Returns one report for each member that exports or imports the service. */
    static List<Report> of(ImportedService service) {
        Map<ClusterName, List<String>> importIps = new TreeMap<>(service.importIps());
        List<Report> reports = new ArrayList<>();
        for (Exporter exporter : service.exporters()) {
            List<String> own = importIps.remove(exporter.cluster());
            reports.add(
                    new Report(
                            exporter.cluster(),
                            Revision.ZERO,
                            true,
                            service.type() == ImportType.HEADLESS,
                            service.answerGateways(),
                            exporter.ports(),
                            own == null ? List.of() : own,
                            exporter.gatewayAddresses(),
                            exporter.endpoints(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            exporter.drained(),
                            List.of()));
        }
        importIps.forEach((member, addresses) ->
                reports.add(
                        new Report(
                                member,
                                Revision.ZERO,
                                false,
                                false,
                                false,
                                List.of(),
                                addresses,
                                List.of(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                List.of())));
        return reports;
    }

    /**
 * Returns the time since which the member exports the service, or empty if it does not.
 * @param everywhere the creation time of the federation-wide ServiceExport, if any
 */
    Optional<Instant> exportedSince(Optional<Instant> everywhere) {
        return exports ? ExportConflicts.Export.age(everywhere, exportedAt) : Optional.empty();
    }

    /**
 * Returns true if both exports have the same type, ports and session affinity.
 */
    boolean servesTheSame(Report other) {
        return headless == other.headless
                && ports.equals(other.ports)
                && sessionAffinitySeconds.equals(other.sessionAffinitySeconds);
    }

    /** Computes {@link Exporter#endpointPorts}. */
    Optional<List<ServicePort>> endpointPorts(ExportConflicts.Resolution resolution) {
        if (!headless || (targetPorts.isEmpty() && resolution.conflicts().isEmpty())) {
            return Optional.empty();
        }
        List<ServicePort> backed = new ArrayList<>();
        for (ServicePort port : resolution.ports()) {
            resolution
                    .backingPort(port, ports)
                    .map(own -> own.namesakeIn(targetPorts).orElse(own))
                    .ifPresent(target ->
                            backed.add(
                                    new ServicePort(port.name(), port.protocol(), target.port())));
        }
        return Optional.of(List.copyOf(backed));
    }

    /**
 * Converts this report to the input of conflict resolution.
 */
    ExportConflicts.Export export(String service, Instant age) {
        return new ExportConflicts.Export(
                age,
                since,
                new MemberService.Spec(
                        service,
                        cluster,
                        headless,
                        ports,
                        List.of(),
                        importIps,
                        gatewayAddresses,
                        endpoints,
                        "",
                        Map.of(),
                        ports,
                        sessionAffinitySeconds,
                        exportedAt,
                        servingSince,
                        drained,
                        ExportedMetadata.NONE,
                        TrafficSettings.DEFAULT,
                        false));
    }

    /**
 * Encodes all fields except the cluster, which the enclosing record stores.
 */
    void writeTo(RecordWriter to) {
        to.putByte(
                (exports ? EXPORTS : 0)
                        | (headless ? HEADLESS : 0)
                        | (gateways ? GATEWAYS : 0)
                        | (sessionAffinitySeconds.isPresent() ? AFFINITY : 0)
                        | (exportedAt.isPresent() ? EXPORTED : 0)
                        | (servingSince.isPresent() ? SERVING : 0)
                        | (drained ? DRAINED : 0)
                        | (targetPorts.isEmpty() ? 0 : TARGET_PORTS));
        to.putNumber(since.value());
        sessionAffinitySeconds.ifPresent(to::putNumber);
        exportedAt.ifPresent(at -> to.putNumber(at.toEpochMilli()));
        servingSince.ifPresent(at -> to.putNumber(at.toEpochMilli()));
        if (!targetPorts.isEmpty()) {
            writePorts(targetPorts, to);
        }
        writePorts(ports, to);
        PackedAddresses.write(importIps, to);
        PackedAddresses.write(gatewayAddresses, to);
        PackedEndpoints.write(endpoints, to);
    }

    private static void writePorts(List<ServicePort> ports, RecordWriter to) {
        to.putNumber(ports.size());
        for (ServicePort port : ports) {
            int protocol = PROTOCOLS.indexOf(port.protocol());
            to.putText(port.name());
            to.putByte(protocol);
            if (protocol < 0) {
                to.putText(port.protocol());
            }
            to.putNumber(port.port());
        }
    }

    static Report read(ClusterName cluster, RecordReader from) {
        int flags = from.readByte();
        var since = new Revision(from.readNumber());
        Optional<Integer> affinity =
                (flags & AFFINITY) == 0 ? Optional.empty() : Optional.of(from.readCount());
        Optional<Instant> exportedAt = readTime(flags & EXPORTED, from);
        Optional<Instant> servingSince = readTime(flags & SERVING, from);
        List<ServicePort> targetPorts = readTargetPorts(flags, from);
        return new Report(
                cluster,
                since,
                (flags & EXPORTS) != 0,
                (flags & HEADLESS) != 0,
                (flags & GATEWAYS) != 0,
                readPorts(from),
                PackedAddresses.read(from),
                PackedAddresses.read(from),
                PackedEndpoints.read(from),
                affinity,
                exportedAt,
                servingSince,
                (flags & DRAINED) != 0,
                targetPorts);
    }

    private static List<ServicePort> readTargetPorts(int flags, RecordReader from) {
        return (flags & TARGET_PORTS) == 0 ? List.of() : readPorts(from);
    }

    private static Optional<Instant> readTime(int flag, RecordReader from) {
        return flag == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(from.readNumber()));
    }

    /**
 * Returns true if an encoded report belongs to an exporter.
 * @param everywhere whether a federation-wide ServiceExport exists
 */
    static boolean isExported(byte[] written, boolean everywhere) {
        return (written[0] & EXPORTS) != 0 && (everywhere || (written[0] & EXPORTED) != 0);
    }

    /**
 * Collects the addresses that get PTR records: import IPs, and the endpoints of a headless service.
 */
    static void addAddresses(RecordReader written, List<byte[]> to) {
        int flags = written.readByte();
        var _ = written.readNumber();
        for (int left = Integer.bitCount(flags & (AFFINITY | EXPORTED | SERVING));
                left > 0;
                left--) {
            var _ = written.readNumber();
        }
        var _ = readTargetPorts(flags, written);
        var _ = readPorts(written);
        for (int left = written.readCount(); left > 0; left--) {
            PackedAddress.readBytes(written, to);
        }
        if ((flags & HEADLESS) != 0) {
            var _ = PackedAddresses.read(written);
            PackedEndpoints.readAddresses(written, to);
        }
    }

    private static List<ServicePort> readPorts(RecordReader from) {
        int count = from.readCount();
        if (count == 1) {
            return List.of(readPort(from));
        }
        List<ServicePort> ports = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ports.add(readPort(from));
        }
        return List.copyOf(ports);
    }

    private static ServicePort readPort(RecordReader from) {
        String name = from.readText();
        int protocol = from.readByte();
        return new ServicePort(
                name, protocol < 0 ? from.readText() : PROTOCOLS.get(protocol), from.readCount());
    }
}
