package dev.portolan.replication.node;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.GroupClaims;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the pods on this node that use a group's claims, and their processes. Thread-safe. */
public final class LocalPods {
    private final NodeApi api;
    private final NodeFiles node;
    private final boolean ofTrials;
    private final Map<String, PodCgroup> cgroupsByUid = new ConcurrentHashMap<>();

    /** Gates that were admitted, and no longer block their pod although they may still run. */
    private final Set<Long> admittedGates = ConcurrentHashMap.newKeySet();

    /**
     * Sees all pods but those of trial restores, which must neither attract a group to a node nor
     * pass for the workload's pod in a promotion.
     */
    public LocalPods(NodeApi api, NodeFiles node) {
        this(api, node, false);
    }

    private LocalPods(NodeApi api, NodeFiles node, boolean ofTrials) {
        this.api = api;
        this.node = node;
        this.ofTrials = ofTrials;
    }

    /** Returns an instance that sees only the pods of trial restores. */
    public static LocalPods ofTrials(NodeApi api, NodeFiles node) {
        return new LocalPods(api, node, true);
    }

    /** Returns false until the agent has listed the node's pods once. */
    boolean isKnown() {
        return api.pods().isPresent();
    }

    List<LocalPod> using(GroupClaims group) {
        return using(group.name().namespace(), group.claims());
    }

    List<LocalPod> using(Namespace namespace, List<String> claims) {
        cgroupsByUid.values().removeIf(cgroup -> !cgroup.exists());
        admittedGates.removeIf(pid -> ProcessHandle.of(pid).isEmpty());
        List<LocalPod> pods = new ArrayList<>();
        for (Document pod : api.pods().orElse(List.of())) {
            if (LocalPod.usesAny(pod, namespace, claims) && HolderPod.isOfTrial(pod) == ofTrials) {
                try {
                    pods.add(observe(pod));
                } catch (IOException e) {
                    throw new ReplicationException(
                            "cannot read the cgroup of pod " + pod.name(), e);
                }
            }
        }
        return pods;
    }

    void markAdmitted(long gate) {
        admittedGates.add(gate);
    }

    private LocalPod observe(Document pod) throws IOException {
        Optional<PodCgroup> cgroup = Optional.ofNullable(cgroupsByUid.get(pod.uid()));
        if (cgroup.isEmpty()) {
            cgroup = PodCgroup.find(node, pod.uid());
            cgroup.ifPresent(found -> cgroupsByUid.put(pod.uid(), found));
        }
        List<Long> processes = cgroup.isPresent() ? cgroup.get().processes() : List.of();
        // Only the sandbox runs beside a gate, or sidecars that a webhook has put before it. The
        // limit spares the agent reading the command lines of a running application, which can
        // block.
        boolean mayWait =
                GateContainer.isIn(pod)
                        && (processes.size() <= 2 || !GateContainer.hasAdmitted(pod));
        Optional<Long> gate = mayWait ? PodCgroup.gateAmong(processes) : Optional.empty();
        return new LocalPod(
                pod,
                cgroup,
                !processes.isEmpty() || (cgroup.isPresent() && !cgroup.get().sandboxes().isEmpty()),
                gate.filter(pid -> !admittedGates.contains(pid)));
    }
}
