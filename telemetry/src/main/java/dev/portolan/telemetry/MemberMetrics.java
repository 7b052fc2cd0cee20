package dev.portolan.telemetry;

import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberAlert;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.telemetry.GaugeSamples.Family;

import io.prometheus.metrics.model.snapshots.Labels;

import java.util.Comparator;

/** The gauges {@code portolan_member_*}, from the status of a MemberCluster. */
final class MemberMetrics {
    private static final Family READY =
            new Family(
                    "portolan_member_ready",
                    "1 if the control cluster can observe and change the member.");
    private static final Family LOST =
            new Family(
                    "portolan_member_lost",
                    "1 if the member shows no sign of life, which starts a failover.");
    private static final Family SUSPENDED =
            new Family("portolan_member_suspended", "1 if propagation to the member is suspended.");
    private static final Family STRAYS =
            new Family(
                    "portolan_member_stray_copies",
                    "Copies that nothing places in the member and no recorded cause removes, up to"
                            + " 500.");
    private static final Family AGENT_READY =
            new Family(
                    "portolan_member_agent_ready", "1 if the member's agent renews its heartbeat.");
    private static final Family UNREACHABLE_PEERS =
            new Family(
                    "portolan_member_unreachable_peers",
                    "Members that do not answer this member's probes.");
    private static final Family ALLOCATABLE =
            new Family(
                    "portolan_member_allocatable",
                    "CPU cores or memory bytes of the member's ready nodes.");
    private static final Family FREE =
            new Family("portolan_member_free", "CPU cores or memory bytes that no pod requests.");

    private static final Family ALERTS =
            new Family(
                    "portolan_member_alerts",
                    "AlertPolicies that match a firing alert about the member.");

    private static final Family ROUND_TRIP =
            new Family(
                    "portolan_member_round_trip_seconds",
                    "Median round-trip time to each of the first three peers by name.");

    private static final Family CREDENTIAL_EXPIRY =
            new Family(
                    "portolan_member_credential_expiry_timestamp_seconds",
                    "Unix time at which a member's token or certificate expires.");
    private static final Family CREDENTIAL_WARNING =
            new Family(
                    "portolan_member_credential_warning_timestamp_seconds",
                    "Unix time from which that credential should have been replaced.");

    /** Enough to tell a slow member from a slow peer, without a series for every pair. */
    private static final int MAX_PEERS = 3;

    private MemberMetrics() {}

    static void add(GaugeSamples samples, MemberCluster member) {
        Labels labels = Labels.of("member", member.name().value());
        samples.add(READY, labels, member.isReady());
        samples.add(SUSPENDED, labels, member.spec().suspend());
        samples.add(STRAYS, labels, member.status().strays().size());
        samples.add(LOST, labels, member.wasEverReady() && member.lostSince().isPresent());
        member.condition(MemberCluster.AGENT_READY)
                .filter(condition -> !condition.reason().equals("NoAgent"))
                .ifPresent(condition -> samples.add(AGENT_READY, labels, condition.isTrue()));
        samples.add(UNREACHABLE_PEERS, labels, member.status().unreachable().size());
        for (MemberCredential credential : member.status().credentials()) {
            Labels named = labels.add("credential", credential.name());
            samples.add(CREDENTIAL_EXPIRY, named, (double) credential.expires().getEpochSecond());
            samples.add(
                    CREDENTIAL_WARNING, named, (double) credential.warnAfter().getEpochSecond());
        }
        for (MemberAlert.State state : MemberAlert.State.values()) {
            samples.add(
                    ALERTS,
                    labels.add("state", state.name()),
                    (double)
                            member.status().alerts().stream()
                                    .filter(alert -> alert.state() == state)
                                    .count());
        }
        member.status().latency().stream()
                .sorted(Comparator.comparing(LatencySample::to))
                .limit(MAX_PEERS)
                .forEach(sample ->
                        samples.add(
                                ROUND_TRIP,
                                labels.add("peer", sample.to().value()),
                                sample.p50Millis() / 1000));
        addResources(samples, ALLOCATABLE, labels, member.status().allocatable(), 1);
        for (NodeShape shape : member.status().nodeShapes()) {
            addResources(samples, FREE, labels, shape.free(), shape.count());
        }
    }

    private static void addResources(
            GaugeSamples samples,
            Family family,
            Labels labels,
            ResourceVector amount,
            double count) {
        samples.add(family, labels.add("resource", "cpu"), count * amount.cpu().value() / 1000);
        samples.add(family, labels.add("resource", "memory"), count * amount.memory().value());
    }
}
