package dev.portolan.propagation.copies;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ApplyTier;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Orders the writes to one member, although each object is reconciled by itself. Applies go by
 * ascending {@link ApplyTier}, and then deletes by descending tier.
 *
 * <p>A write waits only for objects of its namespace or of the cluster scope, and only until they
 * have been tried once, so a failing object holds up nothing. An apply waits for the changes up to
 * its own. A delete waits for all, because any of them may give a workload a reason to keep the
 * object. Not thread-safe.
 */
final class WriteOrder {
    private static final int TIERS = ApplyTier.values().length;

    /**
     * A changed object that has not been reconciled since.
     *
     * @param rank its place in the order; that of an apply until it is known to be a delete
     * @param first the number of its oldest such change
     * @param last the number of the newest change that it waits for
     */
    private record Pending(ResourceKey key, int rank, long first, long last) {}

    private final class Scope {
        final SortedSetMultimap<Integer, Pending> pending =
                TreeMultimap.create(
                        Comparator.naturalOrder(),
                        Comparator.comparingLong(Pending::first).thenComparing(Pending::key));
        final SortedSetMultimap<Integer, Pending> parked =
                TreeMultimap.create(
                        Comparator.naturalOrder(),
                        Comparator.comparingLong(Pending::last).thenComparing(Pending::key));

        boolean blocks(Pending write) {
            return pending.keySet().stream()
                    .anyMatch(rank ->
                            rank < write.rank()
                                    && pending.get(rank).first().first() <= write.last());
        }

        void wakeUnblocked() {
            for (int rank : List.copyOf(parked.keySet())) {
                SortedSet<Pending> writes = parked.get(rank);
                while (!writes.isEmpty() && !isBlocked(writes.first())) {
                    wake.accept(writes.first().key());
                    writes.remove(writes.first());
                }
            }
        }
    }

    private final Consumer<ResourceKey> wake;
    private final Map<ResourceKey, Pending> byKey = new HashMap<>();
    private final Map<Namespace, Scope> scopes = new HashMap<>();

    /** The rest of a full pass, in its order. */
    private final ListMultimap<Namespace, ResourceKey> unwoken =
            MultimapBuilder.hashKeys().linkedListValues().build();

    private long changes;

    /**
     * @param wake receives each key that must be reconciled
     */
    WriteOrder(Consumer<ResourceKey> wake) {
        this.wake = wake;
    }

    /** Returns the number of the latest change. */
    long latestChange() {
        return changes;
    }

    /** Returns the changed objects that have not been reconciled since. */
    Set<ResourceKey> pending() {
        return byKey.keySet();
    }

    /** Records one change of some objects, and wakes them. */
    void onChanged(Collection<ResourceKey> keys) {
        record(keys, wake);
    }

    /**
     * Records a pass over all objects. It wakes one object of each namespace, and another whenever
     * one {@linkplain #onStarted starts}. So the work queue stays short, and an edit does not wait
     * for the whole pass.
     *
     * @param keys the most urgent first; includes all {@link #pending} ones
     */
    void onFullPass(List<ResourceKey> keys) {
        unwoken.clear();
        record(keys, key -> unwoken.put(scopeOf(key), key));
        keys.stream().map(WriteOrder::scopeOf).distinct().forEach(this::wakeNext);
    }

    /** Records that the reconciliation of an object has started. */
    void onStarted(ResourceKey key) {
        wakeNext(scopeOf(key));
    }

    private void wakeNext(Namespace scope) {
        if (unwoken.containsKey(scope)) {
            wake.accept(unwoken.get(scope).removeFirst());
        }
    }

    private void record(Collection<ResourceKey> keys, Consumer<ResourceKey> onRecorded) {
        changes++;
        keys.stream()
                .sorted(Comparator.comparing(key -> ApplyTier.of(key.type())))
                .forEach(key -> {
                    Pending before = remove(key);
                    add(
                            new Pending(
                                    key,
                                    applyRank(key),
                                    before == null ? changes : before.first(),
                                    changes));
                    onRecorded.accept(key);
                });
    }

    /**
     * Returns true if an object may be written now. Otherwise it is woken when its turn has come.
     */
    boolean tryWrite(ResourceKey key, boolean isDelete) {
        Pending before = remove(key);
        if (before == null && !isDelete) {
            return true;
        }
        long first = before == null ? changes : before.first();
        var write =
                isDelete
                        ? new Pending(key, 2 * TIERS - 1 - applyRank(key), first, changes)
                        : new Pending(
                                key, applyRank(key), first, Objects.requireNonNull(before).last());
        Scope scope = add(write);
        wakeAfter(key);
        boolean isBlocked = isBlocked(write);
        if (isBlocked) {
            scope.parked.put(write.rank(), write);
        }
        return !isBlocked;
    }

    /** Records that an object has been reconciled with all changes up to a number. */
    void onReconciled(ResourceKey key, long change) {
        Pending before = remove(key);
        if (before == null) {
            return;
        }
        if (!isDelete(before) && before.last() > change) {
            add(
                    new Pending(
                            key,
                            applyRank(key),
                            Math.max(before.first(), change + 1),
                            before.last()));
        }
        wakeAfter(key);
    }

    private void wakeAfter(ResourceKey key) {
        Namespace namespace = scopeOf(key);
        if (namespace.isNone()) {
            scopes.values().forEach(Scope::wakeUnblocked);
        } else if (scopes.containsKey(namespace)) {
            scopes.get(namespace).wakeUnblocked();
        }
    }

    private boolean isBlocked(Pending write) {
        return Stream.of(scopeOf(write.key()), Namespace.NONE)
                .map(scopes::get)
                .anyMatch(scope -> scope != null && scope.blocks(write));
    }

    private Scope add(Pending write) {
        byKey.put(write.key(), write);
        Scope scope = scopes.computeIfAbsent(scopeOf(write.key()), _ -> new Scope());
        scope.pending.put(write.rank(), write);
        return scope;
    }

    private @Nullable Pending remove(ResourceKey key) {
        Pending write = byKey.remove(key);
        if (write != null) {
            scopes.computeIfPresent(
                    scopeOf(key),
                    (_, scope) -> {
                        scope.pending.remove(write.rank(), write);
                        scope.parked.remove(write.rank(), write);
                        return scope.pending.isEmpty() ? null : scope;
                    });
        }
        return write;
    }

    private static boolean isDelete(Pending write) {
        return write.rank() >= TIERS;
    }

    private static int applyRank(ResourceKey key) {
        return ApplyTier.of(key.type()).ordinal();
    }

    /** A Namespace belongs to its own objects, so that it delays no others. */
    private static Namespace scopeOf(ResourceKey key) {
        return key.type().equals(ResourceType.NAMESPACES)
                ? Namespace.of(key.name())
                : key.namespace();
    }
}
