package dev.portolan.members.health;

import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.Condition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Turns changes of a member's health into events and log lines. An outage logs one line when it
 * begins and one when it ends; the steps between are events only. Safe for use by many threads.
 */
public final class HealthEvents {
    private static final Logger LOG = LoggerFactory.getLogger(HealthEvents.class);

    /** Records an event about the MemberCluster without blocking. */
    @FunctionalInterface
    public interface Recorder {
        void record(EventSink.Severity severity, String reason, String message);
    }

    private final ClusterName member;
    private final Recorder recorder;

    /** The last reason of each condition type. */
    private final Map<String, String> lastReasons = new HashMap<>();

    private Optional<Boolean> ready;
    private String reportProblem = "";

    /**
     * @param stored the stored MemberCluster; its existing conditions cause no new events
     */
    HealthEvents(ClusterName member, Optional<MemberCluster> stored, Recorder recorder) {
        this.member = member;
        this.recorder = recorder;
        ready =
                stored.flatMap(cluster -> cluster.condition(MemberCluster.READY))
                        .map(Condition::isTrue);
        stored.stream()
                .flatMap(cluster -> cluster.status().conditions().stream())
                .forEach(condition -> lastReasons.put(condition.type(), condition.reason()));
    }

    synchronized void onProbe(MemberHealth health) {
        if (health.ready().isEmpty()) {
            return;
        }
        boolean isReady = health.ready().get();
        if (!health.ready().equals(ready)) {
            ready = health.ready();
            if (isReady) {
                LOG.info("event=member-ready member={}", member);
            } else {
                LOG.warn(
                        "event=member-not-ready member={} reason={} message=\"{}\"",
                        member,
                        health.reason(),
                        health.message());
            }
        }
        recordIfChanged(
                MemberCluster.READY,
                !isReady && health.liveness() != ProbeLiveness.ANSWERING,
                health.reason(),
                health.message());
        if (isReady) {
            Condition agent = health.agent().condition(Instant.EPOCH);
            recordIfChanged(
                    agent.type(),
                    health.agent().reason() == AgentHealth.Reason.HeartbeatLost,
                    agent.reason(),
                    agent.message());
        }
    }

    /**
     * Records a change of the Serving condition, which explains why the workloads of a member that
     * is not Ready stay or move.
     */
    synchronized void onStoredStatus(MemberCluster cluster) {
        if (cluster.isReady()) {
            lastReasons.remove(MemberCluster.SERVING);
        } else {
            cluster.condition(MemberCluster.SERVING)
                    .ifPresent(serving ->
                            recordIfChanged(
                                    serving.type(),
                                    !serving.isTrue(),
                                    serving.reason(),
                                    serving.message()));
        }
    }

    synchronized void onAgentReport(String problem) {
        if (!problem.isEmpty() && !problem.equals(reportProblem)) {
            recorder.record(EventSink.Severity.Warning, "ReportQuarantined", problem);
        }
        reportProblem = problem;
    }

    private void recordIfChanged(String type, boolean warning, String reason, String message) {
        if (!reason.equals(lastReasons.put(type, reason))) {
            recorder.record(
                    warning ? EventSink.Severity.Warning : EventSink.Severity.Normal,
                    reason,
                    message);
        }
    }
}
