package dev.portolan.chaos.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A scenario in which members join, workloads are placed, and members and nodes fail and recover,
 * while users keep changing workloads and policies.
 */
public final class JoinPlaceLoseRecover implements SimulationScenario {
    private static final Duration JOIN_PHASE = Duration.ofSeconds(30);
    private static final int PLACEMENT_PHASE_STEPS = 25;
    private static final int FAULT_PHASE_STEPS = 40;
    private static final int MAX_OUTAGE_SECONDS = 120;

    @Override
    public String name() {
        return "join-place-lose-recover";
    }

    @Override
    public void run(PlacementSimulation.World world) {
        RandomGenerator random = world.random();
        int memberCount = 3 + random.nextInt(4);
        for (int i = 0; i < memberCount; i++) {
            MemberModel member = randomMember("m" + i, random);
            world.clock()
                    .scheduleAfter(
                            Duration.ofMillis(random.nextInt((int) JOIN_PHASE.toMillis())),
                            () -> {
                                world.trace().add(member.name + " joins");
                                world.fleet().join(member);
                                assignLatencies(world, member);
                            });
        }
        world.clock().advance(JOIN_PHASE);
        for (int i = 0; i < PLACEMENT_PHASE_STEPS; i++) {
            makeUserChange(world);
        }
        for (int i = 0; i < FAULT_PHASE_STEPS; i++) {
            injectFaults(world);
            makeUserChange(world);
        }
        recover(world);
    }

    private static void makeUserChange(PlacementSimulation.World world) {
        world.users()
                .makeRandomChange(
                        world.fleet().members().stream().map(member -> member.name).toList());
        world.clock().advance(Duration.ofMillis(world.random().nextInt(5_000)));
    }

    private static MemberModel randomMember(String name, RandomGenerator random) {
        List<String> providers = MemberModel.PROVIDERS;
        MemberModel member =
                new MemberModel(
                        new ClusterName(name), providers.get(random.nextInt(providers.size())));
        int nodeCount = 1 + random.nextInt(4);
        for (int i = 0; i < nodeCount; i++) {
            member.addNode(nodeCapacity(2 + random.nextInt(7)));
        }
        return member;
    }

    private static ResourceVector nodeCapacity(int cores) {
        return new ResourceVector(
                Millicores.ofCores(cores),
                Bytes.ofGibi(2L * cores),
                Bytes.ofGibi(100),
                30,
                Map.of());
    }

    private static void assignLatencies(PlacementSimulation.World world, MemberModel member) {
        for (MemberModel other : world.fleet().members()) {
            if (other != member) {
                double millis = 1 + world.random().nextInt(200);
                member.latencyMillis.put(other.name, millis);
                other.latencyMillis.put(member.name, millis);
            }
        }
    }

    private static void injectFaults(PlacementSimulation.World world) {
        RandomGenerator random = world.random();
        FaultTrigger faultTrigger = world.faultTrigger();
        MemberModel member =
                world.fleet().members().get(random.nextInt(world.fleet().members().size()));
        if (faultTrigger.fires(SimulatedFault.MEMBERS_FAIL, 4) && member.reachable) {
            fail(world, member, random.nextBoolean());
            world.clock()
                    .scheduleAfter(
                            Duration.ofSeconds(random.nextInt(MAX_OUTAGE_SECONDS)),
                            () -> reconnect(world, member));
        }
        if (faultTrigger.fires(SimulatedFault.CAPACITY_CHANGES, 4)) {
            changeCapacity(world, member);
        }
        if (faultTrigger.fires(SimulatedFault.LATENCY_CHANGES, 4)) {
            member.latencyMillis.replaceAll((to, millis) -> 1.0 + random.nextInt(300));
        }
        if (faultTrigger.fires(SimulatedFault.TAINTS_CHANGE, 5)) {
            setTaints(
                    world,
                    member,
                    random.nextBoolean()
                            ? List.of(
                                    new Taint(
                                            SimulatedUsers.TAINT_KEY,
                                            "",
                                            random.nextBoolean()
                                                    ? Taint.Effect.NoExecute
                                                    : Taint.Effect.NoSchedule))
                            : List.of());
        }
        if (faultTrigger.fires(SimulatedFault.LEADER_CHANGES, 8)) {
            world.changeLeader();
        }
    }

    private static void fail(PlacementSimulation.World world, MemberModel member, boolean crashes) {
        world.trace().add(member.name + (crashes ? " crashes" : " becomes unreachable"));
        member.reachable = false;
        member.unreachableSince = world.clock().now();
        if (crashes) {
            member.crash();
        }
    }

    private static void reconnect(PlacementSimulation.World world, MemberModel member) {
        if (!member.reachable) {
            world.trace().add(member.name + " is reachable again");
            member.reachable = true;
            member.unreachableSince = Instant.MAX;
        }
    }

    private static void changeCapacity(PlacementSimulation.World world, MemberModel member) {
        RandomGenerator random = world.random();
        int nodeIndex = random.nextInt(member.nodes.size());
        switch (random.nextInt(3)) {
            case 0 -> {
                if (member.nodes.size() > 1) {
                    world.trace().add(member.name + " loses a node");
                    member.nodes.remove(nodeIndex);
                }
            }
            case 1 -> {
                world.trace().add(member.name + " gains a node");
                member.addNode(nodeCapacity(2 + random.nextInt(7)));
            }
            default -> {
                NodeModel node = member.nodes.get(nodeIndex);
                long cores = node.unmanagedUsage.equals(ResourceVector.ZERO) ? 1 : 0;
                ResourceVector unmanagedUsage =
                        new ResourceVector(
                                Millicores.ofCores(cores),
                                Bytes.ofGibi(cores),
                                Bytes.ZERO,
                                cores,
                                Map.of());
                if (node.free().plus(node.unmanagedUsage).covers(unmanagedUsage)) {
                    world.trace().add(member.name + " has unmanaged pods: " + cores);
                    node.unmanagedUsage = unmanagedUsage;
                }
            }
        }
    }

    private static void setTaints(
            PlacementSimulation.World world, MemberModel member, List<Taint> taints) {
        member.taints = taints;
        world.fleet().writeSpec(member);
    }

    /**
     * Stops injecting faults and reconnects the members. One run in three then loses the first
     * member permanently, if member failures are enabled.
     */
    private static void recover(PlacementSimulation.World world) {
        boolean oneStaysLost = world.faultTrigger().fires(SimulatedFault.MEMBERS_FAIL, 3);
        world.faultTrigger().disable();
        List<MemberModel> members = world.fleet().members();
        members.forEach(member -> reconnect(world, member));
        if (oneStaysLost) {
            // Let the scheduled reconnections pass, or one of them would undo the loss.
            world.clock().advance(Duration.ofSeconds(MAX_OUTAGE_SECONDS));
            fail(world, members.getFirst(), world.random().nextBoolean());
        }
    }
}
