package dev.portolan.chaos.federation;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.agent.SimulatedAgent;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The fencing simulation's volume agents for one volume group, in all members. */
final class VirtualVolumeGroup implements SimulatedAgent.Environment {
    final WriteLedger ledger;

    private final ResourceKey key;
    private final Map<ClusterName, VirtualMember> members;
    private final FederationClock clock;
    private final RandomGenerator random;
    private final Map<ClusterName, SimulatedAgent> agents = new TreeMap<>();

    /** The agents whose VolumeGroup is gone. Their nodes still have the snapshots. */
    private final Map<ClusterName, SimulatedAgent> retired = new TreeMap<>();

    private final Map<Generation, Integer> writesBySnapshot = new HashMap<>();

    /** The UID that each agent has last seen of each claim. */
    private final Table<SimulatedAgent, ResourceKey, String> volumes = HashBasedTable.create();

    VirtualVolumeGroup(
            ResourceKey key,
            Map<ClusterName, VirtualMember> members,
            FederationClock clock,
            WriteLedger ledger,
            RandomGenerator random) {
        this.key = key;
        this.members = members;
        this.clock = clock;
        this.ledger = ledger;
        this.random = random;
    }

    void runAgent(VirtualMember member) {
        Optional<StoredObject> group = member.get(key);
        if (group.isEmpty()) {
            retire(member);
            return;
        }
        VolumeGroup.Spec spec = specOf(group.get());
        SimulatedAgent agent = agents.computeIfAbsent(member.name, _ -> startAgent(member, spec));
        agent.applySpec(spec);
        if (member.has(VirtualMember.Fault.POWER_OFF)) {
            agent.restart();
            return;
        }
        if (spec.role() == VolumeGroup.Role.Primary) {
            spec.storage().forEach(storage -> mount(member, agent, storage));
        }
        agent.tick();
        VolumeGroupStatus status = agent.volumeGroup().orElseThrow().status();
        if (!status.equals(VolumeGroup.read(group.get().content()).status())) {
            member.update(group.get(), root -> root.set("status", Json.tree(status)));
        }
    }

    private void retire(VirtualMember member) {
        SimulatedAgent agent = agents.remove(member.name);
        if (agent != null && !agent.hasNoSnapshot()) {
            agent.restart();
            retired.put(member.name, agent);
            VolumeGroup last = agent.volumeGroup().orElseThrow();
            var status =
                    new RetainedCopy.Status(
                            member.name,
                            "",
                            last.spec().group(),
                            last.status().retained().points(),
                            1,
                            clock.instant().plus(Duration.ofDays(7)),
                            Optional.of(RetainedCopy.SignedGrant.of(last.spec())));
            member.put(retainedCopy(member), root -> root.set("status", Json.tree(status)));
        }
        member.get(retainedCopy(member))
                .filter(copy -> copy.content().at("spec", "purge").asBoolean())
                .ifPresent(_ -> dropRetainedCopy(member));
    }

    /** A node takes its snapshots back if the VolumeGroup returns under the same grant. */
    private SimulatedAgent startAgent(VirtualMember member, VolumeGroup.Spec spec) {
        SimulatedAgent former = retired.get(member.name);
        if (former == null
                || !former.volumeGroup().orElseThrow().spec().epoch().equals(spec.epoch())
                || !former.volumeGroup().orElseThrow().spec().primary().equals(spec.primary())) {
            return new SimulatedAgent(member.name, GroupName.parse(spec.group()), this, 1);
        }
        dropRetainedCopy(member);
        return former;
    }

    private void dropRetainedCopy(VirtualMember member) {
        retired.remove(member.name);
        member.delete(retainedCopy(member));
    }

    private ResourceKey retainedCopy(VirtualMember member) {
        return ResourceKey.of(ResourceType.RETAINED_COPIES, member.name + "." + key.name());
    }

    private void mount(
            VirtualMember member, SimulatedAgent agent, VolumeGroup.ClaimStorage storage) {
        var claim = new ResourceKey(ResourceType.VOLUME_CLAIMS, key.namespace(), storage.claim());
        if (member.get(claim).isEmpty()) {
            member.put(claim, root -> root.set("spec", storage.toClaimSpec()));
        }
        String uid = member.get(claim).orElseThrow().content().uid();
        String former = volumes.put(agent, claim, uid);
        // Without a snapshot, there is nothing that a new volume could displace.
        if (former != null && !former.equals(uid) && !agent.hasNoSnapshot()) {
            agent.replaceVolume();
            ledger.recordLostVolume();
        }
    }

    private static VolumeGroup.Spec specOf(StoredObject group) {
        return VolumeGroup.read(group.content()).spec();
    }

    boolean isFenced(ClusterName member) {
        return !agents.isEmpty()
                && (ledger.isFenced(member)
                        || (agents.containsKey(member) && !agents.get(member).isWritable()));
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
    public long jumpedMillis() {
        return clock.jumped().toMillis();
    }

    @Override
    public boolean isFaultFree() {
        return true;
    }

    @Override
    public long snapshotIntervalMillis(VolumeGroup.Spec spec) {
        return TimeUnit.SECONDS.toMillis(spec.intervalSeconds());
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
                    if (agents.containsKey(to) && members.get(from).reaches(members.get(to))) {
                        // A witness reads its VolumeGroup from the API server for each vote.
                        members.get(to)
                                .get(key)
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
        writesBySnapshot.put(number, writes);
    }

    @Override
    public void onPromotion(ClusterName member, long epoch, List<Integer> content) {
        Optional<Integer> snapshot =
                agents.get(member)
                        .volumeGroup()
                        .flatMap(group -> group.spec().promote())
                        .map(writesBySnapshot::get);
        ledger.recordPromotion(member, epoch, content, snapshot);
    }
}
