package dev.portolan.control.store.state;

import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;

/**
 * The objects and bytes in the store and in each namespace, against which storage quotas are
 * checked. Derived from the objects, never stored. Immutable.
 */
public final class StorageUsage {
    static final StorageUsage EMPTY =
            new StorageUsage(Amount.ZERO, PersistentSortedMap.empty(), PersistentSortedMap.empty());

    /**
     * The memory of an object's key and of its entries in the indexes of the store and the control
     * loops.
     */
    private static final int BYTES_PER_OBJECT = 512;

    /** A number of objects and their memory. May be negative when it represents a difference. */
    public record Amount(long objects, long bytes) {
        public static final Amount ZERO = new Amount(0, 0);

        /** Returns the amount that one object counts for. */
        public static Amount of(Document content) {
            return new Amount(1, BYTES_PER_OBJECT + content.memoryBytes());
        }

        /** Returns the difference that storing {@code content} in place of {@code before} makes. */
        public static Amount growth(Optional<StoredObject> before, Document content) {
            return of(content).minus(before.map(old -> of(old.content())).orElse(ZERO));
        }

        public Amount plus(Amount other) {
            return new Amount(objects + other.objects, bytes + other.bytes);
        }

        public Amount minus(Amount other) {
            return new Amount(objects - other.objects, bytes - other.bytes);
        }
    }

    private final Amount total;
    private final PersistentSortedMap<Namespace, Amount> byNamespace;

    private final PersistentSortedMap<Namespace, Amount> removals;

    private StorageUsage(
            Amount total,
            PersistentSortedMap<Namespace, Amount> byNamespace,
            PersistentSortedMap<Namespace, Amount> removals) {
        this.removals = removals;
        this.total = total;
        this.byNamespace = byNamespace;
    }

    static StorageUsage of(Iterable<StoredObject> objects) {
        StorageUsage usage = EMPTY;
        for (StoredObject object : objects) {
            usage = usage.plus(object, Amount.of(object.content()));
        }
        return usage;
    }

    public Amount total() {
        return total;
    }

    /** Returns the number of namespaces that hold objects. The cluster scope counts as one. */
    public int namespaceCount() {
        return byNamespace.size();
    }

    public Amount in(Namespace namespace) {
        return byNamespace.get(namespace).orElse(Amount.ZERO);
    }

    /** Returns the number of Removals whose templates are or were in a namespace. */
    public long removalsOf(Namespace namespace) {
        return removals.get(namespace).orElse(Amount.ZERO).objects();
    }

    /**
     * A Removal counts apart, so that a deletion frees its quota and uses nobody else's. Any member
     * can add MemberServices to a namespace, so they count only in the total.
     */
    StorageUsage plus(StoredObject object, Amount change) {
        ResourceKey key = object.key();
        if (change.equals(Amount.ZERO)) {
            return this;
        }
        if (key.type().equals(ResourceType.REMOVALS)) {
            Namespace origin =
                    ObjectFields.tryRead(
                                    object.content(),
                                    removal ->
                                            Namespace.of(
                                                    removal.text("spec", "template", "namespace")))
                            .orElse(Namespace.NONE);
            return new StorageUsage(total, byNamespace, plus(removals, origin, change));
        }
        return new StorageUsage(
                total.plus(change),
                key.type().equals(ResourceType.MEMBER_SERVICES)
                        ? byNamespace
                        : plus(byNamespace, key.namespace(), change),
                removals);
    }

    private static PersistentSortedMap<Namespace, Amount> plus(
            PersistentSortedMap<Namespace, Amount> amounts, Namespace namespace, Amount change) {
        Amount sum = amounts.get(namespace).orElse(Amount.ZERO).plus(change);
        return sum.objects() == 0 ? amounts.remove(namespace) : amounts.put(namespace, sum);
    }

    StorageUsage without(StoredObject object) {
        return plus(object, Amount.ZERO.minus(Amount.of(object.content())));
    }
}
