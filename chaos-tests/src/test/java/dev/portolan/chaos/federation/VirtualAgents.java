package dev.portolan.chaos.federation;

import com.google.common.collect.Sets;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.agent.SimulatedAgent;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The agents in the members: heartbeats, reports about peers, and the fencing simulation's volume
 * agents for the one protected application.
 */
final class VirtualAgents implements SimulatedAgent.Environment {
    private static final ResourceKey GROUP =
            new ResourceKey(
                    ResourceType.VOLUME_GROUPS, Manifests.PROTECTED.namespace(), "orders-data");
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration VOLUME_INTERVAL = Duration.ofSeconds(4);

    private final Map<ClusterName, VirtualMember> members = new TreeMap<>();
    private final Map<ClusterName, SimulatedAgent> agents = new TreeMap<>();
    private final FederationClock clock;
    private final WriteLedger ledger;
    private final RandomGenerator random;

    VirtualAgents(List<VirtualMember> fleet, FederationClock clock, WriteLedger ledger, long seed) {
        this.clock = clock;
        this.ledger = ledger;
        random = new Random(seed);
        fleet.forEach(member -> members.put(member.name, member));
    }

    void start() {
        for (VirtualMember member : members.values()) {
            clock.every(HEARTBEAT_INTERVAL, () -> report(member));
            clock.every(VOLUME_INTERVAL, () -> runVolumeAgent(member));
        }
    }

    private void report(VirtualMember member) {
        if (member.has(VirtualMember.Fault.POWER_OFF)) {
            return;
        }
        member.put(
                AgentObjects.HEARTBEAT,
                lease -> lease.withObject("/spec").put("renewTime", clock.instant().toString()));
        List<LatencySample> latency = new ArrayList<>();
        List<ClusterName> unreachable = new ArrayList<>();
        for (ClusterName peer : Sets.difference(members.keySet(), Set.of(member.name))) {
            if (areConnected(member.name, peer)) {
                latency.add(
                        new LatencySample(
                                peer,
                                10,
                                10,
                                100,
                                clock.instant().truncatedTo(ChronoUnit.MINUTES)));
            } else {
                unreachable.add(peer);
            }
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
        Optional<StoredObject> group = member.get(GROUP);
        if (group.isEmpty()) {
            agents.remove(member.name);
            return;
        }
        SimulatedAgent agent =
                agents.computeIfAbsent(member.name, name -> new SimulatedAgent(name, this, 1));
        if (member.has(VirtualMember.Fault.POWER_OFF)) {
            agent.restart();
            return;
        }
        VolumeGroup.Spec spec = specOf(group.get());
        for (VolumeGroup.ClaimStorage storage : spec.storage()) {
            var claim =
                    new ResourceKey(ResourceType.VOLUME_CLAIMS, GROUP.namespace(), storage.claim());
            if (spec.role() == VolumeGroup.Role.Primary && member.get(claim).isEmpty()) {
                member.put(claim, root -> root.set("spec", storage.toClaimSpec()));
            }
        }
        agent.applySpec(spec);
        agent.tick();
        member.update(
                group.get(),
                root -> root.set("status", Json.tree(agent.volumeGroup().orElseThrow().status())));
    }

    private static VolumeGroup.Spec specOf(StoredObject group) {
        return group.content().decodeCached(VolumeGroup.class, VolumeGroup::read).spec();
    }

    private boolean areConnected(ClusterName from, ClusterName to) {
        return members.get(from).reachesPeers() && members.get(to).reachesPeers();
    }

    /** Returns the members whose write gate is open. */
    List<ClusterName> writers() {
        return agents.keySet().stream()
                .filter(name ->
                        agents.get(name).isWritable()
                                && !members.get(name).has(VirtualMember.Fault.POWER_OFF))
                .toList();
    }

    @Override
    public long nowMillis() {
        return clock.elapsed().toMillis();
    }

    /** The acts inject all faults, so the agents add none. */
    @Override
    public boolean isFaultFree() {
        return true;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void schedule(long delayMillis, Runnable action) {
        clock.after(Duration.ofMillis(delayMillis), action);
    }

    @Override
    public void send(ClusterName from, ClusterName to, Consumer<SimulatedAgent> delivery) {
        schedule(
                5,
                () -> {
                    if (agents.containsKey(to) && areConnected(from, to)) {
                        // A witness reads its VolumeGroup from the API server for each vote.
                        members.get(to)
                                .get(GROUP)
                                .ifPresent(group -> {
                                    agents.get(to).applySpec(specOf(group));
                                    delivery.accept(agents.get(to));
                                });
                    }
                });
    }

    @Override
    public void checkGates() {
        ledger.checkWriters(writers());
    }

    @Override
    public void onWrite(ClusterName member, long epoch, int value) {
        ledger.recordWrite(member, epoch, value);
    }

    @Override
    public void onSnapshot(Generation number, int writes) {
        // The ledger compares the content at a promotion instead.
    }

    @Override
    public void onPromotion(ClusterName member, long epoch, List<Integer> content) {
        ledger.recordPromotion(member, epoch, content);
    }
}
