package dev.portolan.propagation.runtime;

import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.members.health.HealthEvents;
import dev.portolan.members.health.MemberProber;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberObserver;
import dev.portolan.propagation.pause.LeaderLeaseRenewer;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The leader's watches of one member cluster and its health probe, over one connection. */
record MemberSession(MemberConnection connection, MemberObserver observer, MemberProber prober)
        implements AutoCloseable {
    /**
     * Creates a session, which starts its watches in its first probe. The callbacks must not block.
     *
     * @param mayList returns true if the watches may start
     * @param observe called when the member should be observed again
     * @param portObjects receives the changes of {@link MemberObserver#cached}
     * @param probe called when the member should be probed early
     */
    static MemberSession of(
            MemberConnection connection,
            LeaderContext leader,
            ClusterIdentities identities,
            MembersHost host,
            BooleanSupplier mayList,
            Runnable observe,
            Consumer<ResourceKey> portObjects,
            Runnable probe) {
        ClusterName member = connection.member();
        HealthEvents.Recorder events =
                (severity, reason, message) ->
                        leader.recordOnMember(member, severity, reason, message);
        Supplier<Optional<MemberCluster>> stored =
                () ->
                        leader.store()
                                .localContent(MemberCluster.key(member))
                                .map(MemberCluster::read);
        var observer =
                new MemberObserver(
                        connection,
                        stored.get(),
                        leader.views(),
                        leader.federation(),
                        leader.options(),
                        leader.clock(),
                        host.reads(),
                        (reason, message) ->
                                events.record(EventSink.Severity.Warning, reason, message),
                        mayList,
                        observe,
                        portObjects);

        return new MemberSession(
                connection,
                observer,
                new MemberProber(
                        connection,
                        leader.views().cacheUsage(),
                        observer,
                        // No write may reach the member before its lease has been checked.
                        (name, id) ->
                                identities
                                        .tryClaim(name, id)
                                        .filter(holder ->
                                                !holder.equals(name)
                                                        || LeaderLeaseRenewer.tryCheck(
                                                                leader, connection)),
                        leader.options(),
                        leader.clock(),
                        host.ticker(),
                        stored,
                        events,
                        probe));
    }

    @Override
    public void close() {
        prober.close();
        observer.close();
    }
}
