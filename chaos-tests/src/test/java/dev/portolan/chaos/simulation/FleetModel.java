package dev.portolan.chaos.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredObjectFactory;
import dev.portolan.propagation.apply.MemberReplicaCounts;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.apply.WorkloadMoveRule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A model of all member clusters, which applies the committed placements to them and writes their
 * status back. As in production, member status is written before placement status.
 */
final class FleetModel {
    /** The time after which an unreachable member is reported as not ready. */
    static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(15);

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(100);
    private static final Set<String> APIS = Set.of("apps/v1/Deployment", "v1/Service");

    private final SimulationClock clock;
    private final SimulatedStore store;
    private final ParsedObjectCache objectCache;
    private final SafetyInvariants invariants;
    private final RandomGenerator random;
    private final Map<ClusterName, MemberModel> members = new TreeMap<>();

    FleetModel(
            SimulationClock clock,
            SimulatedStore store,
            ParsedObjectCache objectCache,
            SafetyInvariants invariants,
            RandomGenerator random) {
        this.clock = clock;
        this.store = store;
        this.objectCache = objectCache;
        this.invariants = invariants;
        this.random = random;
    }

    /** Starts applying placements and reporting status at random intervals. */
    void start() {
        clock.scheduleAfter(
                Duration.ofMillis(500 + random.nextInt(2_000)),
                () -> {
                    apply();
                    reportStatus();
                    start();
                });
    }

    List<MemberModel> members() {
        return List.copyOf(members.values());
    }

    void join(MemberModel member) {
        members.put(member.name, member);
        writeSpec(member);
    }

    /** Writes a member's MemberCluster spec, including its taints, as an operator would. */
    void writeSpec(MemberModel member) {
        ResourceKey key = MemberCluster.key(member.name);
        ObjectNode root =
                store.state()
                        .get(key)
                        .map(object -> object.content().mutableCopy())
                        .orElseGet(Json.mapper()::createObjectNode);
        root.put("apiVersion", "portolan.dev/v1alpha1").put("kind", MemberCluster.KIND);
        root.withObject("/metadata").put("name", member.name.value());
        root.set("spec", Json.tree(member.spec()));
        store.put(key, Document.wrap(root));
    }

    private void apply() {
        Instant now = clock.now();
        List<Placement> placements = placements();
        Map<ResourceKey, DesiredObject> intents =
                new DesiredObjectFactory(store.state()::get)
                        .buildAll(
                                placements.stream()
                                        .map(placement -> PlacedWorkload.of(placement, List.of()))
                                        .toList());
        Map<ResourceKey, Placement> byTemplate = new TreeMap<>();
        placements.forEach(placement ->
                byTemplate.put(PlacedWorkload.of(placement, List.of()).workload(), placement));
        Map<ResourceKey, Map<ClusterName, MemberReplicaCounts>> copies = new HashMap<>();
        for (MemberModel member : reachableMembers()) {
            Set<ResourceKey> keys = new TreeSet<>(member.templates());
            keys.addAll(byTemplate.keySet());
            for (ResourceKey key : keys) {
                DesiredObject desiredObject = intents.get(key);
                Placement placement = byTemplate.get(key);
                if (desiredObject == null || placement == null) {
                    member.delete(key);
                } else {
                    apply(
                            member,
                            desiredObject,
                            placement,
                            copies.computeIfAbsent(key, _ -> copiesOf(key, now)),
                            now);
                }
            }
        }
    }

    /**
     * Scales or deletes one workload in one member, by the production rule for moves. The rule
     * needs every member's replica counts, because old replicas keep running until their
     * replacements are ready.
     *
     * @param copies the workload's counts in all reachable members, which this method keeps current
     */
    private void apply(
            MemberModel member,
            DesiredObject desiredObject,
            Placement placement,
            Map<ClusterName, MemberReplicaCounts> copies,
            Instant now) {
        ResourceKey key = desiredObject.key();
        int readyBefore = readyPods(copies);
        int desiredReplicas = WorkloadMoveRule.replicasToRun(desiredObject, member.name, copies);
        if (desiredReplicas == 0 && !desiredObject.shares().containsKey(member.name)) {
            member.delete(key);
        } else {
            member.scale(key, desiredReplicas, placement.spec().request(), now);
        }
        copies.remove(member.name);
        member.copy(key, now).ifPresent(counts -> copies.put(member.name, counts));
        int ready = readyPods(copies);
        invariants.onScaled(placement, readyBefore > ready, ready);
    }

    private Map<ClusterName, MemberReplicaCounts> copiesOf(ResourceKey key, Instant now) {
        Map<ClusterName, MemberReplicaCounts> copies = new TreeMap<>();
        for (MemberModel member : reachableMembers()) {
            member.copy(key, now).ifPresent(counts -> copies.put(member.name, counts));
        }
        return copies;
    }

    private static int readyPods(Map<ClusterName, MemberReplicaCounts> copies) {
        return copies.values().stream().mapToInt(MemberReplicaCounts::ready).sum();
    }

    private void reportStatus() {
        Instant now = clock.now();
        for (MemberModel member : members.values()) {
            StoredObject stored = store.state().get(MemberCluster.key(member.name)).orElseThrow();
            MemberCluster.Status previous = objectCache.member(stored).status();
            MemberCluster.Status status = status(member, previous, now);
            if (!status.equals(previous)) {
                store.write(
                        Write.update(
                                stored.key(),
                                stored.content()
                                        .edit(root -> root.set("status", Json.tree(status))),
                                stored.revision()));
            }
        }
        for (Placement placement : placements()) {
            StoredObject stored = store.state().get(placement.key()).orElseThrow();
            List<Placement.ClusterStatus> clusters = clusterStatuses(placement, now);
            if (!clusters.equals(placement.status().clusters())) {
                store.write(
                        Write.update(
                                stored.key(),
                                stored.content()
                                        .edit(root ->
                                                root.withObject("/status")
                                                        .set("clusters", Json.array(clusters))),
                                stored.revision()));
            }
        }
    }

    private static MemberCluster.Status status(
            MemberModel member, MemberCluster.Status previous, Instant now) {
        if (!member.reachable) {
            boolean lost = !now.isBefore(member.unreachableSince.plus(UNREACHABLE_AFTER));
            Condition unknown =
                    new Condition(
                            MemberCluster.READY,
                            "Unknown",
                            "HeartbeatLost",
                            "the member is unreachable",
                            now);
            return lost
                    ? new MemberCluster.Status(
                            unknown.mergeInto(previous.conditions()),
                            previous.kubernetesVersion(),
                            previous.apis(),
                            previous.nodeShapes(),
                            previous.allocatable(),
                            previous.foreign(),
                            previous.storage(),
                            previous.latency(),
                            previous.heartbeat(),
                            List.of(),
                            "",
                            "",
                            Optional.empty(),
                            List.of(),
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            Map.of(),
                            List.of())
                    : previous;
        }
        Condition ready =
                Condition.of(MemberCluster.READY, true, "Answers", "the member is reachable", now);
        boolean heartbeatDue =
                previous.heartbeat()
                        .map(lastHeartbeat -> !now.isBefore(lastHeartbeat.plus(HEARTBEAT_INTERVAL)))
                        .orElse(true);
        return new MemberCluster.Status(
                ready.mergeInto(previous.conditions()),
                "v1.34.1",
                APIS,
                member.nodeShapes(),
                member.allocatable(),
                member.unmanagedUsage(),
                List.of(),
                member.latencyMillis.entrySet().stream()
                        .map(entry ->
                                new LatencySample(
                                        entry.getKey(),
                                        entry.getValue(),
                                        entry.getValue() * 1.5,
                                        10,
                                        Instant.EPOCH))
                        .toList(),
                heartbeatDue ? Optional.of(now) : previous.heartbeat(),
                List.of(),
                "",
                "",
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Map.of(),
                List.of());
    }

    private List<Placement.ClusterStatus> clusterStatuses(Placement placement, Instant now) {
        ResourceKey template = PlacedWorkload.of(placement, List.of()).workload();
        Set<ClusterName> names = new TreeSet<>();
        placement.spec().clusters().stream().map(ClusterReplicas::cluster).forEach(names::add);
        members.values().stream()
                .filter(member -> member.templates().contains(template))
                .forEach(member -> names.add(member.name));
        List<Placement.ClusterStatus> clusters = new ArrayList<>();
        for (ClusterName name : names) {
            MemberModel member = members.get(name);
            Optional<Placement.ClusterStatus> previous =
                    placement.status().clusters().stream()
                            .filter(status -> status.cluster().equals(name))
                            .findFirst();
            if (member != null && member.reachable) {
                clusters.add(
                        new Placement.ClusterStatus(
                                name,
                                Optional.empty(),
                                member.readyPods(template, now),
                                member.observedUsage(template),
                                ""));
            } else {
                clusters.add(
                        new Placement.ClusterStatus(
                                name,
                                Optional.empty(),
                                0,
                                previous.map(Placement.ClusterStatus::observed)
                                        .orElse(ResourceVector.ZERO),
                                "the member is unreachable"));
            }
        }
        return clusters;
    }

    private List<MemberModel> reachableMembers() {
        return members.values().stream().filter(member -> member.reachable).toList();
    }

    private List<Placement> placements() {
        return objectCache.placements(store.state());
    }
}
