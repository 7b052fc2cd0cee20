package dev.portolan.control.state;

import dev.portolan.model.control.LeaseBook.Lease;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.GroupName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of the replicated state machine at one log index: objects and their history, capacity reservations, volume epochs, leases and client sessions.
 * 
 * <p>Immutable and thread-safe. Successive states share structure, so a reader can hold a consistent view cheaply.
 */
public final class FederationState {
    private final Revision revision;
    private final Term term;
    private final SortedTree<ResourceKey, StoredObject> objects;
    private final History history;
    private final Ledger ledger;
    private final StorageUsage usage;
    private final SortedTree<GroupName, Grant> grants;
    private final SortedTree<String, Lease> leases;
    private final Requests requests;
    private final Agreement agreement;

    FederationState(
            Revision revision,
            Term term,
            SortedTree<ResourceKey, StoredObject> objects,
            History history,
            Ledger ledger,
            StorageUsage usage,
            SortedTree<GroupName, Grant> grants,
            SortedTree<String, Lease> leases,
            Requests requests,
            Agreement agreement) {
        this.revision = revision;
        this.term = term;
        this.objects = objects;
        this.history = history;
        this.ledger = ledger;
        this.usage = usage;
        this.grants = grants;
        this.leases = leases;
        this.requests = requests;
        this.agreement = agreement;
    }

    /**
 * Returns the initial state of a new log.
 */
    public static FederationState empty() {
        return empty(Limits.INITIAL);
    }

    /**
 * Returns an initial state with custom limits, for stores without replication. Replicas must change limits through {@link Command.Configure}.
 */
    public static FederationState empty(Limits limits) {
        return new FederationState(
                Revision.ZERO,
                new Term(0),
                SortedTree.empty(),
                History.EMPTY,
                Ledger.EMPTY,
                StorageUsage.EMPTY,
                SortedTree.empty(),
                SortedTree.empty(),
                Requests.NONE,
                Agreement.initial(limits));
    }

    /**
 * Applies a request at most once. A duplicate changes nothing and returns the cached result. A request outside the deduplication window is refused with {@link Result.Forgotten}.
 */
    public Applied apply(Request request) {
        if (request.command() instanceof Command.OpenClient open) {
            return open(open);
        }
        Optional<Result> earlier = resultOf(request.id());
        if (earlier.isPresent()) {
            return new Applied(this, earlier.get(), List.of());
        }
        Applied applied = apply(request.command());
        FederationState next = applied.next();
        return new Applied(
                next.with(
                        next.requests.with(
                                request.id(), applied.result(), next.limits(), next.level())),
                applied.result(),
                applied.events());
    }

    /**
 * Advances to the term of the log entry, then applies its request like {@link #apply(Request)}.
 */
    public Applied apply(Term leaderTerm, Request request) {
        return atTerm(leaderTerm).apply(request);
    }

    /**
 * Applies a command without deduplication. Refusals are results; no constructible command causes an exception.
 */
    public Applied apply(Command command) {
        return switch (command) {
            case Command.Transact transact -> Transaction.apply(this, transact);
            case Command.CommitPlan plan -> PlanCheck.apply(this, plan.commit());
            case Command.RaiseEpoch raise -> EpochCheck.apply(this, raise);
            case Command.AcquireLease acquire -> LeaseCheck.apply(this, acquire);
            case Command.ReleaseLease release -> LeaseCheck.apply(this, release);
            case Command.BeginTerm begin -> done(atTerm(begin.term()));
            case Command.Configure configure -> done(within(configure.limits()));
            case Command.ReportLevel report -> done(with(agreement.with(report)));
            case Command.RaiseLevel raise -> done(with(agreement.with(raise)));
            case Command.OpenClient open -> open(open);
        };
    }

    /**
 * Returns the cached result of an applied request, {@link Result.Forgotten} if it is outside the deduplication window, or empty if it is new.
 */
    public Optional<Result> resultOf(RequestId id) {
        return requests.find(id, level().includes(FeatureLevel.OPENED_CLIENTS));
    }

    public boolean knowsClient(String client) {
        return requests.knows(client);
    }

    /**
 * Returns the active feature level.
 */
    public FeatureLevel level() {
        return agreement.level();
    }

    /**
 * Returns the highest feature level that a node has reported to support.
 */
    public Optional<FeatureLevel> reportOf(String node) {
        return agreement.reports().get(node);
    }

    public Limits limits() {
        return agreement.limits();
    }

    public Revision revision() {
        return revision;
    }

    /**
 * Returns the highest leader term applied so far.
 */
    public Term term() {
        return term;
    }

    public Optional<StoredObject> get(ResourceKey key) {
        return objects.get(key);
    }

    /**
 * Returns the objects of a type in key order, from one namespace or, for {@link Namespace#NONE}, from all.
 */
    public List<StoredObject> list(ResourceType type, Namespace namespace) {
        List<StoredObject> found = new ArrayList<>();
        objects.visitFrom(
                new ResourceKey(type, namespace, ""),
                (key, object) -> {
                    boolean inside =
                            key.type().equals(type)
                                    && (namespace.isNone() || key.namespace().equals(namespace));
                    if (inside) {
                        found.add(object);
                    }
                    return inside;
                });
        return found;
    }

    /**
 * Lists objects as of a past revision by undoing later changes. Returns empty if the revision is compacted or in the future.
 */
    public Optional<List<StoredObject>> listAt(
            ResourceType type, Namespace namespace, Revision past) {
        if (!history.reaches(past) || past.isAfter(revision)) {
            return Optional.empty();
        }
        TreeMap<ResourceKey, StoredObject> found = new TreeMap<>();
        list(type, namespace).forEach(object -> found.put(object.key(), object));
        for (WatchEvent event : history.after(past).reversed()) {
            ResourceKey key = event.object().key();
            if (key.type().equals(type)
                    && (namespace.isNone() || key.namespace().equals(namespace))) {
                event.previous()
                        .ifPresentOrElse(before -> found.put(key, before), () -> found.remove(key));
            }
        }
        return Optional.of(List.copyOf(found.values()));
    }

    /**
 * Returns the resource types that have at least one object.
 */
    public List<ResourceType> types() {
        List<ResourceType> types = new ArrayList<>();
        ResourceType from = new ResourceType("", "");
        while (true) {
            var next = objects.ceiling(new ResourceKey(from, Namespace.NONE, ""));
            if (next.isEmpty()) {
                return types;
            }
            ResourceType type = next.get().getKey().type();
            types.add(type);
            from = new ResourceType(type.group(), type.plural() + '\0');
        }
    }

    /**
 * Returns all changes after {@code from}, or empty if some have been compacted.
 */
    public Optional<List<WatchEvent>> changesAfter(Revision from) {
        return history.reaches(from) ? Optional.of(history.after(from)) : Optional.empty();
    }

    /**
 * Returns the oldest revision from which a watch can start.
 */
    public Revision floor() {
        return history.floor();
    }

    /**
 * Returns the current epoch and primary of a volume group.
 */
    public Optional<Grant> grant(GroupName group) {
        return grants.get(group);
    }

    public Optional<Lease> lease(String name) {
        return leases.get(name);
    }

    /**
 * Returns the number of objects.
 */
    public int size() {
        return objects.size();
    }

    SortedTree<ResourceKey, StoredObject> objects() {
        return objects;
    }

    public StorageUsage usage() {
        return usage;
    }

    History history() {
        return history;
    }

    Ledger ledger() {
        return ledger;
    }

    SortedTree<GroupName, Grant> grants() {
        return grants;
    }

    SortedTree<String, Lease> leases() {
        return leases;
    }

    Requests requests() {
        return requests;
    }

    Agreement agreement() {
        return agreement;
    }

    /**
 * Creates or replaces an object at the next revision.
 * @param before the current version of the object, if any
 */
    Change store(ResourceKey name, Optional<StoredObject> before, Document content) {
        Revision now = revision.next();
        // Share one key instance between all versions of an object.
        ResourceKey key = before.map(StoredObject::key).orElse(name);
        StoredObject after =
                new StoredObject(key, before.map(StoredObject::created).orElse(now), now, content);
        WatchEvent event =
                new WatchEvent(
                        before.isPresent() ? WatchEvent.Type.MODIFIED : WatchEvent.Type.ADDED,
                        now,
                        after,
                        before);
        return new Change(
                new FederationState(
                        now,
                        term,
                        objects.put(key, after),
                        history.with(event, agreement),
                        ledger.with(key, after),
                        usage.plus(key.namespace(), StorageUsage.Amount.growth(before, content)),
                        grants,
                        leases,
                        requests,
                        agreement),
                event);
    }

    /**
 * Removes an object at the next revision.
 */
    Change remove(StoredObject last) {
        Revision now = revision.next();
        WatchEvent event = new WatchEvent(WatchEvent.Type.DELETED, now, last, Optional.of(last));
        return new Change(
                new FederationState(
                        now,
                        term,
                        objects.remove(last.key()),
                        history.with(event, agreement),
                        ledger.with(last.key(), null),
                        usage.without(last),
                        grants,
                        leases,
                        requests,
                        agreement),
                event);
    }

    /**
 * Returns this state with its term raised to {@code leaderTerm}. The term never decreases.
 */
    FederationState atTerm(Term seen) {
        return seen.compareTo(term) <= 0
                ? this
                : with(seen, history, grants, leases, requests, agreement);
    }

    FederationState with(Grant grant) {
        return with(term, history, grants.put(grant.group(), grant), leases, requests, agreement);
    }

    FederationState with(SortedTree<String, Lease> changedLeases) {
        return with(term, history, grants, changedLeases, requests, agreement);
    }

    private FederationState with(Requests remembered) {
        return with(term, history, grants, leases, remembered, agreement);
    }

    private FederationState with(Agreement agreed) {
        return with(term, history, grants, leases, requests, agreed);
    }

    private FederationState within(Limits limits) {
        return with(
                term,
                history.within(limits),
                grants,
                leases,
                requests.within(limits),
                agreement.with(limits));
    }

    private FederationState with(
            Term nextTerm,
            History nextHistory,
            SortedTree<GroupName, Grant> nextGrants,
            SortedTree<String, Lease> nextLeases,
            Requests nextRequests,
            Agreement nextAgreement) {
        return new FederationState(
                revision,
                nextTerm,
                objects,
                nextHistory,
                ledger,
                usage,
                nextGrants,
                nextLeases,
                nextRequests,
                nextAgreement);
    }

    private Applied open(Command.OpenClient open) {
        if (!level().includes(open.needs())) {
            return new Applied(this, new Result.NotYet(open.needs()), List.of());
        }
        Requests after = requests.open(open.label(), limits());
        return new Applied(with(after), new Result.Opened(after.newest()), List.of());
    }

    private static Applied done(FederationState next) {
        return new Applied(next, Result.DONE, List.of());
    }

    /**
 * A new state and the single event that produced it.
 */
    record Change(FederationState next, WatchEvent event) {}
}
