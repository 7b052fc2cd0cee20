package dev.portolan.propagation.runtime;

import dev.portolan.controller.Listeners;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.propagation.observe.LeaderContext;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Keeps a {@link MemberSession} for each member that has a connection, and probes it. */
final class HealthReconciler implements Reconciler<ClusterName> {
    private final LeaderContext leader;
    private final MemberConnectionRegistry connections;
    private final ClusterIdentities identities;
    private final Map<ClusterName, MemberSession> sessions;
    private final Listeners<ClusterName> cacheChanges;
    private final Listeners<ClusterName> earlyProbes = new Listeners<>();

    /** Guarded by this, like changes of the sessions. */
    private boolean ended;

    /**
     * @param sessions the running sessions, which this class adds and removes
     * @param cacheChanges gets each member whose caches have changed
     */
    HealthReconciler(
            LeaderContext leader,
            MemberConnectionRegistry connections,
            ClusterIdentities identities,
            Map<ClusterName, MemberSession> sessions,
            Listeners<ClusterName> cacheChanges) {
        this.leader = leader;
        this.connections = connections;
        this.identities = identities;
        this.sessions = sessions;
        this.cacheChanges = cacheChanges;
    }

    @Override
    public List<Subscription> subscribe(Consumer<ClusterName> enqueue) {
        List<Subscription> subscriptions =
                List.of(
                        connections.subscribe(enqueue),
                        earlyProbes.add(enqueue),
                        this::endAllSessions);
        connections.names().forEach(enqueue);
        return subscriptions;
    }

    @Override
    public ReconcileResult reconcile(ClusterName name) throws InterruptedException {
        Optional<MemberSession> session = updateSession(name);
        return session.isEmpty()
                ? ReconcileResult.DONE
                : ReconcileResult.after(session.get().prober().probeIfDue());
    }

    private synchronized Optional<MemberSession> updateSession(ClusterName name) {
        if (ended) {
            return Optional.empty();
        }
        if (Optional.ofNullable(sessions.get(name))
                .filter(session -> session.connection().isClosed())
                .isPresent()) {
            endSession(name);
        }
        switch (connections.find(name).orElse(null)) {
            case MemberConnectionRegistry.Open open -> {
                if (!sessions.containsKey(name)) {
                    sessions.put(
                            name,
                            MemberSession.of(
                                    open.connection(),
                                    leader,
                                    identities,
                                    () -> cacheChanges.publish(name),
                                    () -> earlyProbes.publish(name)));
                }
            }
            case MemberConnectionRegistry.Unusable failure -> markUnusable(name, failure);
            case null -> {
                endSession(name);
                leader.views().remove(name);
            }
        }
        return Optional.ofNullable(sessions.get(name));
    }

    private void markUnusable(ClusterName name, MemberConnectionRegistry.Unusable failure) {
        endSession(name);
        if (!failure.message().equals(leader.views().view(name).health().message())) {
            leader.recordOnMember(
                    name, EventSink.Severity.Warning, failure.reason().name(), failure.message());
        }
        leader.views().setUnusable(name, failure.reason(), failure.message());
    }

    private void endSession(ClusterName name) {
        Optional.ofNullable(sessions.remove(name)).ifPresent(MemberSession::close);
    }

    private synchronized void endAllSessions() {
        ended = true;
        Set.copyOf(sessions.keySet()).forEach(this::endSession);
    }
}
