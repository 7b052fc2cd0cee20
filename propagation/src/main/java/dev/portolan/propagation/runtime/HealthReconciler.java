package dev.portolan.propagation.runtime;

import dev.portolan.controller.Listeners;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.members.health.MemberProber;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.propagation.observe.LeaderContext;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Keeps a {@link MemberSession} for each member that has a connection, and probes it. */
final class HealthReconciler implements Reconciler<ClusterName> {
    private final LeaderContext leader;
    private final MemberConnectionRegistry connections;
    private final ClusterIdentities identities;
    private final MemberSessions sessions;
    private final MembersHost host;
    private final Listeners<ClusterName> earlyProbes = new Listeners<>();

    private final StartQueue starts;

    /** Guarded by this, like changes of the sessions. */
    private boolean ended;

    HealthReconciler(
            LeaderContext leader,
            MemberConnectionRegistry connections,
            ClusterIdentities identities,
            MemberSessions sessions,
            MembersHost host) {
        this.leader = leader;
        this.connections = connections;
        this.identities = identities;
        this.sessions = sessions;
        this.host = host;
        starts = new StartQueue(host.ticker(), earlyProbes::publish);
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
        if (session.isEmpty()) {
            starts.finish(name);
            return ReconcileResult.DONE;
        }
        MemberProber prober = session.get().prober();
        boolean wasVerified = prober.isIdentityVerified();
        Duration delay = prober.probeIfDue();
        if (session.get().observer().isCurrent()
                || leader.views().view(name).health().hasFailedProbe()) {
            starts.finish(name);
        }
        if (!wasVerified && prober.isIdentityVerified()) {
            sessions.verifications.publish(name);
        }
        return ReconcileResult.after(delay);
    }

    private synchronized Optional<MemberSession> updateSession(ClusterName name) {
        if (ended) {
            return Optional.empty();
        }
        if (Optional.ofNullable(sessions.byMember.get(name))
                .filter(session -> session.connection().isClosed())
                .isPresent()) {
            endSession(name);
        }
        switch (connections.find(name).orElse(null)) {
            case MemberConnectionRegistry.Open open -> {
                if (!sessions.byMember.containsKey(name)) {
                    sessions.byMember.put(
                            name,
                            MemberSession.of(
                                    open.connection(),
                                    leader,
                                    identities,
                                    host,
                                    () -> starts.tryStart(name),
                                    () -> sessions.cacheChanges.publish(name),
                                    sessions.portObjects::publish,
                                    () -> earlyProbes.publish(name)));
                }
            }
            case MemberConnectionRegistry.Unusable failure -> markUnusable(name, failure);
            case null -> {
                endSession(name);
                leader.views().remove(name);
            }
        }
        return Optional.ofNullable(sessions.byMember.get(name));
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
        Optional.ofNullable(sessions.byMember.remove(name)).ifPresent(MemberSession::close);
    }

    private synchronized void endAllSessions() {
        ended = true;
        Set.copyOf(sessions.byMember.keySet()).forEach(this::endSession);
    }
}
