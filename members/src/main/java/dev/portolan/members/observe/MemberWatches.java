package dev.portolan.members.observe;

import dev.portolan.members.connect.MemberClients;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.Remedies;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A set of informer caches of one member, at most one for each type. One thread at a time starts
 * them; any thread may read.
 */
final class MemberWatches implements AutoCloseable {
    /** The effect of a failed first list on snapshots. */
    enum Need {
        /** Snapshots wait until the list succeeds. */
        REQUIRED,
        /** Snapshots wait, unless the member answers 403 or 404. */
        UNLESS_DENIED,
        /** Snapshots go on without the type, so one broken kind does not block the member. */
        OPTIONAL
    }

    private record Entry(ResourceWatch watch, Need need) {
        boolean required() {
            return need == Need.REQUIRED || (need == Need.UNLESS_DENIED && !watch.isDenied());
        }

        boolean isSettled() {
            return watch.isSynced() || (!required() && watch.hasFailed());
        }
    }

    private final MemberConnection connection;
    private final FleetCacheUsage fleet;
    private volatile CacheBudget budget;
    private final Map<ResourceType, Entry> watches = new ConcurrentHashMap<>();
    private final Set<ResourceType> requested = ConcurrentHashMap.newKeySet();

    MemberWatches(MemberConnection connection, FleetCacheUsage fleet) {
        this.connection = connection;
        this.fleet = fleet;
        this.budget = new CacheBudget(MemberClients.MEMORY_PER_MEMBER_BYTES, fleet);
    }

    /**
     * Starts to watch a type, unless it is watched already or the member does not serve it.
     *
     * @param onChange called after every change; must not block
     */
    void watch(ResourceType type, ResourceWatch.Scope scope, Need need, Runnable onChange) {
        requested.add(type);
        if (watches.containsKey(type)) {
            return;
        }
        connection
                .catalog()
                .find(type)
                .ifPresent(resource -> {
                    var watch = new ResourceWatch(connection, resource, scope, budget, onChange);
                    watches.put(type, new Entry(watch, need));
                    watch.start();
                });
    }

    /** Returns true if a watch has ended because the caches exceeded their memory budget. */
    boolean hasOverflowed() {
        return watches.values().stream().anyMatch(entry -> entry.watch().hasOverflowed());
    }

    CacheBudget budget() {
        return budget;
    }

    /** Stops the watches of types that the member no longer serves. */
    void dropUnserved() {
        watches.forEach((type, entry) -> {
            if (connection.catalog().find(type).isEmpty()) {
                watches.remove(type);
                entry.watch().stop();
            }
        });
    }

    /**
 * Copies the synced caches, and records the reason for each type that cannot be listed.
 */
    MemberSnapshot snapshot() {
        Map<ResourceType, Map<ResourceKey, Document>> objects = new HashMap<>();
        Map<ResourceType, String> unwatchable = new HashMap<>();
        boolean synced = !watches.isEmpty() && watches.values().stream().allMatch(Entry::isSettled);
        for (ResourceType type : requested) {
            Entry entry = watches.get(type);
            if (entry == null) {
                unwatchable.put(type, Remedies.notServed(type.toString()));
            } else if (entry.watch().isSynced()) {
                objects.put(type, entry.watch().objects());
            } else {
                entry.watch()
                        .refusal()
                        .ifPresent(refusal ->
                                unwatchable.put(
                                        type,
                                        refusal.reason() == ProbeFailure.Reason.Forbidden
                                                ? Remedies.explain(403, refusal.detail())
                                                : refusal.message()));
            }
        }
        return new MemberSnapshot(objects, synced, unwatchable);
    }

    /** Copies the cache of one type. */
    List<Document> all(ResourceType type) {
        Entry entry = watches.get(type);
        return entry == null ? List.of() : List.copyOf(entry.watch().objects().values());
    }

    /**
 * Returns the failure to list a required type, if any.
 */
    Optional<ProbeFailure> refusal() {
        return watches.values().stream()
                .filter(Entry::required)
                .flatMap(entry -> entry.watch().refusal().stream())
                .findFirst();
    }

    /** Stops and forgets all watches; {@link #watch} may start them again. */
    @Override
    public void close() {
        watches.values().forEach(entry -> entry.watch().stop());
        watches.clear();
        requested.clear();
        budget = new CacheBudget(budget.maxBytes(), fleet);
    }
}
