package dev.portolan.control.store;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StorageUsage;
import dev.portolan.control.store.state.StorageUsage.Amount;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.workload.CustomKind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The storage limits for API clients. Refuses writes that grow a namespace or the whole store
 * beyond its limit. Deletes, shrinking updates, failovers, cluster-scoped objects and {@code
 * portolan-system} are never refused. The exception is objects of applied CRDs, which tenants may
 * be allowed to create: for them, the cluster scope counts as one namespace.
 *
 * <p>As in etcd, the check runs before the write enters the log. It counts this node's writes in
 * flight, so only concurrent writes on other nodes can overshoot a limit. Thread-safe.
 */
public final class QuotaEnforcer {
    /**
     * The growth allowed during deletion, for a deletion timestamp or an entry in managedFields.
     */
    private static final int METADATA_BYTES = 1_024;

    private static final int FAILOVER_BYTES = 8_192;

    /** Exceeds the finished operations that a namespace keeps, plus one for each application. */
    private static final int MAX_RESERVED_FAILOVERS = 400;

    /** The store's limit divided by this number is a reserve beyond that limit. */
    private static final int RESERVE_DIVISOR = 4;

    /**
     * A deletion records up to two Removals, which stay while a member may have the copy or its
     * pods.
     */
    private static final int REMOVALS_PER_OBJECT = 4;

    private final ResourceStore store;
    private final Supplier<FederationState> states;
    private final Amount namespaceLimit;
    private final Amount storeLimit;

    // guarded by this
    private final Map<Namespace, Amount> inFlight = new HashMap<>();

    /** Wraps {@code store}, whose newest local state {@code states} supplies. */
    public QuotaEnforcer(
            ResourceStore store,
            Supplier<FederationState> states,
            Amount namespaceLimit,
            Amount storeLimit) {
        this.store = store;
        this.states = states;
        this.namespaceLimit = namespaceLimit;
        this.storeLimit = storeLimit;
    }

    /**
     * Returns the store for clients, whose writes fail with {@code QUOTA_EXCEEDED} if they do not
     * fit.
     */
    public ResourceStore limitedStore() {
        return new InterceptedStore(store, this::write);
    }

    private WriteOutcome write(List<Write> transaction) {
        Map<Namespace, Amount> growth = new HashMap<>();
        for (Write write : transaction) {
            Amount amount = charge(write);
            if (amount.bytes() > 0) {
                growth.merge(write.key().namespace(), amount, Amount::plus);
            }
        }
        reserve(growth);
        try {
            return store.write(transaction);
        } finally {
            release(growth);
        }
    }

    /**
     * Applies the storage limits to the scheduler, which stores its decisions (plans) as Placements
     * without passing through {@link #limitedStore}. Up to twice the byte limits, no plan is
     * refused here. Beyond that, plans that add a Placement or dependencies fail with {@code
     * QUOTA_EXCEEDED}; existing workloads still scale and fail over.
     */
    public PlanCommitter limiting(PlanCommitter committer) {
        return commit -> {
            FederationState state = states.get();
            Namespace namespace = commit.key().namespace();
            boolean full =
                    state.usage().in(namespace).bytes() > 2 * namespaceLimit.bytes()
                            || state.usage().total().bytes() > 2 * storeLimit.bytes()
                            || state.usage().removalsOf(namespace)
                                    > REMOVALS_PER_OBJECT * namespaceLimit.objects();
            if (full
                    && !isExempt(namespace)
                    && dependencyCount(commit.placement())
                            > state.get(commit.key())
                                    .map(old -> dependencyCount(old.content()))
                                    .orElse(-1)) {
                throw new StoreException(
                        StoreException.Reason.QUOTA_EXCEEDED,
                        "namespace "
                                + namespace
                                + " or the store holds twice its storage limit, or too many of its"
                                + " Removals wait for a member; delete objects, see kubectl get"
                                + " removals, or raise the storage settings");
            }
            return committer.commit(commit);
        };
    }

    /**
     * Counts the objects, such as ConfigMaps, that a Placement propagates with its workload. The
     * caller uses -1 for a missing Placement, so that a new one always counts as growth.
     */
    private static int dependencyCount(Document placement) {
        return placement.at("spec", "dependencies").size();
    }

    private static boolean isExempt(Namespace namespace) {
        return namespace.isNone() || namespace.equals(Namespace.SYSTEM);
    }

    private boolean isClusterScopedCustomObject(ResourceKey key) {
        return key.namespace().isNone()
                && !ResourceType.isPortolanGroup(key.type().group())
                && states.get().get(CustomKind.definitionKey(key.type())).isPresent();
    }

    /** Returns true for a failover of the usual size, unless there are too many of them. */
    private boolean isWithinFailoverReserve(Write.Create create) {
        ResourceKey key = create.key();
        return RecoveryOperation.isOpenFailover(key.type(), create.content())
                && Amount.of(create.content()).bytes() <= FAILOVER_BYTES
                && states.get().usage().total().bytes()
                        <= storeLimit.bytes() + 2 * reserveShare(1).bytes()
                && store.listLocal(key.type(), key.namespace()).stream()
                                .filter(other ->
                                        other.content()
                                                .at("spec", "type")
                                                .equals(create.content().at("spec", "type")))
                                .count()
                        < MAX_RESERVED_FAILOVERS;
    }

    private Amount charge(Write write) {
        if (isExempt(write.key().namespace()) && !isClusterScopedCustomObject(write.key())) {
            return Amount.ZERO;
        }
        return switch (write) {
            case Write.Delete _ -> Amount.ZERO;
            case Write.Create create ->
                    isWithinFailoverReserve(create) ? Amount.ZERO : Amount.of(create.content());
            case Write.Update update -> {
                // Read through the store: the state holds Secrets encrypted, which changes their
                // size.
                Optional<StoredObject> before = store.getLocal(update.key());
                Amount growth = Amount.growth(before, update.content());
                yield growth.bytes() <= METADATA_BYTES
                                && before.filter(old ->
                                                advancesDeletion(old.content(), update.content()))
                                        .isPresent()
                        ? Amount.ZERO
                        : growth;
            }
        };
    }

    /**
     * Returns true if an update marks an object as deleted, or removes a finalizer of such an
     * object.
     */
    private static boolean advancesDeletion(Document before, Document after) {
        return after.has("metadata", "deletionTimestamp")
                && (!before.has("metadata", "deletionTimestamp")
                        || (after.at("metadata", "finalizers").size()
                                        < before.at("metadata", "finalizers").size()
                                && withoutManagedFields(after).memoryBytes()
                                        < withoutManagedFields(before).memoryBytes()));
    }

    private static Document withoutManagedFields(Document object) {
        return object.edit(root -> root.withObject("/metadata").remove("managedFields"));
    }

    private synchronized void reserve(Map<Namespace, Amount> growth) {
        StorageUsage usage = states.get().usage();
        growth.forEach((namespace, amount) ->
                requireWithinLimit(
                        namespace.isNone() ? "the cluster scope" : "namespace " + namespace,
                        "storage.namespace",
                        usage.in(namespace).plus(inFlight.getOrDefault(namespace, Amount.ZERO)),
                        amount,
                        namespaceLimit));
        boolean mayUseReserve =
                growth.entrySet().stream()
                        .allMatch(entry -> isWithinShare(usage, entry.getKey(), entry.getValue()));
        requireWithinLimit(
                "the store",
                "storage.total",
                inFlight.values().stream().reduce(usage.total(), Amount::plus),
                growth.values().stream().reduce(Amount.ZERO, Amount::plus),
                mayUseReserve ? storeLimit.plus(reserveShare(1)) : storeLimit);
        growth.forEach((namespace, amount) -> inFlight.merge(namespace, amount, Amount::plus));
    }

    /**
     * Returns true if a namespace stays within an even share of the reserve. It can then grow
     * although other tenants have filled the store.
     */
    private boolean isWithinShare(StorageUsage usage, Namespace namespace, Amount added) {
        Amount wanted =
                usage.in(namespace).plus(inFlight.getOrDefault(namespace, Amount.ZERO)).plus(added);
        Amount share = reserveShare(Math.max(1, usage.namespaceCount()));
        return wanted.objects() <= share.objects() && wanted.bytes() <= share.bytes();
    }

    private Amount reserveShare(int namespaces) {
        return new Amount(
                storeLimit.objects() / RESERVE_DIVISOR / namespaces,
                storeLimit.bytes() / RESERVE_DIVISOR / namespaces);
    }

    private synchronized void release(Map<Namespace, Amount> growth) {
        growth.forEach((namespace, amount) ->
                inFlight.computeIfPresent(
                        namespace, (_, held) -> held.equals(amount) ? null : held.minus(amount)));
    }

    private static void requireWithinLimit(
            String scope, String setting, Amount used, Amount added, Amount limit) {
        if (added.objects() > 0 && used.objects() + added.objects() > limit.objects()) {
            throw exceeded(
                    "%s holds %d of %d objects".formatted(scope, used.objects(), limit.objects()),
                    setting + ".objects");
        }
        if (added.bytes() > 0 && used.bytes() + added.bytes() > limit.bytes()) {
            throw exceeded(
                    "%s holds %d of %d bytes, and the request adds %d"
                            .formatted(scope, used.bytes(), limit.bytes(), added.bytes()),
                    setting + ".megabytes");
        }
    }

    private static StoreException exceeded(String usage, String setting) {
        return new StoreException(
                StoreException.Reason.QUOTA_EXCEEDED,
                "exceeded quota: "
                        + usage
                        + "; delete objects, or ask an administrator to raise "
                        + setting);
    }
}
