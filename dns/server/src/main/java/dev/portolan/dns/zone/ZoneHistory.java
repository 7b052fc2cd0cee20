package dev.portolan.dns.zone;

import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The recent changes of a zone, oldest first, for answering IXFR queries. Immutable. */
record ZoneHistory(List<ZoneChange> changes) {
    static final ZoneHistory NONE = new ZoneHistory(List.of());

    ZoneHistory {
        changes = List.copyOf(changes);
    }

    /**
     * Returns a copy with a change added, and with the oldest changes dropped to fit the limit.
     *
     * @param zone the records of the new version; beyond their number or bytes, a full transfer is
     *     smaller
     */
    ZoneHistory append(ZoneChange change, List<ResourceRecord> zone) {
        int records = zone.size() - change.size();
        long bytes = bytesOf(zone) - bytesOf(change);
        if (records < 0 || bytes < 0) {
            return NONE;
        }
        int first = changes.size();
        while (first > 0) {
            records -= changes.get(first - 1).size();
            bytes -= bytesOf(changes.get(first - 1));
            if (records < 0 || bytes < 0) {
                break;
            }
            first--;
        }
        List<ZoneChange> retained = new ArrayList<>(changes.subList(first, changes.size()));
        retained.add(change);
        return new ZoneHistory(retained);
    }

    private static long bytesOf(ZoneChange change) {
        return change.oldSoa().retainedBytes()
                + bytesOf(change.removed())
                + bytesOf(change.added());
    }

    private static long bytesOf(List<ResourceRecord> records) {
        return records.stream().mapToLong(ResourceRecord::retainedBytes).sum();
    }

    /**
     * * Returns the IXFR records for all changes since a serial (RFC 1995 §4), or empty if it is
     * not in the history.
     */
    Optional<List<ResourceRecord>> since(long serial) {
        for (int i = 0; i < changes.size(); i++) {
            if (Zone.Timers.of(changes.get(i).oldSoa()).serial() == serial) {
                return Optional.of(ixfrRecords(changes.subList(i, changes.size())));
            }
        }
        return Optional.empty();
    }

    private static List<ResourceRecord> ixfrRecords(List<ZoneChange> changes) {
        ResourceRecord latestSoa = changes.getLast().newSoa();
        List<ResourceRecord> records = new ArrayList<>();
        records.add(latestSoa);
        for (ZoneChange change : changes) {
            records.add(change.oldSoa());
            records.addAll(change.removed());
            records.add(change.newSoa());
            records.addAll(change.added());
        }
        records.add(latestSoa);
        return records;
    }
}
