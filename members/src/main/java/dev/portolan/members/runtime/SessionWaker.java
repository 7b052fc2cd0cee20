package dev.portolan.members.runtime;

import dev.portolan.members.observe.MemberStatusCache;
import dev.portolan.members.report.FederationSnapshot;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Wakes the member sessions that are affected by a change in the store or in a member's observed
 * state. A session is the leader's set of reconcile loops for one member. Thread-safe.
 */
final class SessionWaker {
    private final Map<ClusterName, MemberSession> sessions;
    private final MemberStatusCache statusCache;
    private final AtomicBoolean wakeAll = new AtomicBoolean();
    private volatile @Nullable FederationSnapshot lastSnapshot;

    /**
     * @param sessions a live view of the running sessions
     */
    SessionWaker(Map<ClusterName, MemberSession> sessions, MemberStatusCache statusCache) {
        this.sessions = sessions;
        this.statusCache = statusCache;
    }

    /** Makes the next {@link #onStoreChanged} wake every session. */
    void invalidate() {
        wakeAll.set(true);
    }

    /**
     * Wakes the sessions whose inputs differ from the previous snapshot. Only one thread may call
     * it.
     */
    void onStoreChanged(FederationSnapshot snapshot) {
        FederationSnapshot before = lastSnapshot;
        lastSnapshot = snapshot;
        wake(
                wakeAll.getAndSet(false) || before == null
                        ? sessions.keySet()
                        : AffectedMembers.between(before, snapshot, statusCache.all()),
                MemberSession::wake);
    }

    /**
     * Wakes the apply loop of the member, and of other members that may be waiting for its
     * replicas.
     */
    void onViewChanged(ClusterName member, Set<ResourceKey> changedCopies) {
        wake(Set.of(member), MemberSession::wakeApplier);
        FederationSnapshot snapshot = lastSnapshot;
        if (snapshot != null && !changedCopies.isEmpty()) {
            wake(
                    AffectedMembers.hostingAnyOf(
                            changedCopies, snapshot.intents(), statusCache.all()),
                    MemberSession::wakeApplier);
        }
    }

    private void wake(Set<ClusterName> members, Consumer<MemberSession> signal) {
        members.stream().map(sessions::get).filter(Objects::nonNull).forEach(signal);
    }
}
