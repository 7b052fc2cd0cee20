package dev.portolan.chaos.federation;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeDrill;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The agents in the members: heartbeats, reports about peers, and the volume agents. */
final class VirtualAgents {

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);

    /**
     * Divides the period of the requests to witnesses. Late ones would need the control cluster's
     * vote.
     */
    private static final Duration VOLUME_INTERVAL = Duration.ofMillis(2500);

    private final Map<ClusterName, VirtualMember> members = new TreeMap<>();
    private final Map<ResourceKey, VirtualVolumeGroup> groups = new TreeMap<>();

    /** The last sample of each pair. An agent keeps it while the peer does not answer. */
    private final Table<ClusterName, ClusterName, LatencySample> samples = TreeBasedTable.create();

    private final FederationClock clock;
    private final UserIntent intent;
    private final RandomGenerator random;

    VirtualAgents(FederationClock clock, UserIntent intent, long seed) {
        this.clock = clock;
        this.intent = intent;
        random = new Random(seed);
    }

    void start(VirtualMember member) {
        members.put(member.name, member);
        clock.every(HEARTBEAT_INTERVAL, () -> report(member));
        clock.every(VirtualSummaryAgent.INTERVAL, new VirtualSummaryAgent(member)::step);
        clock.every(VOLUME_INTERVAL, () -> runVolumeAgent(member));
    }

    private void report(VirtualMember member) {
        if (member.has(VirtualMember.Fault.POWER_OFF)) {
            return;
        }
        member.put(
                AgentObjects.HEARTBEAT,
                lease -> lease.withObject("/spec").put("renewTime", clock.instant().toString()));

        List<ClusterName> unreachable = new ArrayList<>();
        for (ClusterName peer : Sets.difference(members.keySet(), Set.of(member.name))) {
            if (member.reaches(members.get(peer))) {
                int millis = member.latencyMillis + members.get(peer).latencyMillis;
                samples.put(
                        member.name,
                        peer,
                        new LatencySample(
                                peer,
                                millis,
                                millis,
                                100,
                                clock.instant().truncatedTo(ChronoUnit.MINUTES)));
            } else {
                unreachable.add(peer);
            }
        }
        List<LatencySample> latency = List.copyOf(samples.row(member.name).values());
        if (member.lies) {
            unreachable.clear();
        }
        member.put(
                AgentObjects.REPORT,
                report ->
                        report.withObject("/data")
                                .put(AgentObjects.LATENCY_KEY, Json.array(latency).toString())
                                .put(
                                        AgentObjects.UNREACHABLE_KEY,
                                        Json.array(unreachable).toString()));
    }

    private void runVolumeAgent(VirtualMember member) {
        if (member.lies) {
            return;
        }
        for (StoredObject group : member.list(ResourceType.VOLUME_GROUPS)) {
            groups.computeIfAbsent(
                    group.key(),
                    key ->
                            new VirtualVolumeGroup(
                                    key, members, clock, new WriteLedger(intent), random));
        }
        groups.values().forEach(group -> group.runAgent(member));
        if (!member.has(VirtualMember.Fault.POWER_OFF)) {
            member.list(ResourceType.VOLUME_DRILLS)
                    .forEach(drill -> restoreForDrill(member, drill));
        }
    }

    private void restoreForDrill(VirtualMember member, StoredObject stored) {
        VolumeDrill drill = VolumeDrill.read(stored.content());
        if (drill.status().groups().isEmpty()) {
            var restore =
                    new VolumeDrill.Restore(clock.instant(), Optional.of(clock.instant()), "");
            var status =
                    new VolumeDrill.Status(
                            Maps.transformValues(drill.spec().groups(), _ -> restore));
            member.update(stored, root -> root.set("status", Json.tree(status)));
        }
    }

    /** Returns the members in which a write gate is open. */
    List<ClusterName> writers() {
        return groups.values().stream()
                .flatMap(group -> group.writers().stream())
                .distinct()
                .toList();
    }

    /** Returns true if another member has been promoted last. */
    boolean isFenced(ClusterName member) {
        return groups.values().stream().anyMatch(group -> group.isFenced(member));
    }

    void recordStatus(ProtectedApplication.Status status) {
        groups.values().forEach(group -> group.ledger.recordStatus(status));
    }

    void recordSuccessOfRestore(List<ClusterName> joined) {
        groups.values().forEach(group -> group.ledger.recordSuccessOfRestore(joined));
    }

    void recordObsoleteVolume(ClusterName member) {
        groups.values().forEach(group -> group.ledger.recordObsoleteVolume(member));
    }
}
