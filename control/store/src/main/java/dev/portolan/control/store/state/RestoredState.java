package dev.portolan.control.store.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the initial state of a new control cluster from a backup. Clients and member clusters may
 * have seen revisions, terms and session names issued after the backup, so these counters jump
 * ahead to avoid reuse.
 *
 * <ul>
 *   <li><b>Objects</b> keep their content, except that no member counts as lost. Their revisions
 *       jump with the state's, because a member cluster never accepts a lower revision over a
 *       higher one.
 *   <li><b>The {@link ControlState}</b> is stale, so the control cluster starts paused.
 *   <li><b>History</b> is cleared. Watches and reads at earlier revisions fail with {@code
 *       EXPIRED}.
 *   <li><b>The term</b> jumps past any leader elected since, so member clusters reject those
 *       leaders. The new log must start at this term.
 *   <li><b>Volume grants</b>, which name the member that may write a group of volumes and its
 *       fencing epoch, are kept and marked {@link Grant#restored}, and their leases are deleted.
 *       Writing resumes only after the member clusters report which of them wrote last. Unlike the
 *       other counters, the epoch does not jump: the writer would conclude that another member had
 *       taken over, and discard its writes since its last volume snapshot.
 *   <li><b>Other leases</b> are kept and expire normally.
 *   <li><b>Sessions</b> are kept without results, so their old requests are refused. New sessions
 *       get unused names.
 *   <li><b>Reservations, limits and the feature level</b> are kept. Nodes report their levels
 *       again.
 * </ul>
 *
 * <p>Every node of the etcd engine applies {@link #from} to recover from a restored etcd, so a
 * change to its result needs a {@link FeatureLevel}.
 */
public final class RestoredState {
    /**
     * Larger than any plausible number of elections or node starts between a backup and its
     * restore.
     */
    static final long COUNTER_JUMP = 1L << 20;

    /** A period in which, on long-term average, fewer than {@link #COUNTER_JUMP} changes happen. */
    private static final Duration AGE_PER_JUMP = Duration.ofMinutes(10);

    /**
     * The revision is also the DNS serial, which must increase by less than 2^31 at once (RFC
     * 1982).
     */
    private static final long MAX_JUMPS = (1L << 30) / COUNTER_JUMP;

    private RestoredState() {}

    /**
     * Returns the initial state for a restore.
     *
     * @param age the age of the backup; the revision jumps by 2^20 per started ten minutes, up to
     *     2^30. The term jumps by 2^20 plus one per second, which passes an earlier restore of the
     *     same backup.
     */
    public static FederationState from(FederationState backup, Duration age) {
        long revisionJump =
                Math.clamp(age.dividedBy(AGE_PER_JUMP) + 1, 1, MAX_JUMPS) * COUNTER_JUMP;
        Revision newRevision = advance(backup.revision(), revisionJump);
        Set<ResourceKey> outdated = outdatedIn(backup);
        List<Map.Entry<ResourceKey, StoredObject>> objects = new ArrayList<>(backup.size());
        for (StoredObject object : pausedObjects(backup).values()) {
            if (!outdated.contains(object.key())) {
                objects.add(Map.entry(object.key(), advance(object, revisionJump)));
            }
        }
        PersistentSortedMap<GroupName, Grant> grants = PersistentSortedMap.empty();
        for (Grant grant : backup.grants().values()) {
            grants = grants.put(grant.group(), grant.restored());
        }
        return new FederationState(
                newRevision,
                new Term(backup.term().value() + COUNTER_JUMP + Math.max(0, age.toSeconds())),
                PersistentSortedMap.ofAscending(objects),
                WatchHistory.startingAt(newRevision),
                backup.ledger(),
                StorageUsage.of(objects.stream().map(Map.Entry::getValue).toList()),
                grants,
                backup.leases(),
                backup.sessions().withoutResults(COUNTER_JUMP),
                backup.config().withoutReports());
    }

    /**
     * Returns the state without the old object versions that {@link #from} would drop anyway. A
     * backup must not keep Secrets that were deleted, or have been encrypted since.
     */
    public static FederationState withoutOldVersions(FederationState state) {
        return copy(state, state.revision(), WatchHistory.startingAt(state.revision()))
                .with(state.sessions().withoutResults(0));
    }

    private static FederationState copy(
            FederationState state, Revision revision, WatchHistory history) {
        return new FederationState(
                revision,
                state.term(),
                state.objects(),
                history,
                state.ledger(),
                state.usage(),
                state.grants(),
                state.leases(),
                state.sessions(),
                state.config());
    }

    /** A state without the system namespace has no federation's identity, and so no copies. */
    private static PersistentSortedMap<ResourceKey, StoredObject> pausedObjects(
            FederationState backup) {
        Optional<StoredObject> system =
                backup.get(ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()));
        if (system.isEmpty()) {
            return backup.objects();
        }
        Optional<StoredObject> stored = backup.get(ControlState.KEY);
        Document paused =
                ControlState.of(stored)
                        .asStale(ControlState.Cause.Restored, backup.revision().value())
                        .toDocument(
                                stored, system.get().content().createdAt().orElse(Instant.EPOCH));
        // A snapshot identifies each version by its revision, so the object keeps its own or takes
        // one that none has.
        Revision revision = stored.map(StoredObject::revision).orElse(Revision.ZERO);
        Revision created = stored.map(StoredObject::created).orElse(backup.revision());
        return backup.objects()
                .put(
                        ControlState.KEY,
                        new StoredObject(ControlState.KEY, created, revision, paused));
    }

    /**
     * Applies a transaction. If it marks the state as stale, the revision first jumps past those of
     * the lost state, whose age is unknown, and the volume grants are treated as in {@link #from}.
     */
    static StateTransition transact(FederationState state, StoreCommand.Transact transact) {
        StateTransition transition = TransactionHandler.apply(state, transact);
        if (transition.events().stream().noneMatch(RestoredState::marksStale)) {
            return transition;
        }
        Revision jumped = advance(state.revision(), MAX_JUMPS * COUNTER_JUMP);
        transition = TransactionHandler.apply(copy(state, jumped, state.history()), transact);
        FederationState next = transition.next();
        List<WatchEvent> events = new ArrayList<>(transition.events());
        for (Grant grant : transition.next().grants().values()) {
            next = next.with(grant.restored());
        }
        for (ResourceKey key : outdatedIn(next)) {
            FederationState.Change removal = next.remove(next.get(key).orElseThrow());
            next = removal.next();
            events.add(removal.event());
        }
        return new StateTransition(next, transition.result(), events);
    }

    /**
     * Returns the records that a stale state must not act on: the volumes' leases, and some
     * Removals.
     */
    private static SortedSet<ResourceKey> outdatedIn(FederationState state) {
        Stream<StoredObject> leases =
                state.grants().values().stream()
                        .flatMap(grant -> state.get(VolumeGroup.leaseKey(grant.group())).stream());
        Stream<StoredObject> removals =
                state.list(ResourceType.REMOVALS, Namespace.NONE).stream()
                        .filter(removal -> isOutdated(removal.content()));
        return Stream.concat(leases, removals)
                .map(StoredObject::key)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The Removal of an import names no UID, and the service may have been exported again. A
     * deletion may have been undone by an earlier restore, so its data may be in use again.
     */
    private static boolean isOutdated(Document removal) {
        return ObjectFields.tryRead(removal, Removal::read)
                .filter(found -> {
                    ResourceType type = found.template().key().type();
                    return type.equals(ResourceType.SERVICE_IMPORTS)
                            || found.deletion()
                                    .filter(deletion -> deletion.withClaims() || type.holdsData())
                                    .isPresent();
                })
                .isPresent();
    }

    private static boolean marksStale(WatchEvent event) {
        return event.object().key().equals(ControlState.KEY)
                && event.object().content().has("status", "stale")
                && event.previous()
                        .filter(before -> before.content().has("status", "stale"))
                        .isEmpty();
    }

    private static StoredObject advance(StoredObject object, long jump) {
        return new StoredObject(
                object.key(),
                object.created(),
                advance(object.revision(), jump),
                withoutLoss(object));
    }

    /**
     * A member that was lost at the time of the backup would otherwise be past every toleration.
     */
    private static Document withoutLoss(StoredObject object) {
        if (!object.key().type().equals(ResourceType.MEMBER_CLUSTERS)
                || !ObjectFields.conditionStatus(object.content(), MemberCluster.SERVING)
                        .equals("False")) {
            return object.content();
        }
        return object.content()
                .edit(root -> {
                    for (JsonNode condition : root.at("/status/conditions")) {
                        if (condition.path("type").asText().equals(MemberCluster.SERVING)) {
                            ((ObjectNode) condition)
                                    .put("status", "Unknown")
                                    .put("reason", "Restored")
                                    .put("message", "the backup has it as lost");
                        }
                    }
                });
    }

    private static Revision advance(Revision revision, long jump) {
        return new Revision(revision.value() + jump);
    }
}
