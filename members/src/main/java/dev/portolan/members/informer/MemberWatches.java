package dev.portolan.members.informer;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.members.connect.RemediationHints;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * A set of informer caches of one member, at most one for each type. One thread at a time starts
 * them; any thread may read.
 */
public final class MemberWatches implements AutoCloseable {
    /** The effect of a failed first list on snapshots. */
    public enum SyncRequirement {
        /** Snapshots wait until the list succeeds. */
        REQUIRED,
        /** Snapshots wait, unless the member answers 403 or 404. */
        UNLESS_DENIED,
        /** Snapshots go on without the type, so one broken kind does not block the member. */
        OPTIONAL,

        /** Snapshots leave the type out; see {@link #complete}. */
        SEPARATE
    }

    private record Entry(
            ResourceWatch<Document> watch,
            ApiCatalog.Resource resource,
            Map<String, String> labels,
            SyncRequirement requirement) {
        boolean isRequired() {
            return requirement == SyncRequirement.REQUIRED
                    || (requirement == SyncRequirement.UNLESS_DENIED && !watch.isDenied());
        }

        boolean isSyncedOrSkippable() {
            return requirement == SyncRequirement.SEPARATE
                    || watch.isSynced()
                    || (!isRequired() && watch.hasFailed());
        }
    }

    private final MemberConnection connection;
    private final Supplier<InformerCacheBudget> budgets;
    private volatile InformerCacheBudget budget;
    private final Map<ResourceType, Entry> watches = new ConcurrentHashMap<>();
    private final Set<ResourceType> requestedTypes = ConcurrentHashMap.newKeySet();
    private volatile Optional<ResourceWatch<PodRecord>> pods = Optional.empty();

    public MemberWatches(MemberConnection connection, FleetCacheUsage fleetUsage) {
        this(
                connection,
                () ->
                        new InformerCacheBudget(
                                MemberClientFactory.MEMORY_PER_MEMBER_BYTES, fleetUsage));
    }

    /**
     * @param budgets gives the budget at first, and after each {@link #close}
     */
    public MemberWatches(MemberConnection connection, Supplier<InformerCacheBudget> budgets) {
        this.connection = connection;
        this.budgets = budgets;
        budget = budgets.get();
    }

    /** Returns a further set of watches within this one's budget. Close it with this one. */
    public MemberWatches sharingBudget() {
        return new MemberWatches(connection, this::budget);
    }

    /**
     * Starts to watch a type, unless it is watched already or the member does not serve it.
     *
     * @param onChange called after every change; must not block
     */
    public void watch(
            ResourceType type,
            ResourceWatch.Scope scope,
            SyncRequirement requirement,
            Runnable onChange) {
        if (requirement != SyncRequirement.SEPARATE) {
            requestedTypes.add(type);
        }
        if (watches.containsKey(type)) {
            return;
        }
        connection
                .knownResource(type)
                .ifPresent(resource -> {
                    var watch = ResourceWatch.of(connection, resource, scope, budget, onChange);
                    watches.put(type, new Entry(watch, resource, scope.labels(), requirement));
                    watch.start();
                });
    }

    /**
     * Starts to watch all pods as records. Their list is required, but snapshots go on without it.
     *
     * @param keepsIdentities whether the records have the labels and addresses
     * @param onChange called after the first list, and after every later change; must not block
     */
    public void watchPods(boolean keepsIdentities, Runnable onChange) {
        if (pods.isEmpty()) {
            Runnable ifListed = () -> pods().ifPresent(_ -> onChange.run());
            pods =
                    connection
                            .knownResource(ResourceType.PODS)
                            .map(resource ->
                                    ResourceWatch.ofPods(
                                            connection,
                                            resource,
                                            keepsIdentities,
                                            budget,
                                            ifListed));
            pods.ifPresent(ResourceWatch::start);
        }
    }

    /** Returns the cache of {@link #watchPods}; empty until they are listed. */
    public Optional<Map<ResourceKey, PodRecord>> pods() {
        return pods.filter(ResourceWatch::isSynced).map(ResourceWatch::objects);
    }

    /** Returns true if a watch has ended because the caches exceeded their memory budget. */
    public boolean hasOverflowed() {
        return watches.values().stream().anyMatch(entry -> entry.watch().hasOverflowed())
                || pods.filter(ResourceWatch::hasOverflowed).isPresent();
    }

    public InformerCacheBudget budget() {
        return budget;
    }

    /** Stops the watch of a type if a new one would have another version or other labels. */
    public void dropIfOutdated(ResourceType type, Map<String, String> labels) {
        Entry entry = watches.get(type);
        if (entry != null
                && !(entry.labels().equals(labels)
                        && connection.knownResource(type).equals(Optional.of(entry.resource())))) {
            watches.remove(type);
            entry.watch().stop();
        }
    }

    /** Stops the watches of types that the member no longer serves. */
    public void dropUnserved() {
        watches.forEach((type, entry) -> {
            if (connection.catalog().find(type).isEmpty()) {
                watches.remove(type);
                entry.watch().stop();
            }
        });
    }

    /** Returns true if a later snapshot will wait for none but the given types. */
    public boolean isSyncedExcept(Set<ResourceType> types) {
        return !watches.isEmpty()
                && watches.entrySet().stream()
                        .allMatch(entry ->
                                types.contains(entry.getKey())
                                        || entry.getValue().isSyncedOrSkippable());
    }

    /** Returns the synced caches, and records the reason for each type that cannot be listed. */
    public MemberSnapshot snapshot() {
        Map<ResourceType, Map<ResourceKey, Document>> objects = new HashMap<>();
        Map<ResourceType, WatchFailure> unwatchable = new HashMap<>();
        boolean synced = isSyncedExcept(Set.of());
        for (ResourceType type : requestedTypes) {
            Entry entry = watches.get(type);
            if (entry == null) {
                unwatchable.put(type, WatchFailure.unserved(type));
            } else if (entry.watch().isSynced()) {
                objects.put(type, entry.watch().objects());
            } else {
                entry.watch()
                        .listFailure()
                        .ifPresent(failure ->
                                unwatchable.put(
                                        type,
                                        WatchFailure.refused(
                                                failure.reason() == ProbeFailure.Reason.Forbidden
                                                        ? RemediationHints.withHint(
                                                                403, failure.detail())
                                                        : failure.message())));
            }
        }
        return new MemberSnapshot(objects, Map.of(), synced, unwatchable);
    }

    /**
     * Returns the cache of one type, if it is in sync and no object was dropped for lack of memory.
     */
    public Optional<Map<ResourceKey, Document>> complete(ResourceType type) {
        return Optional.ofNullable(watches.get(type))
                .map(Entry::watch)
                .filter(watch -> watch.isSynced() && budget.truncatedNamespaces().isEmpty())
                .map(ResourceWatch::objects);
    }

    /** Returns true if an object is in a cache. */
    public boolean contains(ResourceKey key) {
        Entry entry = watches.get(key.type());
        return entry != null && entry.watch().objects().containsKey(key);
    }

    /** Copies the cache of one type. */
    public List<Document> all(ResourceType type) {
        Entry entry = watches.get(type);
        return entry == null ? List.of() : List.copyOf(entry.watch().objects().values());
    }

    /** Returns the failure to list a required type, if any. */
    public Optional<ProbeFailure> listFailure() {
        return watches.values().stream()
                .filter(Entry::isRequired)
                .flatMap(entry -> entry.watch().listFailure().stream())
                .findFirst()
                .or(() -> pods.flatMap(ResourceWatch::listFailure));
    }

    /** Stops and forgets all watches; {@link #watch} may start them again. */
    @Override
    public void close() {
        watches.values().forEach(entry -> entry.watch().stop());
        watches.clear();
        pods.ifPresent(ResourceWatch::stop);
        pods = Optional.empty();
        requestedTypes.clear();
        budget = budgets.get();
    }
}
