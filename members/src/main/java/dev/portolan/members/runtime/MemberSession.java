package dev.portolan.members.runtime;

import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.observe.ClusterIdentities;
import dev.portolan.members.observe.HealthEvents;
import dev.portolan.members.observe.LeaderContext;
import dev.portolan.members.observe.MemberObserver;
import dev.portolan.members.observe.MemberProber;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * The leader's watches of one member cluster, and the thread that probes its health. The prober
 * restarts after an unexpected exception.
 */
final class MemberSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSession.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final MemberObserver observer;
    private final MemberProber prober;
    private final Thread probing;

    /**
     * Starts to probe.
     *
     * @param onChange called when the member should be observed again; must not block
     */
    MemberSession(
            MemberConnection connection,
            LeaderContext leader,
            ClusterIdentities identities,
            Runnable onChange) {
        ClusterName member = connection.member();
        HealthEvents.Recorder events =
                (severity, reason, message) ->
                        leader.recordOnMember(member, severity, reason, message);
        observer =
                new MemberObserver(
                        connection,
                        leader.views(),
                        leader.federation(),
                        leader.options(),
                        leader.clock(),
                        (reason, message) ->
                                events.record(EventSink.Severity.Warning, reason, message),
                        onChange);
        ResourceStore store = leader.store();
        prober =
                new MemberProber(
                        connection,
                        leader.views(),
                        observer,
                        identities,
                        leader.options(),
                        leader.clock(),
                        () ->
                                store.get(MemberCluster.key(member), ReadConsistency.LOCAL)
                                        .map(object -> MemberCluster.read(object.content())),
                        events);
        Duration backoff = leader.options().maxBackoff();
        probing =
                Thread.ofVirtual().name("member-" + member + "-probe").start(() -> probe(backoff));
    }

    MemberObserver observer() {
        return observer;
    }

    private void probe(Duration backoff) {
        try {
            while (true) {
                try {
                    prober.run();
                } catch (RuntimeException e) {
                    LOG.error(
                            "event=member-loop-failed loop={}",
                            Thread.currentThread().getName(),
                            e);
                    Thread.sleep(backoff);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=member-loop-stopped loop={}", Thread.currentThread().getName());
        }
    }

    @Override
    public void close() {
        probing.interrupt();
        try {
            if (!probing.join(CLOSE_TIMEOUT)) {
                LOG.warn("event=member-loop-stop-slow loop={}", probing.getName());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        prober.close();
        observer.close();
    }
}
