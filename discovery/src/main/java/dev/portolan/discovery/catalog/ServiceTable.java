package dev.portolan.discovery.catalog;

import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.RecordTable;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.service.ExportConflicts;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.TrafficSettings;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Compact storage for all services that member clusters report. A service is decoded on lookup.
 * Immutable, except for the shared change tracker.
 *
 * <pre>
 * key:   namespace, name
 * value: revision of the last change, export time,
 *        then for each member: cluster index, length, {@link MemberServiceReport}
 * </pre>
 *
 * @param changeTracker shared by all tables of one builder, so it also reflects later changes
 * @param reverseIndex maps addresses to services; see {@link ReverseIndexBuilder}
 * @param size the number of services with at least one exporter
 * @param clusters cluster names by the index that records use
 * @param namespaces the namespaces that have a service with an exporter
 */
record ServiceTable(
        ServiceChangeTracker changeTracker,
        RecordTable services,
        RecordTable reverseIndex,
        int size,
        List<ClusterName> clusters,
        Set<Namespace> namespaces) {
    static final ServiceTable EMPTY =
            new ServiceTable(
                    new ServiceChangeTracker(),
                    RecordTable.EMPTY,
                    RecordTable.EMPTY,
                    0,
                    List.of(),
                    Set.of());

    ServiceTable {
        clusters = List.copyOf(clusters);
        namespaces = ImmutableCopy.of(namespaces);
    }

    /** Returns a service's record key: namespace and name, each preceded by its length. */
    static byte[] key(ServiceName service) {
        byte[] namespace = service.namespace().name().getBytes(StandardCharsets.UTF_8);
        byte[] name = service.name().getBytes(StandardCharsets.UTF_8);
        if (namespace.length > 255 || name.length > 255) {
            throw new IllegalArgumentException(
                    "service name or namespace is longer than 255 bytes: " + service);
        }
        byte[] key = new byte[2 + namespace.length + name.length];
        key[0] = (byte) namespace.length;
        System.arraycopy(namespace, 0, key, 1, namespace.length);
        key[1 + namespace.length] = (byte) name.length;
        System.arraycopy(name, 0, key, 2 + namespace.length, name.length);
        return key;
    }

    /**
     * Encodes the creation time of a federation-wide export as a positive number; 0 is reserved for
     * no export.
     */
    static long encodeExportTime(Instant since) {
        return 1 + Math.max(0, since.toEpochMilli());
    }

    private static Optional<Instant> readExportTime(PackedRecordReader record) {
        long encoded = record.readVarLong();
        return encoded == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(encoded - 1));
    }

    private static ServiceName readKey(PackedRecordReader reader) {
        String namespace = readKeyPart(reader);
        return ServiceName.of(namespace, readKeyPart(reader));
    }

    private static String readKeyPart(PackedRecordReader reader) {
        return new String(reader.readBytes(reader.readByte() & 0xff), StandardCharsets.UTF_8);
    }

    Optional<ImportedService> find(ServiceName name, MemberRoutingView members) {
        PackedRecordReader found = services.find(key(name));
        return found == null ? Optional.empty() : decodeService(name, found, members);
    }

    /** Merges all reports under a name, whether or not they are exported. */
    Optional<ImportedService> findReported(ServiceName name, MemberRoutingView members) {
        return Optional.ofNullable(services.find(key(name)))
                .flatMap(record -> {
                    skipRevision(record);
                    var _ = readExportTime(record);
                    return decodeReports(name, Optional.of(Instant.EPOCH), record, members);
                });
    }

    /** Returns the revision of a service's last change, or 0 if it is unknown. */
    long lastChangeRevision(ServiceName name) {
        PackedRecordReader found = services.find(key(name));
        return found == null ? 0 : found.readVarLong();
    }

    /** Visits the name of every service that has an exporter, in no particular order. */
    void forEachName(Consumer<ServiceName> action) {
        services.forEach(record -> {
            ServiceName name = readKey(record);
            skipRevision(record);
            boolean exportedByFederation = record.readVarLong() != 0;
            boolean hasExporter = false;
            while (!hasExporter && record.hasMore()) {
                var _ = record.readVarInt();
                hasExporter =
                        MemberServiceReport.isExported(
                                record.readBytes(record.readVarInt()), exportedByFederation);
            }
            if (hasExporter) {
                action.accept(name);
            }
        });
    }

    /**
     * Returns the services whose reports contain the address, including endpoints that are not
     * ready.
     */
    List<ImportedService> findByAddress(byte[] address, MemberRoutingView members) {
        List<ImportedService> matches = new ArrayList<>();
        for (int hash : ReverseIndexBuilder.find(reverseIndex, address)) {
            for (PackedRecordReader record : services.findByHash(hash)) {
                decodeService(readKey(record), record, members).ifPresent(matches::add);
            }
        }
        return matches;
    }

    static void skipRevision(PackedRecordReader record) {
        var _ = record.readVarLong();
    }

    private Optional<ImportedService> decodeService(
            ServiceName name, PackedRecordReader record, MemberRoutingView members) {
        skipRevision(record);
        return decodeReports(name, readExportTime(record), record, members);
    }

    private Optional<ImportedService> decodeReports(
            ServiceName name,
            Optional<Instant> federationExportedAt,
            PackedRecordReader record,
            MemberRoutingView members) {
        List<MemberServiceReport> exporting = new ArrayList<>(2);
        Map<ClusterName, List<String>> importIps = Map.of();
        while (record.hasMore()) {
            ClusterName cluster = clusters.get(record.readVarInt());
            MemberServiceReport report =
                    MemberServiceReport.read(cluster, record.slice(record.readVarInt()));
            if (report.exportedSince(federationExportedAt).isPresent()) {
                exporting.add(report);
            }
            if (!report.importIps().isEmpty()) {
                importIps = importIps.isEmpty() ? new HashMap<>() : importIps;
                importIps.put(cluster, report.importIps());
            }
        }
        return exporting.isEmpty()
                ? Optional.empty()
                : Optional.of(merge(name, federationExportedAt, exporting, importIps, members));
    }

    private static ImportedService merge(
            ServiceName name,
            Optional<Instant> federationExportedAt,
            List<MemberServiceReport> exporting,
            Map<ClusterName, List<String>> importIps,
            MemberRoutingView members) {
        ExportConflicts.Resolution resolution =
                resolveConflicts(name, federationExportedAt, exporting);
        List<MemberServiceReport> served =
                resolution.conflicts().isEmpty()
                        ? exporting
                        : exporting.stream()
                                .filter(report -> !resolution.excludes(report.cluster()))
                                .filter(report -> !resolution.lostEveryPort(report.ports()))
                                .toList();
        ServiceExporter[] exporters = new ServiceExporter[served.size()];
        boolean answerGateways = false;
        for (int i = 0; i < exporters.length; i++) {
            MemberServiceReport report = served.get(i);
            exporters[i] =
                    new ServiceExporter(
                            report.cluster(),
                            members.availability(report.cluster()),
                            report.ports(),
                            report.gatewayAddresses(),
                            report.endpoints(),
                            members.shareTenths(report, served),
                            report.drained(),
                            report.endpointPorts(resolution));
            answerGateways |= report.answerGateways();
        }
        return new ImportedService(
                name,
                ImportType.of(resolution.headless()),
                answerGateways,
                resolution.ports(),
                List.of(exporters),
                importIps,
                resolution.conflicts());
    }

    /** Resolves conflicts between exports, with a fast path for the usual case that all agree. */
    private static ExportConflicts.Resolution resolveConflicts(
            ServiceName name,
            Optional<Instant> federationExportedAt,
            List<MemberServiceReport> exporting) {
        MemberServiceReport first = exporting.getFirst();
        boolean agreed = true;
        for (int i = 1; agreed && i < exporting.size(); i++) {
            agreed = first.agreesWith(exporting.get(i));
        }
        if (agreed) {
            return new ExportConflicts.Resolution(
                    first.headless(),
                    first.ports(),
                    first.headless() ? Optional.empty() : first.sessionAffinitySeconds(),
                    ExportedMetadata.NONE,
                    TrafficSettings.DEFAULT,
                    List.of());
        }
        return ExportConflicts.resolve(
                exporting.stream()
                        .flatMap(report ->
                                report
                                        .exportedSince(federationExportedAt)
                                        .map(exportTime -> report.toExport(name.name(), exportTime))
                                        .stream())
                        .toList());
    }
}
