package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordWriter;
import dev.portolan.discovery.table.TableBuilder;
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
 * Applies exports and member reports incrementally to a {@link ServiceTable}. A change copies only the page with the service's record, and the reverse index pages of added or removed addresses. Not thread-safe.
 */
final class ServiceFold {
    private final ChangeMarks marks = new ChangeMarks();
    private final TableBuilder services;
    private final PointerFold pointers;
    private final List<ClusterName> clusters;
    private final Map<String, Integer> numbers = new HashMap<>();

    /**
 * The number of exported services in each namespace.
 */
    private final Map<Namespace, Integer> namespaces = new HashMap<>();

    private final RecordWriter writer = new RecordWriter();
    private int size;

    /**
 * Creates a builder that starts with the table's contents.
 */
    ServiceFold(ServiceTable table) {
        this.services = new TableBuilder(table.services());
        this.pointers = new PointerFold(table.pointers());
        this.clusters = new ArrayList<>(table.clusters());
        for (ClusterName cluster : clusters) {
            numbers.put(cluster.value(), numbers.size());
        }
        this.size = table.size();
        table.forEachName(service -> namespaces.merge(service.namespace(), 1, Integer::sum));
    }

    /**
 * The parsed record of one service.
 * @param exported the result of {@link ServiceTable#exported}, or 0 without a federation-wide export
 * @param reports sorted by cluster name
 */
    private record Known(long changed, long exported, List<Written> reports) {
        boolean isFound() {
            return reports.stream().anyMatch(one -> one.isExported(exported != 0));
        }
    }

    /**
 * A member's report in encoded form, with the index of its cluster.
 */
    @SuppressWarnings("ArrayRecordComponent") // compared only by contentEquals
    private record Written(int cluster, byte[] bytes) {
        boolean isExported(boolean everywhere) {
            return Report.isExported(bytes, everywhere);
        }

        boolean isSame(Written other) {
            return cluster == other.cluster && Arrays.equals(bytes, other.bytes);
        }
    }

    /**
 * Records a federation-wide ServiceExport and its creation time.
 */
    void export(ServiceName service, Instant since, Revision revision) {
        Known before = known(service);
        replace(service, before, revision, ServiceTable.exported(since), before.reports());
    }

    void removeExport(ServiceName service, Revision revision) {
        Known before = known(service);
        replace(service, before, revision, 0, before.reports());
    }

    void report(ServiceName service, Report report, Revision revision) {
        int number = numbers.computeIfAbsent(report.cluster().value(), _ -> add(report.cluster()));
        writer.clear();
        report.writeTo(writer);
        Written written = new Written(number, writer.toBytes());
        Known before = known(service);
        List<Written> reports = without(before.reports(), number);
        int place = 0;
        while (place < reports.size() && name(reports.get(place)).compareTo(report.cluster()) < 0) {
            place++;
        }
        reports.add(place, written);
        replace(service, before, revision, before.exported(), reports);
    }

    void removeReport(ServiceName service, String cluster, Revision revision) {
        Integer number = numbers.get(cluster);
        if (number != null) {
            Known before = known(service);
            replace(
                    service,
                    before,
                    revision,
                    before.exported(),
                    without(before.reports(), number));
        }
    }

    ServiceTable build() {
        return new ServiceTable(
                marks, services.build(), pointers.build(), size, clusters, namespaces.keySet());
    }

    private int add(ClusterName cluster) {
        clusters.add(cluster);
        return clusters.size() - 1;
    }

    private ClusterName name(Written report) {
        return clusters.get(report.cluster);
    }

    private static List<Written> without(List<Written> reports, int cluster) {
        List<Written> others = new ArrayList<>(reports);
        others.removeIf(report -> report.cluster == cluster);
        return others;
    }

    private Known known(ServiceName service) {
        RecordReader record = services.find(ServiceTable.key(service));
        if (record == null) {
            return new Known(0, 0, List.of());
        }
        long changed = record.readNumber();
        long exported = record.readNumber();
        List<Written> reports = new ArrayList<>();
        while (record.hasMore()) {
            int cluster = record.readCount();
            reports.add(new Written(cluster, record.readBytes(record.readCount())));
        }
        return new Known(changed, exported, reports);
    }

    private void replace(
            ServiceName service,
            Known before,
            Revision revision,
            long exported,
            List<Written> reports) {
        marks.changed(service, revision);
        Known after = new Known(Math.max(before.changed(), revision.value()), exported, reports);
        byte[] key = ServiceTable.key(service);
        if (after.exported() == 0 && after.reports().isEmpty()) {
            services.remove(key);
        } else {
            writer.clear();
            writer.putBytes(key, 0, key.length);
            writer.putNumber(after.changed());
            writer.putNumber(after.exported());
            for (Written report : after.reports()) {
                writer.putNumber(report.cluster);
                writer.putNumber(report.bytes.length);
                writer.putBytes(report.bytes, 0, report.bytes.length);
            }
            services.put(key, writer.toBytes());
        }
        count(service.namespace(), before.isFound(), after.isFound());
        pointers.change(
                services.hash(key),
                addresses(before.reports(), after.reports()),
                addresses(after.reports(), before.reports()));
    }

    private void count(Namespace namespace, boolean before, boolean after) {
        if (before != after) {
            int change = after ? 1 : -1;
            size += change;
            namespaces.merge(namespace, change, (one, more) -> one + more == 0 ? null : one + more);
        }
    }

    /**
 * Returns the PTR addresses of the reports that have no identical copy in {@code others}.
 */
    private static List<byte[]> addresses(List<Written> reports, List<Written> others) {
        List<byte[]> addresses = new ArrayList<>();
        for (Written report : reports) {
            if (others.stream().noneMatch(report::isSame)) {
                Report.addAddresses(RecordReader.of(report.bytes), addresses);
            }
        }
        return addresses;
    }
}
