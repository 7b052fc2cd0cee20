package dev.portolan.replication.csiaddons;

import static dev.portolan.replication.csiaddons.StorageKind.CSIAddonsNode;
import static dev.portolan.replication.csiaddons.StorageKind.NetworkFence;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Cuts a former primary off from the storage, on behalf of one volume group. A fence blocks whole
 * addresses, so all groups share one NetworkFence per member and class. Each adds a label to it,
 * and the last to remove its label lifts the fence.
 */
public final class NetworkFences {
    private static final String HOLDER_PREFIX = "fence.portolan.dev/";

    private final StorageApi api;
    private final String holder;

    public NetworkFences(StorageApi api, GroupName group) {
        this.api = api;
        holder = HOLDER_PREFIX + UUID.nameUUIDFromBytes(group.toString().getBytes(UTF_8));
    }

    /**
     * Returns the addresses from which this member reaches the storage, as its driver reports them.
     *
     * @throws ReplicationException if there are none
     */
    public List<String> ownCidrs(String className) {
        List<String> cidrs =
                api.list(CSIAddonsNode, "").stream()
                        .flatMap(node -> node.items("status", "networkFenceClientStatus").stream())
                        .filter(clients ->
                                clients.path("networkFenceClassName").asText().equals(className))
                        .flatMap(clients -> clients.findValues("cidrs").stream())
                        .flatMap(JsonNode::valueStream)
                        .map(JsonNode::asText)
                        .distinct()
                        .sorted()
                        .toList();
        if (cidrs.isEmpty()) {
            throw new ReplicationException(
                    "no CSIAddonsNode reports its addresses for NetworkFenceClass " + className);
        }
        return cidrs;
    }

    /**
     * Fences a member's addresses, and returns the reason to wait until that has succeeded.
     *
     * @param cidrs empty if they are unknown, so that a person has to name them
     */
    public Optional<String> hold(ClusterName member, List<String> cidrs, String className) {
        String name = nameOf(member, className);
        Document fence =
                api.get(NetworkFence, Namespace.NONE, name)
                        .orElseGet(() -> NetworkFence.named(Namespace.NONE, name));
        Set<String> fenced = new TreeSet<>();
        if (fence.text("spec", "fenceState").equals("Fenced")) {
            fence.items("spec", "cidrs").forEach(cidr -> fenced.add(cidr.asText()));
        }
        if (fenced.isEmpty() && cidrs.isEmpty()) {
            return Optional.of(
                    "%s never sent its addresses; put them into the NetworkFence %s, with the fenceState Fenced"
                            .formatted(member, name));
        }
        if (fenced.addAll(cidrs) && fence.has("status", "result")) {
            // The status has no observedGeneration, so an earlier result would pass for this one.
            fence = api.saveStatus(NetworkFence, fence.edit(root -> root.putObject("status")));
        }
        Document wanted =
                fence.edit(root -> {
                    root.withObject("/metadata/labels").put(holder, "true");
                    root.withObject("/spec")
                            .put("networkFenceClassName", className)
                            .put("fenceState", "Fenced")
                            .set("cidrs", Json.array(List.copyOf(fenced)));
                });
        Document stored = wanted.equals(fence) ? fence : api.save(NetworkFence, wanted);
        String report = stored.text("status", "message");
        return stored.text("status", "result").equals("Succeeded")
                ? Optional.empty()
                : Optional.of(
                        "waiting for NetworkFence "
                                + name
                                + (report.isEmpty() ? "" : ": " + report));
    }

    private static String nameOf(ClusterName member, String className) {
        return "portolan-" + member + "-" + className;
    }

    /** Gives up this group's share in the fences of a member. */
    public void release(ClusterName member) {
        for (Document fence : api.list(NetworkFence, holder)) {
            if (!fence.name().equals(nameOf(member, fence.text("spec", "networkFenceClassName")))) {
                continue;
            }
            api.save(
                    NetworkFence,
                    fence.edit(root -> {
                        ObjectNode labels = root.withObject("/metadata/labels");
                        labels.remove(holder);
                        if (labels.propertyStream()
                                .noneMatch(label -> label.getKey().startsWith(HOLDER_PREFIX))) {
                            root.withObject("/spec").put("fenceState", "Unfenced");
                        }
                    }));
        }
    }
}
