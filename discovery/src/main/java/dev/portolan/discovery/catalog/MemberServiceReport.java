package dev.portolan.discovery.catalog;

import dev.portolan.discovery.packed.AddressCodec;
import dev.portolan.discovery.packed.PackedAddresses;
import dev.portolan.discovery.packed.PackedEndpoints;
import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ExportConflicts;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.service.TrafficSettings;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a MemberService that DNS depends on, and its compact encoding.
 *
 * @param createdRevision the revision that created the report; breaks ties between exports of equal
 *     age
 * @param hasService whether the member has the Service itself, not only an import
 * @param exportedAt the creation time of the member's local ServiceExport, if any
 * @param servingSince the time at which the service gained ready endpoints, if observed
 * @param answerGateways whether clients inside members also get gateway addresses
 * @param drained whether new clients should go to other members if possible
 * @param targetPorts the ports that the pods of a headless service listen on; empty if these are
 *     the service's ports
 */
record MemberServiceReport(
        ClusterName cluster,
        Revision createdRevision,
        boolean hasService,
        boolean headless,
        boolean answerGateways,
        List<ServicePort> ports,
        List<String> importIps,
        List<String> gatewayAddresses,
        List<ServiceEndpoint> endpoints,
        Optional<Integer> sessionAffinitySeconds,
        Optional<Instant> exportedAt,
        Optional<Instant> servingSince,
        boolean drained,
        List<ServicePort> targetPorts) {
    private static final int HAS_SERVICE = 1;
    private static final int HEADLESS = 2;
    private static final int GATEWAYS = 4;
    private static final int AFFINITY = 8;
    private static final int EXPORTED = 16;
    private static final int SERVING = 32;
    private static final int DRAINED = 64;
    private static final int TARGET_PORTS = 128;

    /** Protocols that are encoded as their index. Any other is encoded as text. */
    private static final List<String> PROTOCOLS = List.of("TCP", "UDP", "SCTP");

    // Merging ports and removing duplicate addresses take quadratic time, and happen during a
    // query.
    private static final int MAX_PORTS = 100;
    private static final int MAX_ADDRESSES = 256;

    static MemberServiceReport of(Revision createdRevision, MemberService.Spec spec) {
        List<ServicePort> targetPorts = truncate(MAX_PORTS, spec.targetPorts());
        return new MemberServiceReport(
                spec.cluster(),
                createdRevision,
                spec.hasAddresses(),
                spec.headless(),
                spec.answer().equals("gateways"),
                truncate(MAX_PORTS, spec.ports()),
                truncate(MAX_ADDRESSES, spec.importIps()),
                truncate(MAX_ADDRESSES, spec.gatewayAddresses()),
                spec.endpoints(),
                spec.sessionAffinitySeconds(),
                spec.exportedAt(),
                spec.servingSince(),
                spec.drained(),
                spec.headless() && !spec.ports().containsAll(targetPorts)
                        ? targetPorts
                        : List.of());
    }

    private static <T> List<T> truncate(int limit, List<T> values) {
        return values.size() <= limit ? values : values.subList(0, limit);
    }

    /**
     * Returns the time since which the member exports the service, or empty if it does not.
     *
     * @param federationExportedAt the creation time of the federation-wide ServiceExport, if any
     */
    Optional<Instant> exportedSince(Optional<Instant> federationExportedAt) {
        return hasService
                ? ExportConflicts.Export.earliestExportTime(federationExportedAt, exportedAt)
                : Optional.empty();
    }

    /** Returns true if both exports have the same type, ports and session affinity. */
    boolean agreesWith(MemberServiceReport other) {
        return headless == other.headless
                && ports.equals(other.ports)
                && sessionAffinitySeconds.equals(other.sessionAffinitySeconds);
    }

    /**
     * Returns the ports of a merged headless service that this member serves, with the numbers that
     * its pods listen on. Empty if the merged ports apply unchanged.
     */
    Optional<List<ServicePort>> endpointPorts(ExportConflicts.Resolution resolution) {
        if (!headless || (targetPorts.isEmpty() && resolution.conflicts().isEmpty())) {
            return Optional.empty();
        }
        List<ServicePort> backed = new ArrayList<>();
        for (ServicePort port : resolution.ports()) {
            resolution
                    .backingPort(port, ports)
                    .map(localPort -> localPort.findSameName(targetPorts).orElse(localPort))
                    .ifPresent(target ->
                            backed.add(
                                    new ServicePort(port.name(), port.protocol(), target.port())));
        }
        return Optional.of(List.copyOf(backed));
    }

    /** Converts this report to the input of conflict resolution. */
    ExportConflicts.Export toExport(String service, Instant exportTime) {
        return new ExportConflicts.Export(
                exportTime,
                createdRevision,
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
                        false,
                        AllowedCallers.ALL,
                        List.of(),
                        /* placed= */ false));
    }

    /** Encodes all fields except the cluster, which the enclosing record stores. */
    void writeTo(PackedRecordWriter writer) {
        writer.putByte(
                (hasService ? HAS_SERVICE : 0)
                        | (headless ? HEADLESS : 0)
                        | (answerGateways ? GATEWAYS : 0)
                        | (sessionAffinitySeconds.isPresent() ? AFFINITY : 0)
                        | (exportedAt.isPresent() ? EXPORTED : 0)
                        | (servingSince.isPresent() ? SERVING : 0)
                        | (drained ? DRAINED : 0)
                        | (targetPorts.isEmpty() ? 0 : TARGET_PORTS));
        writer.putVarLong(createdRevision.value());
        sessionAffinitySeconds.ifPresent(writer::putVarLong);
        exportedAt.ifPresent(time -> writer.putVarLong(time.toEpochMilli()));
        servingSince.ifPresent(time -> writer.putVarLong(time.toEpochMilli()));
        if (!targetPorts.isEmpty()) {
            writePorts(targetPorts, writer);
        }
        writePorts(ports, writer);
        PackedAddresses.write(importIps, writer);
        PackedAddresses.write(gatewayAddresses, writer);
        PackedEndpoints.write(endpoints, writer);
    }

    private static void writePorts(List<ServicePort> ports, PackedRecordWriter writer) {
        writer.putVarLong(ports.size());
        for (ServicePort port : ports) {
            int protocol = PROTOCOLS.indexOf(port.protocol());
            writer.putString(port.name());
            writer.putByte(protocol);
            if (protocol < 0) {
                writer.putString(port.protocol());
            }
            writer.putVarLong(port.port());
        }
    }

    static MemberServiceReport read(ClusterName cluster, PackedRecordReader reader) {
        int flags = reader.readByte();
        var createdRevision = new Revision(reader.readVarLong());
        Optional<Integer> affinity =
                (flags & AFFINITY) == 0 ? Optional.empty() : Optional.of(reader.readVarInt());
        Optional<Instant> exportedAt = readTime(flags & EXPORTED, reader);
        Optional<Instant> servingSince = readTime(flags & SERVING, reader);
        List<ServicePort> targetPorts = readTargetPorts(flags, reader);
        return new MemberServiceReport(
                cluster,
                createdRevision,
                (flags & HAS_SERVICE) != 0,
                (flags & HEADLESS) != 0,
                (flags & GATEWAYS) != 0,
                readPorts(reader),
                PackedAddresses.read(reader),
                PackedAddresses.read(reader),
                PackedEndpoints.read(reader),
                affinity,
                exportedAt,
                servingSince,
                (flags & DRAINED) != 0,
                targetPorts);
    }

    private static List<ServicePort> readTargetPorts(int flags, PackedRecordReader reader) {
        return (flags & TARGET_PORTS) == 0 ? List.of() : readPorts(reader);
    }

    private static Optional<Instant> readTime(int flag, PackedRecordReader reader) {
        return flag == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(reader.readVarLong()));
    }

    /**
     * Returns true if an encoded report belongs to an exporter.
     *
     * @param exportedByFederation whether a federation-wide ServiceExport exists
     */
    static boolean isExported(byte[] encoded, boolean exportedByFederation) {
        return (encoded[0] & HAS_SERVICE) != 0
                && (exportedByFederation || (encoded[0] & EXPORTED) != 0);
    }

    /**
     * Collects the addresses that get PTR records: import IPs, and the endpoints of a headless
     * service.
     */
    static void collectReverseAddresses(PackedRecordReader encoded, List<byte[]> addresses) {
        int flags = encoded.readByte();
        var _ = encoded.readVarLong();
        for (int remaining = Integer.bitCount(flags & (AFFINITY | EXPORTED | SERVING));
                remaining > 0;
                remaining--) {
            var _ = encoded.readVarLong();
        }
        var _ = readTargetPorts(flags, encoded);
        var _ = readPorts(encoded);
        for (int remaining = encoded.readVarInt(); remaining > 0; remaining--) {
            AddressCodec.readBytes(encoded, addresses);
        }
        if ((flags & HEADLESS) != 0) {
            var _ = PackedAddresses.read(encoded);
            PackedEndpoints.readAddresses(encoded, addresses);
        }
    }

    private static List<ServicePort> readPorts(PackedRecordReader reader) {
        int count = reader.readVarInt();
        if (count == 1) {
            return List.of(readPort(reader));
        }
        List<ServicePort> ports = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ports.add(readPort(reader));
        }
        return List.copyOf(ports);
    }

    private static ServicePort readPort(PackedRecordReader reader) {
        String name = reader.readString();
        int protocol = reader.readByte();
        return new ServicePort(
                name,
                protocol < 0 ? reader.readString() : PROTOCOLS.get(protocol),
                reader.readVarInt());
    }
}
