package dev.portolan.control.state;

import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WriteOutcome;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The session table that deduplicates retried requests (Raft dissertation, section 6.3). Caches the last {@link Limits#requestsPerClient} results for each of the {@link Limits#clients} most recently used sessions. An older request may already have been applied, so it is refused with {@link Result.Forgotten}. Immutable.
 * @param clients the sessions by name
 * @param tick a logical clock that counts requests
 * @param opened the number of sessions opened so far, which makes their names unique
 */
record Requests(SortedTree<String, Client> clients, long tick, long opened) {
    static final Requests NONE = new Requests(SortedTree.empty(), 0, 0);

    /**
 * Results hold whole objects, so a limit on their number alone would allow 1.5 GiB.
 */
    private static final long MAX_BYTES_PER_CLIENT = 16L << 20;

    private static final Comparator<Client> BY_AGE = Comparator.comparingLong(Client::heard);

    /**
 * One client's cached results.
 * @param heard the tick of the client's last request
 * @param highest the highest sequence number applied
 * @param floor the sequence number up to which results are evicted; never decreases, even if the limits grow
 * @param bytes the memory of the objects in the results
 */
    record Client(
            String name,
            long heard,
            long highest,
            long floor,
            Timeline<Result> results,
            long bytes) {
        Client(String name, long heard, long highest, long floor, Timeline<Result> results) {
            this(name, heard, highest, floor, results, bytesOf(results));
        }

        static Client fresh(String name) {
            return new Client(name, 0, 0, 0, Timeline.empty());
        }

        Client with(long tick, long sequence, Result result, int limit, long maxBytes) {
            long top = Math.max(highest, sequence);
            long forgotten = Math.max(floor, top - limit);
            long keptBytes = bytes + bytesOf(result);
            Timeline<Result> kept = results.with(sequence, result);
            while (kept.size() > 0 && (kept.firstNumber() <= forgotten || keptBytes > maxBytes)) {
                forgotten = Math.max(forgotten, kept.firstNumber());
                keptBytes -= bytesOf(kept.first().orElseThrow());
                kept = kept.after(kept.firstNumber());
            }
            return new Client(name, tick, top, forgotten, kept, keptBytes);
        }

        private static long bytesOf(Timeline<Result> results) {
            return results.values().stream().mapToLong(Client::bytesOf).sum();
        }

        private static long bytesOf(Result result) {
            if (!(result instanceof Result.Wrote wrote)) {
                return 0;
            }
            List<StoredObject> objects =
                    switch (wrote.outcome()) {
                        case WriteOutcome.Written written -> written.objects();
                        case WriteOutcome.AlreadyExists exists -> List.of(exists.existing());
                        case WriteOutcome.Conflict conflict -> List.of(conflict.actual());
                        case WriteOutcome.NotFound _ -> List.of();
                    };
            long sum = 0;
            for (StoredObject object : objects) {
                sum += object.content().memoryBytes();
            }
            return sum;
        }

        Client forgotten() {
            return new Client(name, heard, highest, highest, Timeline.empty());
        }
    }

    boolean knows(String client) {
        return clients.get(client).isPresent();
    }

    /**
 * Returns the cached result of an applied request, {@link Result.Forgotten} if it is outside the deduplication window, or empty if it is new.
 * @param onlyOpened true to refuse requests from clients without a session
 */
    Optional<Result> find(RequestId id, boolean onlyOpened) {
        Optional<Client> client = clients.get(id.client());
        if (client.isEmpty()) {
            return onlyOpened ? Optional.of(new Result.Forgotten(id)) : Optional.empty();
        }
        return id.sequence() <= client.get().floor()
                ? Optional.of(new Result.Forgotten(id))
                : client.get().results().get(id.sequence());
    }

    Requests with(RequestId id, Result result, Limits limits, FeatureLevel level) {
        long maxBytes =
                level.includes(FeatureLevel.BOUNDED_MEMORY) ? MAX_BYTES_PER_CLIENT : Long.MAX_VALUE;
        Client before = clients.get(id.client()).orElseGet(() -> Client.fresh(id.client()));
        return with(
                before.with(tick + 1, id.sequence(), result, limits.requestsPerClient(), maxBytes),
                limits);
    }

    /**
 * Adds a session with a name that has never been used.
 */
    Requests open(String label, Limits limits) {
        String name = label + "#" + (opened + 1);
        Client client = new Client(name, tick + 1, 0, 0, Timeline.empty());
        return new Requests(clients, tick, opened + 1).with(client, limits);
    }

    /**
 * Returns the name of the most recently used session.
 */
    String newest() {
        return Collections.max(clients.values(), BY_AGE).name();
    }

    Requests within(Limits limits) {
        SortedTree<String, Client> kept = clients;
        while (kept.size() > limits.clients()) {
            kept = kept.remove(Collections.min(kept.values(), BY_AGE).name());
        }
        return kept.size() == clients.size() ? this : new Requests(kept, tick, opened);
    }

    /**
 * Returns the same sessions with all results evicted, and advances the counter for session names by {@code skippedIds}.
 */
    Requests forgotten(long names) {
        SortedTree<String, Client> known = SortedTree.empty();
        for (Client client : clients.values()) {
            known = known.put(client.name(), client.forgotten());
        }
        return new Requests(known, tick, opened + names);
    }

    private Requests with(Client client, Limits limits) {
        return new Requests(clients.put(client.name(), client), client.heard(), opened)
                .within(limits);
    }
}
