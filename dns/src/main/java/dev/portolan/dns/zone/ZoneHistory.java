package dev.portolan.dns.zone;

import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The recent changes of a zone, oldest first, for answering IXFR queries. Immutable.
 */
record ZoneHistory(List<ZoneChange> changes) {
    static final ZoneHistory NONE = new ZoneHistory(List.of());

    ZoneHistory {
        changes = List.copyOf(changes);
    }

    /**
 * Returns a copy with a change added, and with the oldest changes dropped to fit the limit.
 * @param most the number of records above which a full transfer is smaller
 */
    ZoneHistory with(ZoneChange change, int most) {
        int size = change.size();
        int first = changes.size();
        while (first > 0 && size + changes.get(first - 1).size() <= most) {
            size += changes.get(--first).size();
        }
        if (size > most) {
            return NONE;
        }
        List<ZoneChange> kept = new ArrayList<>(changes.subList(first, changes.size()));
        kept.add(change);
        return new ZoneHistory(kept);
    }

    /**
 * Returns the IXFR records for all changes since a serial (RFC 1995 §4), or empty if it is not in the history.
 */
    Optional<List<ResourceRecord>> since(long serial) {
        for (int i = 0; i < changes.size(); i++) {
            if (Zone.Timers.of(changes.get(i).before()).serial() == serial) {
                return Optional.of(transfer(changes.subList(i, changes.size())));
            }
        }
        return Optional.empty();
    }

    private static List<ResourceRecord> transfer(List<ZoneChange> changes) {
        ResourceRecord newest = changes.getLast().after();
        List<ResourceRecord> all = new ArrayList<>();
        all.add(newest);
        for (ZoneChange change : changes) {
            all.add(change.before());
            all.addAll(change.removed());
            all.add(change.after());
            all.addAll(change.added());
        }
        all.add(newest);
        return all;
    }
}
