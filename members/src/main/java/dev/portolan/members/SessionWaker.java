package dev.portolan.members;

import dev.portolan.members.observe.FleetBoard;
import dev.portolan.members.report.FederationPicture;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Wakes the member sessions that are affected by a change in the store or in a member's observed state. Thread-safe.
 */
final class SessionWaker {
    private final Map<ClusterName, MemberSession> sessions;
    private final FleetBoard board;
    private final AtomicBoolean wakeAll = new AtomicBoolean();
    private volatile @Nullable FederationPicture last;

    /**
     * @param sessions a live view of the running sessions
     */
    SessionWaker(Map<ClusterName, MemberSession> sessions, FleetBoard board) {
        this.sessions = sessions;
        this.board = board;
    }

    /** Makes the next {@link #storeChanged} wake every session. */
    void invalidate() {
        wakeAll.set(true);
    }

    /**
 * Wakes the sessions whose inputs differ from the previous snapshot. Only one thread may call it.
 */
    void storeChanged(FederationPicture picture) {
        FederationPicture before = last;
        last = picture;
        wake(
                wakeAll.getAndSet(false) || before == null
                        ? sessions.keySet()
                        : AffectedMembers.between(before, picture, board.all()),
                MemberSession::raise);
    }

    /**
 * Wakes the apply loop of the member, and of other members that may be waiting for its replicas.
 */
    void viewChanged(ClusterName member, Set<ResourceKey> changedCopies) {
        wake(Set.of(member), MemberSession::raiseApply);
        FederationPicture picture = last;
        if (picture != null && !changedCopies.isEmpty()) {
            wake(
                    AffectedMembers.involvedWith(changedCopies, picture.intents(), board.all()),
                    MemberSession::raiseApply);
        }
    }

    private void wake(Set<ClusterName> members, Consumer<MemberSession> signal) {
        members.stream().map(sessions::get).filter(Objects::nonNull).forEach(signal);
    }
}
