package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The changes of members, capacity and latency to which the scheduler must respond. */
final class FleetChanges {
    private static final ResourceKey FOREIGN_POD =
            new ResourceKey(ResourceType.PODS, new Namespace("default"), "foreign");

    private final VirtualFederation federation;
    private int nodeCount;

    FleetChanges(VirtualFederation federation) {
        this.federation = federation;
    }

    void make(Act.FleetChange change) {
        switch (change) {
            case Act.Join join -> join(join);
            case Act.AddNode(String name, int cores) ->
                    federation
                            .findMember(name)
                            .ifPresent(member -> {
                                addNode(member, cores);
                                federation.placements.recordNodes(member);
                            });
            case Act.LoseNode(String name) ->
                    federation
                            .findMember(name)
                            .filter(member -> member.list(ResourceType.NODES).size() > 1)
                            .ifPresent(member ->
                                    removeNode(member, member.list(ResourceType.NODES).getFirst()));
            case Act.ToggleForeignPod(String name) ->
                    federation.findMember(name).ifPresent(FleetChanges::toggleForeignPod);
            case Act.Wipe(String name) ->
                    federation.findMember(name).ifPresent(federation.placements::wipe);
            case Act.SetLatency(String name, int millis) ->
                    federation.findMember(name).ifPresent(member -> member.latencyMillis = millis);
            case Act.SetSchedulingFaults(List<SchedulingFaults.Kind> kinds) ->
                    federation.schedulingFaults.enableOnly(kinds);
        }
    }

    private void join(Act.Join join) {
        if (federation.findMember(join.member()).isEmpty()) {
            federation.startMember(join.member());
        }
        VirtualMember member = federation.member(join.member());
        List<StoredObject> former = member.list(ResourceType.NODES);
        join.nodes().forEach(cores -> addNode(member, cores));
        former.forEach(node -> removeNode(member, node));
        federation.placements.recordNodes(member);
        Manifests.member(join.member(), federation.members.indexOf(member) + 1)
                .forEach(federation.operator::apply);
        federation.operator.patchSpec(MemberCluster.key(member.name), "provider", join.provider());
    }

    private void addNode(VirtualMember member, int cores) {
        Document model = member.list(ResourceType.NODES).getFirst().content();
        JsonNode capacity =
                Json.tree(
                        new ResourceVector(
                                Millicores.ofCores(cores),
                                Bytes.ofGibi(2L * cores),
                                Bytes.ofGibi(100),
                                30,
                                Map.of()));
        String name = "node-" + ++nodeCount;
        member.put(
                ResourceKey.of(ResourceType.NODES, name),
                node -> {
                    model.labels().forEach(node.withObject("/metadata/labels")::put);
                    node.withObject("/metadata/labels").put("kubernetes.io/hostname", name);
                    node.putObject("spec").put("podCIDR", "10.200." + nodeCount + ".0/24");
                    node.set("status", model.at("status").deepCopy());
                    node.withObject("/status").set("capacity", capacity);
                    node.withObject("/status").set("allocatable", capacity);
                });
    }

    private static void removeNode(VirtualMember member, StoredObject node) {
        member.delete(node.key());
        podsOn(member, node)
                .forEach(pod -> member.store.write(Write.delete(pod.key(), pod.revision())));
    }

    private static void toggleForeignPod(VirtualMember member) {
        if (member.get(FOREIGN_POD).isPresent()) {
            member.delete(FOREIGN_POD);
        } else if (hasNodeFor(
                member,
                new ResourceVector(Millicores.ofCores(1), Bytes.ZERO, Bytes.ZERO, 1, Map.of()))) {
            member.put(
                    FOREIGN_POD,
                    pod ->
                            pod.withArray("/spec/containers")
                                    .addObject()
                                    .put("name", "main")
                                    .put("image", "busybox:1")
                                    .withObject("/resources/requests")
                                    .put("cpu", "1"));
        }
    }

    /** Returns true if a node has room for a pod, whatever the member has reported. */
    static boolean hasNodeFor(VirtualMember member, ResourceVector request) {
        return member.list(ResourceType.NODES).stream()
                .anyMatch(node ->
                        podsOn(member, node)
                                .map(pod ->
                                        Json.read(
                                                pod.content()
                                                        .node()
                                                        .at(
                                                                "/spec/containers/0/resources/requests"),
                                                ResourceVector.class))
                                .reduce(allocatable(node), ResourceVector::minus)
                                .covers(request));
    }

    static ResourceVector allocatable(StoredObject node) {
        return node.content().read(ResourceVector.class, "status", "allocatable");
    }

    private static Stream<StoredObject> podsOn(VirtualMember member, StoredObject node) {
        return member.list(ResourceType.PODS).stream()
                .filter(pod -> pod.content().text("spec", "nodeName").equals(node.key().name()));
    }
}
