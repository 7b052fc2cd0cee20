package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordTable;
import dev.portolan.model.cluster.ClusterName;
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
 *        then for each member: cluster index, length, {@link Report}
 * </pre>
 * 
 * @param marks shared by all tables of one builder, so it also reflects later changes
 * @param pointers maps addresses to services; see {@link PointerFold}
 * @param size the number of services with at least one exporter
 * @param clusters cluster names by the index that records use
 * @param namespaces the namespaces that have a service with an exporter
 */
record ServiceTable(
        ChangeMarks marks,
        RecordTable services,
        RecordTable pointers,
        int size,
        List<ClusterName> clusters,
        Set<Namespace> namespaces) {
    static final ServiceTable EMPTY =
            new ServiceTable(
                    new ChangeMarks(),
                    RecordTable.EMPTY,
                    RecordTable.EMPTY,
                    0,
                    List.of(),
                    Set.of());

    ServiceTable {
        clusters = List.copyOf(clusters);
        namespaces = Set.copyOf(namespaces);
    }

    /**
 * Returns a service's record key: namespace and name, each preceded by its length.
 */
    static byte[] key(ServiceName service) {
        byte[] namespace = service.namespace().name().getBytes(StandardCharsets.UTF_8);
        byte[] name = service.name().getBytes(StandardCharsets.UTF_8);
        if (namespace.length > 255 || name.length > 255) {
            throw new IllegalArgumentException("service name or namespace is longer than 255 bytes: " + service);
        }
        byte[] key = new byte[2 + namespace.length + name.length];
        key[0] = (byte) namespace.length;
        System.arraycopy(namespace, 0, key, 1, namespace.length);
        key[1 + namespace.length] = (byte) name.length;
        System.arraycopy(name, 0, key, 2 + namespace.length, name.length);
        return key;
    }

    /**
 * Encodes the creation time of a federation-wide export as a positive number; 0 is reserved for no export.
 */
    static long exported(Instant since) {
        return 1 + Math.max(0, since.toEpochMilli());
    }

    private static Optional<Instant> readExported(RecordReader record) {
        long written = record.readNumber();
        return written == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(written - 1));
    }

    private static ServiceName readKey(RecordReader from) {
        String namespace = readPart(from);
        return ServiceName.of(namespace, readPart(from));
    }

    private static String readPart(RecordReader from) {
        return new String(from.readBytes(from.readByte() & 0xff), StandardCharsets.UTF_8);
    }

    Optional<ImportedService> find(ServiceName name, MemberView members) {
        RecordReader found = services.find(key(name));
        return found == null ? Optional.empty() : service(name, found, members);
    }

    /**
 * Returns the revision of a service's last change, or 0 if it is unknown.
 */
    long changed(ServiceName name) {
        RecordReader found = services.find(key(name));
        return found == null ? 0 : found.readNumber();
    }

    /**
 * Visits the name of every service that has an exporter, in no particular order.
 */
    void forEachName(Consumer<ServiceName> use) {
        services.forEach(record -> {
            ServiceName name = readKey(record);
            skipRevision(record);
            boolean everywhere = record.readNumber() != 0;
            boolean hasExporter = false;
            while (!hasExporter && record.hasMore()) {
                var _ = record.readCount();
                hasExporter = Report.isExported(record.readBytes(record.readCount()), everywhere);
            }
            if (hasExporter) {
                use.accept(name);
            }
        });
    }

    /**
 * Returns the services whose reports contain the address, including endpoints that are not ready.
 */
    List<ImportedService> behind(byte[] address, MemberView members) {
        List<ImportedService> behind = new ArrayList<>();
        for (int hash : PointerFold.find(pointers, address)) {
            for (RecordReader record : services.withHash(hash)) {
                service(readKey(record), record, members).ifPresent(behind::add);
            }
        }
        return behind;
    }

    static void skipRevision(RecordReader record) {
        var _ = record.readNumber();
    }

    private Optional<ImportedService> service(
            ServiceName name, RecordReader record, MemberView members) {
        skipRevision(record);
        Optional<Instant> everywhere = readExported(record);
        List<Report> exporting = new ArrayList<>(2);
        Map<ClusterName, List<String>> importIps = Map.of();
        while (record.hasMore()) {
            ClusterName cluster = clusters.get(record.readCount());
            Report report = Report.read(cluster, record.slice(record.readCount()));
            if (report.exportedSince(everywhere).isPresent()) {
                exporting.add(report);
            }
            if (!report.importIps().isEmpty()) {
                importIps = importIps.isEmpty() ? new HashMap<>() : importIps;
                importIps.put(cluster, report.importIps());
            }
        }
        return exporting.isEmpty()
                ? Optional.empty()
                : Optional.of(imported(name, everywhere, exporting, importIps, members));
    }

    private static ImportedService imported(
            ServiceName name,
            Optional<Instant> everywhere,
            List<Report> exporting,
            Map<ClusterName, List<String>> importIps,
            MemberView members) {
        ExportConflicts.Resolution resolution = resolve(name, everywhere, exporting);
        List<Report> served =
                resolution.conflicts().isEmpty()
                        ? exporting
                        : exporting.stream()
                                .filter(report -> !resolution.excludes(report.cluster()))
                                .filter(report -> !resolution.lostEveryPort(report.ports()))
                                .toList();
        Exporter[] exporters = new Exporter[served.size()];
        boolean gateways = false;
        for (int i = 0; i < exporters.length; i++) {
            Report report = served.get(i);
            exporters[i] =
                    new Exporter(
                            report.cluster(),
                            members.availability(report.cluster()),
                            report.ports(),
                            report.gatewayAddresses(),
                            report.endpoints(),
                            members.share(report, served),
                            report.drained(),
                            report.endpointPorts(resolution));
            gateways |= report.gateways();
        }
        return new ImportedService(
                name,
                ImportType.of(resolution.headless()),
                gateways,
                resolution.ports(),
                List.of(exporters),
                importIps,
                resolution.conflicts());
    }

    /**
 * Resolves conflicts between exports, with a fast path for the usual case that all agree.
 */
    private static ExportConflicts.Resolution resolve(
            ServiceName name, Optional<Instant> everywhere, List<Report> exporting) {
        Report first = exporting.getFirst();
        boolean agreed = true;
        for (int i = 1; agreed && i < exporting.size(); i++) {
            agreed = first.servesTheSame(exporting.get(i));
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
                                        .exportedSince(everywhere)
                                        .map(age -> report.export(name.name(), age))
                                        .stream())
                        .toList());
    }
}
