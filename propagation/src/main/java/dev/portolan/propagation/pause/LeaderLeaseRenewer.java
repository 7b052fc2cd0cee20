package dev.portolan.propagation.pause;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Leader;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Renews the {@link LeaderLease} in each member, and pauses the control cluster if a lease shows
 * that it is stale.
 */
public final class LeaderLeaseRenewer implements Reconciler<ClusterName> {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLeaseRenewer.class);

    private final LeaderContext leader;
    private final Function<ClusterName, MemberConnection> members;
    private final PauseGate gate;
    private final LeaseSightings sightings;
    private final RandomGenerator random;
    private final Term term;
    private final String id;

    /** The gate's count at the last recorded announcement. Guarded by this. */
    private long announcedChanges = -1;

    private volatile Joined joined = new Joined(PersistentMap.empty(), Set.of());

    private record Joined(
            Map<ClusterName, FederationSnapshot.Member> among, Set<ClusterName> names) {}

    public LeaderLeaseRenewer(
            LeaderContext leader,
            Function<ClusterName, MemberConnection> members,
            PauseGate gate,
            LeaseSightings sightings,
            RandomGenerator random,
            Term term) {
        this.leader = leader;
        this.members = members;
        this.gate = gate;
        this.sightings = sightings;
        this.random = random;
        this.term = term;
        id = term.value() + "@" + leader.clock().instant();
    }

    /**
     * Checks a member's lease before a connection's first write. Returns false if that must be
     * repeated.
     */
    public static boolean tryCheck(LeaderContext leader, MemberConnection connection) {
        try {
            return pauseIfOvertaken(leader, connection.member(), read(leader, connection));
        } catch (StoreException e) {
            LOG.warn("event=pause-not-stored member={} reason={}", connection.member(), e.reason());
            return false;
        }
    }

    /**
     * Returns false after a conflict. That is how a deposed leader, whose copy lacks its successor,
     * pauses nothing.
     */
    private static boolean pauseIfOvertaken(
            LeaderContext leader, ClusterName member, Optional<LeaderLease> lease) {
        Optional<StoredObject> stored = leader.store().getLocal(ControlState.KEY);
        ControlState control = ControlState.of(stored);
        if (control.isStale()
                || lease.isEmpty()
                || !lease.get().overtakes(control.status())
                || FederationKey.in(leader.store()).secret().isEmpty()) {
            return true;
        }
        long known =
                control.status().leaders().stream().mapToLong(Leader::revision).max().orElse(0);
        Write pause =
                control.asStale(ControlState.Cause.Overtaken, known)
                        .replacing(stored, leader.clock().instant());
        boolean isWritten = leader.store().write(pause) instanceof WriteOutcome.Written;
        if (isWritten) {
            LOG.warn(
                    "event=control-overtaken member={} leader={}",
                    member,
                    lease.get().leader().id());
        }
        return isWritten;
    }

    private static Optional<LeaderLease> read(LeaderContext leader, MemberConnection connection) {
        Optional<Document> object = connection.get(leader.federation().leaderLease());
        return LeaderLease.verified(object, connection.member(), FederationKey.in(leader.store()));
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ClusterName> enqueue) {
        return List.of(
                leader.views()
                        .subscribe(change -> {
                            if (change.changes(view -> List.of(view.isReady(), view.observed()))) {
                                enqueue.accept(change.member());
                            }
                        }),
                leader.feed()
                        .subscribe(change -> {
                            if (change.isFirst()
                                    || change.changes(
                                            snapshot -> snapshot.intents().control().isStale())) {
                                change.after().members().keySet().forEach(enqueue);
                            }
                        }));
    }

    @Override
    public ReconcileResult reconcile(ClusterName member) {
        return leader.withSnapshot(snapshot -> reconcile(member, snapshot));
    }

    private ReconcileResult reconcile(ClusterName member, FederationSnapshot snapshot) {
        if (!snapshot.members().containsKey(member)) {
            sightings.forget(member);
            return ReconcileResult.DONE;
        }
        try {
            if (!tryRenew(member, snapshot)) {
                return ReconcileResult.RETRY;
            }
        } catch (MemberException e) {
            sightings.recordFailure(member);
            if (e.reason() == MemberException.Reason.REFUSED
                    || e.reason() == MemberException.Reason.SERVER_ERROR) {
                leader.recordOnMember(
                        member,
                        EventSink.Severity.Warning,
                        "LeaderLeaseRefused",
                        String.valueOf(e.getMessage()));
            }
            LOG.debug("event=leader-lease-failed member={} reason=\"{}\"", member, e.getMessage());
        }
        return ReconcileResult.after(
                ControlState.in(leader.store()).isStale()
                        ? leader.options().probeInterval()
                        : leader.options().heartbeatTimeout().dividedBy(3));
    }

    private boolean tryRenew(ClusterName member, FederationSnapshot snapshot) {
        MemberConnection connection = members.apply(member);
        Optional<LeaderLease> lease = read(leader, connection);
        if (!pauseIfOvertaken(leader, member, lease)) {
            return false;
        }
        Function<LeaderLease, Document> renewal =
                found ->
                        found.renewal(
                                member, FederationKey.in(leader.store()), leader.clock().instant());
        if (ControlState.in(leader.store()).isStale()) {
            // A lease that cannot be renewed stays unchanged under a live leader, too.
            sightings.record(
                    member, lease.filter(found -> !connection.wouldRefuse(renewal.apply(found))));
            return true;
        }
        sightings.clear();
        ResourceKey key = leader.federation().leaderLease();
        Duration duration = leader.options().heartbeatTimeout();
        Set<ClusterName> joined = joinedIn(snapshot);
        // An unexpired lease shows that no unknown leader has come between its holder and this one.
        boolean hasGap =
                lease.map(found -> found.expiredBefore(leader.clock().instant())).orElse(true);
        return recordAnnouncement(hasGap ? joined : Set.of())
                .map(self -> LeaderLease.of(key, self, joined, duration))
                .map(renewal)
                .map(object -> connection.apply(object, term, MemberConnection.WriteGuard.NONE))
                .isPresent();
    }

    /**
     * Returns the members that have ever worked; no other may block the resume of a state that
     * lacks it. All renewals share the result.
     */
    private Set<ClusterName> joinedIn(FederationSnapshot snapshot) {
        Joined last = joined;
        if (!PersistentMap.changedKeys(last.among(), snapshot.members()).isEmpty()) {
            var ready =
                    Maps.filterValues(snapshot.members(), found -> found.cluster().wasEverReady());
            last = new Joined(snapshot.members(), ImmutableSet.copyOf(ready.keySet()));
            joined = last;
        }
        return last.names();
    }

    /**
     * Returns what the log allows this leader to announce; empty after a conflict. It advances only
     * if a member was changed, so an idle log stays idle.
     *
     * @param unchecked the members that may know a later state, if this is the first announcement
     */
    private synchronized Optional<Leader> recordAnnouncement(Set<ClusterName> unchecked) {
        Optional<StoredObject> stored = leader.store().getLocal(ControlState.KEY);
        ControlState control = ControlState.of(stored);
        List<Leader> leaders = new ArrayList<>(control.status().leaders());
        Optional<Leader> recorded =
                leaders.stream().filter(entry -> entry.id().equals(id)).findAny();
        long changes = gate.changes();
        if (recorded.isPresent() && changes == announcedChanges) {
            return recorded;
        }
        var self =
                new Leader(id, control.memberTerm(term).value(), leader.store().revision().value());
        recorded.ifPresent(leaders::remove);
        leaders.add(self);
        leaders.sort(Comparator.comparingLong(Leader::term));
        if (leaders.size() > LeaderLease.MAX_LEADERS) {
            leaders.removeFirst();
        }
        ControlState.Status status = control.status().withLeaders(leaders);
        if (recorded.isEmpty() && leaders.size() > 1 && !unchecked.isEmpty()) {
            status = status.withUnchecked(List.copyOf(unchecked));
        }
        Instant now = leader.clock().instant();
        List<Write> writes = new ArrayList<>();
        writes.add(control.withStatus(status).replacing(stored, now));
        if (FederationKey.in(leader.store()).secret().isEmpty()) {
            writes.add(Write.create(FederationKey.SECRET, FederationKey.newSecret(random, now)));
        }
        if (!(leader.store().write(writes) instanceof WriteOutcome.Written)) {
            return Optional.empty();
        }
        announcedChanges = changes;
        return Optional.of(self);
    }
}
