package dev.portolan.control.store.state;

import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.resource.StoredObject;

import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/**
 * The session table that deduplicates retried requests (Raft dissertation, section 6.3). Caches the
 * last {@link RetentionLimits#requestsPerClient} results for each of the {@link
 * RetentionLimits#clients} most recently used sessions. An older request may already have been
 * applied, so it is refused with {@link StoreResult.RequestExpired}. Immutable.
 *
 * @param clients the sessions by name
 * @param tick a logical clock that counts requests
 * @param openedCount the number of sessions opened so far, which makes their names unique
 */
record ClientSessions(PersistentSortedMap<String, Session> clients, long tick, long openedCount) {
    static final ClientSessions EMPTY = new ClientSessions(PersistentSortedMap.empty(), 0, 0);

    /** Results hold whole objects, so a limit on their number alone would allow 1.5 GiB. */
    private static final long MAX_BYTES_PER_CLIENT = 16L << 20;

    private static final Comparator<Session> BY_LAST_USE =
            Comparator.comparingLong(Session::lastUsedTick);

    /**
     * One client's cached results.
     *
     * @param lastUsedTick the tick of the client's last request
     * @param highestSequence the highest sequence number applied
     * @param evictedSequence the sequence number up to which results are evicted; never decreases,
     *     even if the limits grow
     * @param bytes the memory of the objects in the results
     */
    record Session(
            String name,
            long lastUsedTick,
            long highestSequence,
            long evictedSequence,
            SequenceWindow<StoreResult> results,
            long bytes) {
        Session(
                String name,
                long lastUsedTick,
                long highestSequence,
                long evictedSequence,
                SequenceWindow<StoreResult> results) {
            this(name, lastUsedTick, highestSequence, evictedSequence, results, bytesOf(results));
        }

        Session with(long tick, long sequence, StoreResult result, int limit) {
            long newHighest = Math.max(highestSequence, sequence);
            long evictedUpTo = Math.max(evictedSequence, newHighest - limit);
            long retainedBytes = bytes + bytesOf(result);
            SequenceWindow<StoreResult> retained = results.with(sequence, result);
            while (retained.size() > 0
                    && (retained.firstSequence() <= evictedUpTo
                            || retainedBytes > MAX_BYTES_PER_CLIENT)) {
                evictedUpTo = Math.max(evictedUpTo, retained.firstSequence());
                retainedBytes -= bytesOf(retained.first().orElseThrow());
                retained = retained.dropUpTo(retained.firstSequence());
            }
            return new Session(name, tick, newHighest, evictedUpTo, retained, retainedBytes);
        }

        private static long bytesOf(SequenceWindow<StoreResult> results) {
            return results.values().stream().mapToLong(Session::bytesOf).sum();
        }

        private static long bytesOf(StoreResult result) {
            long sum = 0;
            for (StoredObject object : ResultCodec.referencedObjects(result)) {
                sum += object.content().memoryBytes();
            }
            return sum;
        }

        Session withoutResults() {
            return new Session(
                    name, lastUsedTick, highestSequence, highestSequence, SequenceWindow.empty());
        }
    }

    boolean contains(String client) {
        return clients.get(client).isPresent();
    }

    /**
     * Returns the cached result of an applied request, {@link StoreResult.RequestExpired} if it is
     * outside the deduplication window or has no session, or empty if it is new.
     */
    Optional<StoreResult> find(RequestId id) {
        Optional<Session> client = clients.get(id.client());
        if (client.isEmpty()) {
            return Optional.of(new StoreResult.RequestExpired(id));
        }
        return id.sequence() <= client.get().evictedSequence()
                ? Optional.of(new StoreResult.RequestExpired(id))
                : client.get().results().get(id.sequence());
    }

    /** Caches the result of a request, unless that request has evicted its own session. */
    ClientSessions with(RequestId id, StoreResult result, RetentionLimits limits) {
        Optional<Session> before = clients.get(id.client());
        if (before.isEmpty()) {
            return this;
        }
        return with(
                before.get().with(tick + 1, id.sequence(), result, limits.requestsPerClient()),
                limits);
    }

    /** Adds a session with a name that has never been used. */
    ClientSessions open(String label, RetentionLimits limits) {
        String name = label + "#" + (openedCount + 1);
        Session session = new Session(name, tick + 1, 0, 0, SequenceWindow.empty());
        return new ClientSessions(clients, tick, openedCount + 1).with(session, limits);
    }

    /** Returns the name of the most recently used session. */
    String mostRecentName() {
        return Collections.max(clients.values(), BY_LAST_USE).name();
    }

    ClientSessions trimTo(RetentionLimits limits) {
        PersistentSortedMap<String, Session> retained = clients;
        while (retained.size() > limits.clients()) {
            retained = retained.remove(Collections.min(retained.values(), BY_LAST_USE).name());
        }
        return retained.size() == clients.size()
                ? this
                : new ClientSessions(retained, tick, openedCount);
    }

    /**
     * Returns the same sessions with all results evicted, and advances the counter for session
     * names by {@code skippedIds}. A restore uses this to avoid names that were issued after the
     * backup.
     */
    ClientSessions withoutResults(long skippedIds) {
        PersistentSortedMap<String, Session> cleared = PersistentSortedMap.empty();
        for (Session session : clients.values()) {
            cleared = cleared.put(session.name(), session.withoutResults());
        }
        return new ClientSessions(cleared, tick, openedCount + skippedIds);
    }

    private ClientSessions with(Session session, RetentionLimits limits) {
        return new ClientSessions(
                        clients.put(session.name(), session), session.lastUsedTick(), openedCount)
                .trimTo(limits);
    }
}
