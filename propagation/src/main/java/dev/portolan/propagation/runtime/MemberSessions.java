package dev.portolan.propagation.runtime;

import dev.portolan.controller.Listeners;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.apply.RemovalGate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The leader's running sessions, which {@link HealthReconciler} adds and removes. As a port, it
 * reaches only members whose identity has been checked. Thread-safe.
 */
final class MemberSessions implements MemberPort {
    final Map<ClusterName, MemberSession> byMember = new ConcurrentHashMap<>();

    /** Announces each member whose caches have changed. */
    final Listeners<ClusterName> cacheChanges = new Listeners<>();

    /** Announces each member whose connection has just passed the check of its identity. */
    final Listeners<ClusterName> verifications = new Listeners<>();

    final Listeners<ResourceKey> portObjects = new Listeners<>();

    private final MemberWriteObserver writes;

    MemberSessions(MemberWriteObserver writes) {
        this.writes = writes;
    }

    /**
     * Returns the connection for writes to a member. New credentials may lead to another cluster,
     * while the member still counts as Ready.
     *
     * @throws MemberException unless the connection is known to lead to the cluster that joined
     */
    MemberConnection verifiedConnection(ClusterName member) {
        return verified(member)
                .map(MemberSession::connection)
                .orElseThrow(() ->
                        MemberException.unreachable(
                                member,
                                "its identity has not been checked on the current connection yet"));
    }

    private Optional<MemberSession> verified(ClusterName member) {
        return Optional.ofNullable(byMember.get(member))
                .filter(session -> session.prober().isIdentityVerified());
    }

    @Override
    public boolean isConnected(ClusterName member) {
        return verified(member).isPresent();
    }

    @Override
    public Optional<Document> get(ClusterName member, ResourceKey key) {
        return verifiedConnection(member).get(key);
    }

    @Override
    public List<Document> list(
            ClusterName member,
            ResourceType type,
            Namespace namespace,
            Map<String, String> labels) {
        return verifiedConnection(member).list(type, namespace, labels);
    }

    @Override
    public Document apply(ClusterName member, Document object, Term term) {
        return verifiedConnection(member).apply(object, term, MemberConnection.WriteGuard.NONE);
    }

    @Override
    public void delete(ClusterName member, ResourceKey key, RemovalCause cause, Term term) {
        new RemovalGate(verifiedConnection(member), term, writes)
                .delete(key, cause, MemberConnection.WriteGuard.NONE);
    }

    @Override
    public Optional<Map<ResourceKey, Document>> cached(ClusterName member, ResourceType type) {
        return verified(member).flatMap(session -> session.observer().cached(type));
    }

    @Override
    public ResourceStore.Subscription subscribe(Consumer<ResourceKey> listener) {
        return portObjects.add(listener);
    }
}
