package dev.portolan.discovery.catalog;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;
import dev.portolan.discovery.table.RecordTableBuilder;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies exports and member reports incrementally to a {@link ServiceTable}. A change copies only
 * the page with the service's record, and the reverse index pages of added or removed addresses.
 * Not thread-safe.
 */
final class ServiceTableBuilder {
    private final ServiceChangeTracker changeTracker = new ServiceChangeTracker();
    private final RecordTableBuilder services = new RecordTableBuilder();
    private final ReverseIndexBuilder reverseIndex = new ReverseIndexBuilder();
    private final List<ClusterName> clusters = new ArrayList<>();
    private final Map<String, Integer> clusterIds = new HashMap<>();

    /** The number of exported services in each namespace. */
    private final Map<Namespace, Integer> serviceCounts = new HashMap<>();

    private final PackedRecordWriter writer = new PackedRecordWriter();
    private int size;

    /**
     * The parsed record of one service.
     *
     * @param encodedExportTime the result of {@link ServiceTable#encodeExportTime}, or 0 without a
     *     federation-wide export
     * @param reports sorted by cluster name
     */
    private record ServiceEntry(
            long lastChangeRevision, long encodedExportTime, List<EncodedReport> reports) {
        boolean hasExporter() {
            return reports.stream().anyMatch(report -> report.isExported(encodedExportTime != 0));
        }
    }

    /** A member's report in encoded form, with the index of its cluster. */
    @SuppressWarnings("ArrayRecordComponent") // compared only by contentEquals
    private record EncodedReport(int cluster, byte[] bytes) {
        boolean isExported(boolean exportedByFederation) {
            return MemberServiceReport.isExported(bytes, exportedByFederation);
        }

        boolean contentEquals(EncodedReport other) {
            return cluster == other.cluster && Arrays.equals(bytes, other.bytes);
        }
    }

    /** Records a federation-wide ServiceExport and its creation time. */
    void putExport(ServiceName service, Instant since, Revision revision) {
        ServiceEntry before = readEntry(service);
        replace(service, before, revision, ServiceTable.encodeExportTime(since), before.reports());
    }

    void removeExport(ServiceName service, Revision revision) {
        ServiceEntry before = readEntry(service);
        replace(service, before, revision, 0, before.reports());
    }

    void putReport(ServiceName service, MemberServiceReport report, Revision revision) {
        int clusterId =
                clusterIds.computeIfAbsent(
                        report.cluster().value(), _ -> registerCluster(report.cluster()));
        writer.clear();
        report.writeTo(writer);
        EncodedReport encoded = new EncodedReport(clusterId, writer.toBytes());
        ServiceEntry before = readEntry(service);
        List<EncodedReport> reports = without(before.reports(), clusterId);
        int index = 0;
        while (index < reports.size()
                && clusterOf(reports.get(index)).compareTo(report.cluster()) < 0) {
            index++;
        }
        reports.add(index, encoded);
        replace(service, before, revision, before.encodedExportTime(), reports);
    }

    void removeReport(ServiceName service, String cluster, Revision revision) {
        Integer clusterId = clusterIds.get(cluster);
        if (clusterId != null) {
            ServiceEntry before = readEntry(service);
            replace(
                    service,
                    before,
                    revision,
                    before.encodedExportTime(),
                    without(before.reports(), clusterId));
        }
    }

    ServiceTable build() {
        return new ServiceTable(
                changeTracker,
                services.build(),
                reverseIndex.build(),
                size,
                clusters,
                serviceCounts.keySet());
    }

    private int registerCluster(ClusterName cluster) {
        clusters.add(cluster);
        return clusters.size() - 1;
    }

    private ClusterName clusterOf(EncodedReport report) {
        return clusters.get(report.cluster);
    }

    private static List<EncodedReport> without(List<EncodedReport> reports, int cluster) {
        List<EncodedReport> others = new ArrayList<>(reports);
        others.removeIf(report -> report.cluster == cluster);
        return others;
    }

    private ServiceEntry readEntry(ServiceName service) {
        PackedRecordReader record = services.find(ServiceTable.key(service));
        if (record == null) {
            return new ServiceEntry(0, 0, List.of());
        }
        long lastChangeRevision = record.readVarLong();
        long encodedExportTime = record.readVarLong();
        List<EncodedReport> reports = new ArrayList<>();
        while (record.hasMore()) {
            int cluster = record.readVarInt();
            reports.add(new EncodedReport(cluster, record.readBytes(record.readVarInt())));
        }
        return new ServiceEntry(lastChangeRevision, encodedExportTime, reports);
    }

    private void replace(
            ServiceName service,
            ServiceEntry before,
            Revision revision,
            long encodedExportTime,
            List<EncodedReport> reports) {
        changeTracker.recordChange(service, revision);
        ServiceEntry after =
                new ServiceEntry(
                        Math.max(before.lastChangeRevision(), revision.value()),
                        encodedExportTime,
                        reports);
        byte[] key = ServiceTable.key(service);
        if (after.encodedExportTime() == 0 && after.reports().isEmpty()) {
            services.remove(key);
        } else {
            writer.clear();
            writer.putBytes(key, 0, key.length);
            writer.putVarLong(after.lastChangeRevision());
            writer.putVarLong(after.encodedExportTime());
            for (EncodedReport report : after.reports()) {
                writer.putVarLong(report.cluster);
                writer.putVarLong(report.bytes.length);
                writer.putBytes(report.bytes, 0, report.bytes.length);
            }
            services.put(key, writer.toBytes());
        }
        updateCounts(service.namespace(), before.hasExporter(), after.hasExporter());
        reverseIndex.update(
                services.hash(key),
                addressesOfChangedReports(before.reports(), after.reports()),
                addressesOfChangedReports(after.reports(), before.reports()));
    }

    private void updateCounts(Namespace namespace, boolean before, boolean after) {
        if (before != after) {
            int delta = after ? 1 : -1;
            size += delta;
            serviceCounts.merge(
                    namespace,
                    delta,
                    (current, added) -> current + added == 0 ? null : current + added);
        }
    }

    /** Returns the PTR addresses of the reports that have no identical copy in {@code others}. */
    private static List<byte[]> addressesOfChangedReports(
            List<EncodedReport> reports, List<EncodedReport> others) {
        List<byte[]> addresses = new ArrayList<>();
        for (EncodedReport report : reports) {
            if (others.stream().noneMatch(report::contentEquals)) {
                MemberServiceReport.collectReverseAddresses(
                        PackedRecordReader.of(report.bytes), addresses);
            }
        }
        return addresses;
    }
}
