package dev.portolan.control.engines.etcd;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The log in etcd. Each entry is a key of its own, and etcd's revisions order the entries, so
 * writers never conflict. The transaction that adds an entry also writes its name to the head key,
 * whose version therefore counts the entries. Thread-safe.
 */
record StoredLog(EtcdConnection etcd, EtcdKeys keys) {
    /**
     * The end of the log.
     *
     * @param modRevision etcd's revision when the entry was added
     * @param readRevision etcd's revision when this was still the end
     */
    record Head(EntryId entry, long index, long modRevision, long readRevision) {}

    Head head() {
        return headIn(etcd.get(keys.head()));
    }

    /** Returns true unless the entry has been trimmed, or lost in a restore. */
    boolean contains(EntryId entry) {
        return etcd.contains(keys.entry(entry));
    }

    /**
     * Appends an entry together with a transaction, if the log still contains the writer's position
     * and has not gone past the entry's segment.
     *
     * @return a head at or after the entry, or empty if a condition failed
     * @throws EtcdException with {@code NO_SPACE} if the entry was not appended; with another kind,
     *     the outcome is unknown
     */
    Optional<Head> append(EtcdPosition writer, EtcdEntry entry, EtcdTransaction transaction) {
        transaction
                .ifPresent(keys.entry(writer.entry()))
                .ifValueBelow(keys.head(), EntryId.prefixOf(entry.id().segment() + 1));
        try {
            return etcd.commit(add(entry, transaction).get(keys.head())).map(this::headIn);
        } catch (EtcdException e) {
            if (e.kind() != EtcdException.Kind.NO_SPACE) {
                throw e;
            }
            // etcd applies the transaction that crosses its quota, and reports NOSPACE for it too.
            if (contains(entry.id())) {
                return Optional.of(head());
            }
            throw contains(writer.entry()) ? e : EtcdException.unavailable(e.reason());
        }
    }

    /** Adds the writes for an entry to a transaction, without conditions. */
    EtcdTransaction add(EtcdEntry entry, EtcdTransaction transaction) {
        return transaction
                .put(keys.entry(entry.id()), entry.encode())
                .put(keys.head(), entry.id().value());
    }

    /**
     * Returns all entries after a position, up to a head that was read on this connection. Returns
     * empty if the log does not contain the position.
     */
    Optional<List<EtcdEntry>> entriesBetween(EtcdPosition position, Head head) {
        if (head.entry().equals(position.entry())) {
            return Optional.of(List.of());
        }
        Optional<EtcdValue> start = etcd.getPatiently(keys.entry(position.entry())).first();
        if (start.isEmpty()) {
            return Optional.empty();
        }
        List<EtcdEntry> entries = new ArrayList<>();
        for (long segment = position.segment(); segment <= head.entry().segment(); segment++) {
            etcd.list(keys.segment(segment)).stream()
                    .filter(value ->
                            value.modRevision() > start.get().modRevision()
                                    && value.modRevision() <= head.modRevision())
                    .sorted(Comparator.comparingLong(EtcdValue::modRevision))
                    .forEach(value -> entries.add(decode(value)));
        }
        // The reads were not atomic. If both ends are still there, nothing between them changed.
        if (!contains(position.entry()) || !contains(head.entry())) {
            return Optional.empty();
        }
        long expected = head.index() - position.index();
        if (entries.size() != expected
                || entries.isEmpty()
                || !entries.getLast().id().equals(head.entry())) {
            throw EtcdException.damaged(
                    keys.log(),
                    "has %d new entries instead of %d".formatted(entries.size(), expected));
        }
        return Optional.of(entries);
    }

    EtcdEntry decode(EtcdValue value) {
        return EtcdEntry.decode(keys.entryOf(value.key()), value.bytes());
    }

    private Head headIn(EtcdConnection.Result result) {
        EtcdValue head =
                result.first()
                        .orElseThrow(
                                () -> etcd.fail(EtcdException.damaged(keys.head(), "is missing")));
        return new Head(
                new EntryId(head.text()), head.version(), head.modRevision(), result.revision());
    }
}
