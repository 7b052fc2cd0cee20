package dev.portolan.api.kube.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The watch cache of one type in one namespace, or in all: the members' objects merged with the
 * templates, and their recent changes. A template hides a member's object of the same name.
 *
 * <p>The cache numbers its changes from a start that no other cache has, far above the store's
 * revisions. So a resourceVersion from another node or an earlier cache gets 410, and never resumes
 * at a wrong place. A template keeps its revision from the store, because updates use that as their
 * precondition. Thread-safe.
 */
final class ViewCache {
    /** The viewed types that are also stored. */
    static final Set<ResourceType> TEMPLATE_TYPES =
            Set.of(ResourceType.PODS, ResourceType.REPLICA_SETS, ResourceType.JOBS);

    /** Above every revision of the store, and below every revision of a cache. */
    static final Revision FIRST_REVISION = new Revision(1L << 50);

    private static final long MIN_HISTORY_BYTES = 256 * 1024;
    private static final long BYTES_PER_ENTRY = 512;

    /** The entries at one revision, sorted by key. */
    record Snapshot(Revision revision, List<ViewEntry> entries) {}

    /** A member's object, as {@link ViewPresenter#present} returns it. */
    record Presented(ViewEntry.Origin origin, Document content) {}

    /** Returns an entry as one watcher sees it, or empty to hide it. */
    @FunctionalInterface
    interface Lens {
        Optional<StoredObject> see(ViewEntry entry);
    }

    /**
     * @param templatesAsOf the store's revision at the time
     */
    private record Change(
            Revision position,
            Revision templatesAsOf,
            ResourceKey key,
            Optional<ViewEntry> before,
            Optional<ViewEntry> after) {
        boolean isInMember() {
            return after.or(() -> before).flatMap(ViewEntry::origin).isPresent();
        }
    }

    private record Watcher(Lens lens, WatchListener listener) {}

    private final Namespace namespace;
    private final ViewMemory memory;

    // guarded by this
    private final Map<ResourceKey, ViewEntry> templates = new HashMap<>();
    private final Map<ResourceKey, ViewEntry> memberObjects = new HashMap<>();
    private final TreeMap<ResourceKey, ViewEntry> merged = new TreeMap<>();
    private final Deque<Change> history = new ArrayDeque<>();
    private final List<Change> unpublished = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private Revision position;
    private Revision templatesAsOf = Revision.ZERO;
    private Revision forgottenAsOf = Revision.ZERO;
    private long objectBytes;
    private long historyBytes;
    private boolean starved;
    private boolean closed;

    ViewCache(Namespace namespace, Revision start, ViewMemory memory) {
        this.namespace = namespace;
        this.position = start;
        this.memory = memory;
    }

    /** Adds or updates members' objects, and returns false if one did not fit into memory. */
    synchronized boolean put(List<Presented> objects) {
        boolean allFit = true;
        for (Presented object : objects) {
            ResourceKey key =
                    QualifiedNames.qualify(object.origin().key(), object.origin().member());
            ViewEntry old = memberObjects.get(key);
            if (closed
                    || (old != null
                            && old.origin().equals(Optional.of(object.origin()))
                            && old.object().content().equals(object.content()))) {
                continue;
            }
            var entry =
                    new ViewEntry(
                            new StoredObject(
                                    key, position.next(), position.next(), object.content()),
                            Optional.of(object.origin()));
            long growth = bytes(entry) - (old == null ? 0 : bytes(old));
            if (memory.tryGrow(namespace, growth)) {
                objectBytes += growth;
                memberObjects.put(key, entry);
                merge(key);
            } else {
                allFit = false;
                starved |= !memory.exceedsShare(namespace, growth);
            }
        }
        publish();
        return allFit;
    }

    /** Replaces an entry with what its member has now, unless the watch has replaced it first. */
    synchronized void refresh(ViewEntry outdated, Document content) {
        if (outdated.equals(memberObjects.get(outdated.object().key()))) {
            var _ = put(List.of(new Presented(outdated.origin().orElseThrow(), content)));
        }
    }

    synchronized void remove(ClusterName member, ResourceKey keyInMember) {
        removeMemberObject(QualifiedNames.qualify(keyInMember, member));
        publish();
    }

    /** Removes a member's objects, except those with the given keys in the member. */
    synchronized void retain(ClusterName member, Set<ResourceKey> keysInMember) {
        for (ViewEntry entry : List.copyOf(memberObjects.values())) {
            if (entry.origin()
                    .filter(origin ->
                            origin.member().equals(member) && !keysInMember.contains(origin.key()))
                    .isPresent()) {
                removeMemberObject(entry.object().key());
            }
        }
        publish();
    }

    private void removeMemberObject(ResourceKey key) {
        ViewEntry old = memberObjects.remove(key);
        if (old != null) {
            objectBytes -= bytes(old);
            memory.release(namespace, bytes(old));
            merge(key);
        }
    }

    /** Replaces the templates, unless the cache already has a later state of them. */
    synchronized void setTemplates(ResourceList list) {
        if (!list.revision().isAfter(templatesAsOf)) {
            return;
        }
        templatesAsOf = list.revision();
        Set<ResourceKey> deleted = new HashSet<>(templates.keySet());
        for (StoredObject object : list.items()) {
            if (!deleted.remove(object.key()) || !hasTemplateAt(object)) {
                setTemplate(object.key(), Optional.of(object));
            }
        }
        deleted.forEach(key -> setTemplate(key, Optional.empty()));
        publish();
    }

    private boolean hasTemplateAt(StoredObject object) {
        ViewEntry known = templates.get(object.key());
        return known != null && known.object().revision().equals(object.revision());
    }

    /** Applies changes of templates, except those that {@link #setTemplates} has covered. */
    synchronized void applyTemplateEvents(List<WatchEvent> events) {
        Revision covered = templatesAsOf;
        for (WatchEvent event : events) {
            if (event.revision().isAfter(covered)) {
                templatesAsOf = event.revision();
                setTemplate(
                        event.object().key(),
                        Optional.of(event.object())
                                .filter(_ -> event.type() != WatchEvent.Type.DELETED));
            }
        }
        publish();
    }

    private void setTemplate(ResourceKey key, Optional<StoredObject> object) {
        templates.compute(key, (_, _) -> object.map(ViewEntry::template).orElse(null));
        merge(key);
    }

    private void merge(ResourceKey key) {
        ViewEntry after = templates.containsKey(key) ? templates.get(key) : memberObjects.get(key);
        ViewEntry before = after == null ? merged.remove(key) : merged.put(key, after);
        position = position.next();
        var change =
                new Change(
                        position,
                        templatesAsOf,
                        key,
                        Optional.ofNullable(before),
                        Optional.ofNullable(after));
        history.addLast(change);
        historyBytes += bytes(change);
        if (!Objects.equals(before, after)) {
            unpublished.add(change);
        }
        while (historyBytes > Math.max(MIN_HISTORY_BYTES, objectBytes / 2)) {
            Change oldest = history.removeFirst();
            historyBytes -= bytes(oldest);
            forgottenAsOf = oldest.isInMember() ? oldest.templatesAsOf() : forgottenAsOf;
        }
    }

    private void publish() {
        watchers.forEach(watcher -> deliver(unpublished, watcher));
        unpublished.clear();
    }

    private static void deliver(List<Change> changes, Watcher watcher) {
        List<WatchEvent> events =
                changes.stream()
                        .flatMap(change -> toEvent(change, watcher.lens()).stream())
                        .toList();
        if (!events.isEmpty()) {
            watcher.listener().onEvents(events);
        }
    }

    private static Optional<WatchEvent> toEvent(Change change, Lens lens) {
        Optional<StoredObject> before = change.before().flatMap(lens::see);
        return change.after()
                .flatMap(lens::see)
                .map(after ->
                        new WatchEvent(
                                before.isEmpty() ? WatchEvent.Type.ADDED : WatchEvent.Type.MODIFIED,
                                after.revision(),
                                after,
                                before))
                .or(() ->
                        before.map(last ->
                                new WatchEvent(
                                        WatchEvent.Type.DELETED, change.position(), last, before)));
    }

    synchronized Snapshot snapshot() {
        return new Snapshot(position, List.copyOf(merged.values()));
    }

    /**
     * Returns the entries at an earlier revision.
     *
     * @throws StoreException EXPIRED if the revision is not in the history
     */
    synchronized Snapshot snapshotAt(Revision revision) {
        TreeMap<ResourceKey, ViewEntry> past = new TreeMap<>(merged);
        for (Change change : changesAfter(revision).reversed()) {
            past.compute(change.key(), (_, _) -> change.before().orElse(null));
        }
        return new Snapshot(revision, List.copyOf(past.values()));
    }

    synchronized Optional<ViewEntry> find(ResourceKey key) {
        return Optional.ofNullable(merged.get(key));
    }

    /** Returns the objects that have this key in their members. */
    synchronized List<ViewEntry> findInMembers(ResourceKey key) {
        // The slash follows the dot in ASCII.
        return merged
                .subMap(
                        new ResourceKey(key.type(), key.namespace(), key.name() + "."),
                        new ResourceKey(key.type(), key.namespace(), key.name() + "/"))
                .values()
                .stream()
                .filter(entry ->
                        entry.origin().filter(origin -> origin.key().equals(key)).isPresent())
                .toList();
    }

    /**
     * Sends every change after a revision to a listener, which must not block.
     *
     * @throws StoreException EXPIRED if the revision is not in the history
     */
    synchronized ResourceStore.Subscription subscribe(
            Revision from, Lens lens, WatchListener listener) {
        var watcher = new Watcher(lens, listener);
        deliver(changesAfter(from), watcher);
        return add(watcher);
    }

    /**
     * Like {@link #subscribe}, from the resourceVersion of a template. The listener gets the
     * difference of the templates since then, and the members' changes that this cache has seen
     * since then.
     *
     * @param past the templates at that version
     */
    synchronized ResourceStore.Subscription subscribeSince(
            ResourceList past, Lens lens, WatchListener listener) {
        if (closed || !past.revision().isAfter(forgottenAsOf)) {
            throw expired(past.revision());
        }
        Map<ResourceKey, ViewEntry> unseen = new TreeMap<>(templates);
        List<Change> changes = new ArrayList<>();
        for (StoredObject old : past.items()) {
            Optional<ViewEntry> now = Optional.ofNullable(unseen.remove(old.key()));
            if (!hasTemplateAt(old)) {
                changes.add(
                        new Change(
                                past.revision(),
                                templatesAsOf,
                                old.key(),
                                Optional.of(ViewEntry.template(old)),
                                now));
            }
        }
        unseen.forEach((key, added) ->
                changes.add(
                        new Change(
                                position,
                                templatesAsOf,
                                key,
                                Optional.empty(),
                                Optional.of(added))));
        // A client that resumes from one of these events must still get the later ones.
        changes.sort(
                Comparator.comparing(change ->
                        change.after()
                                .map(entry -> entry.object().revision())
                                .orElse(Revision.ZERO)));
        history.stream()
                .filter(change -> !past.revision().isAfter(change.templatesAsOf()))
                .filter(Change::isInMember)
                .forEach(changes::add);
        var watcher = new Watcher(lens, listener);
        deliver(changes, watcher);
        return add(watcher);
    }

    private ResourceStore.Subscription add(Watcher watcher) {
        watchers.add(watcher);
        return new ResourceStore.Subscription() {
            @Override
            public void close() {
                unsubscribe(watcher);
            }

            @Override
            public Optional<Revision> progress() {
                return Optional.of(position());
            }
        };
    }

    private synchronized Revision position() {
        return position;
    }

    /** Returns true if a watch can start at a revision of this cache. */
    synchronized boolean has(Revision revision) {
        long count = position.value() - revision.value();
        return !closed && count >= 0 && count <= history.size();
    }

    private synchronized void unsubscribe(Watcher watcher) {
        watchers.remove(watcher);
    }

    synchronized boolean isWatched() {
        return !watchers.isEmpty();
    }

    /** Returns true if the caches of other namespaces have left no memory for an object. */
    synchronized boolean isStarved() {
        return starved;
    }

    synchronized long objectBytes() {
        return objectBytes;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    private List<Change> changesAfter(Revision revision) {
        if (!has(revision)) {
            throw expired(revision);
        }
        return history.stream()
                .skip(history.size() - (position.value() - revision.value()))
                .toList();
    }

    private static StoreException expired(Revision revision) {
        return new StoreException(
                StoreException.Reason.EXPIRED,
                "this control node's view of the members does not have version " + revision);
    }

    /** Ends all watches with 410, and releases the memory. */
    synchronized void close() {
        closed = true;
        memory.release(namespace, objectBytes);
        objectBytes = 0;
        memberObjects.clear();
        var reason =
                new StoreException(
                        StoreException.Reason.EXPIRED, "the view of the members was closed");
        watchers.forEach(watcher -> watcher.listener().onClosed(reason));
        watchers.clear();
    }

    private static long bytes(ViewEntry entry) {
        return BYTES_PER_ENTRY + entry.object().content().memoryBytes();
    }

    /**
     * Counts only the old version, because the new one is counted as an object or as the next
     * change's old version.
     */
    private static long bytes(Change change) {
        return change.before().map(ViewCache::bytes).orElse(BYTES_PER_ENTRY / 4);
    }
}
