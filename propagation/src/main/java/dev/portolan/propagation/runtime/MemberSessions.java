package dev.portolan.propagation.runtime;

import dev.portolan.controller.Listeners;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The leader's running sessions, which {@link HealthReconciler} adds and removes. Thread-safe. */
final class MemberSessions {
    final Map<ClusterName, MemberSession> byMember = new ConcurrentHashMap<>();

    /** Announces each member whose caches have changed. */
    final Listeners<ClusterName> cacheChanges = new Listeners<>();

    /** Announces each member whose connection has just passed the check of its identity. */
    final Listeners<ClusterName> verifications = new Listeners<>();

    /**
     * Returns the connection for writes to a member. New credentials may lead to another cluster,
     * while the member still counts as Ready.
     *
     * @throws MemberException unless the connection is known to lead to the cluster that joined
     */
    MemberConnection verifiedConnection(ClusterName member) {
        return Optional.ofNullable(byMember.get(member))
                .filter(session -> session.prober().isIdentityVerified())
                .map(MemberSession::connection)
                .orElseThrow(() ->
                        new MemberException(
                                member,
                                MemberException.Reason.UNREACHABLE,
                                "its identity has not been checked on the current connection yet"));
    }
}
