package dev.portolan.control.placement;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reduces the memory of cached placements and workloads. Many workloads share few policies, clusters and namespaces, so equal values are replaced by one instance. Fields that only explain a decision are dropped. Not thread-safe.
 */
final class Economy {
    /**
 * The table is cleared at this size. Values that were already interned stay shared among their holders.
 */
    private static final int MOST = 16_384;

    /**
     * One value for each hash code, so that labels with equal hash codes cannot form a chain. The
     * references are weak, so that the values of deleted objects take no memory.
     */
    private final Map<Integer, WeakReference<Object>> known = new HashMap<>();

    /**
 * Returns a copy without verdicts, history and conditions, which remain in the stored object. The reason is kept only if replicas are unplaced.
 */
    Placement inBrief(Placement placement) {
        Placement.Spec spec = placement.spec();
        Placement.Status status = placement.status();
        return new Placement(
                one(placement.namespace()),
                placement.name(),
                new Placement.Spec(
                        new Placement.Target(
                                one(spec.workload().apiVersion()),
                                one(spec.workload().kind()),
                                one(spec.workload().name())),
                        one(spec.policy()),
                        spec.replicas(),
                        one(spec.request()),
                        shares(spec.clusters()),
                        one(spec.dependencies()),
                        one(spec.basedOn()),
                        one(spec.madeAt()),
                        spec.turn()),
                one(
                        new Placement.Status(
                                List.of(),
                                status.unplaced(),
                                status.unplaced() == 0 ? "" : status.reason(),
                                List.of(),
                                Map.of(),
                                status.clusters(),
                                List.of(),
                                shares(status.nominated()),
                                status.preempted(),
                                List.of(),
                                shares(status.retainedVolumes()))));
    }

    Workload inBrief(Workload workload) {
        WorkloadRef ref = workload.ref();
        Namespace namespace = one(ref.namespace());
        return new Workload(
                new WorkloadRef(one(ref.apiVersion()), one(ref.kind()), namespace, one(ref.name())),
                one(
                        workload.labels().entrySet().stream()
                                .collect(
                                        Collectors.toUnmodifiableMap(
                                                label -> one(label.getKey()),
                                                label -> one(label.getValue())))),
                workload.replicas(),
                one(workload.request()),
                one(workload.nodeConstraints()),
                one(workload.apis()),
                one(workload.volumes()),
                one(workload.calls()),
                one(workload.serves()),
                one(workload.dependencies()),
                one(workload.priority()),
                workload.set().isEmpty() ? Optional.empty() : workload.set());
    }

    private List<ClusterReplicas> shares(List<ClusterReplicas> shares) {
        return shares.stream().map(this::one).toList();
    }

    /**
 * Returns an equal instance from the table, or adds and returns the given one.
 */
    @SuppressWarnings("unchecked") // Equal records, strings and lists have the same type.
    <T> T one(T value) {
        if (known.size() >= MOST) {
            known.clear();
        }
        int hash = value.hashCode();
        WeakReference<Object> reference = known.get(hash);
        Object first = reference == null ? null : reference.get();
        if (first != null && first.equals(value)) {
            return (T) first;
        }
        known.put(hash, new WeakReference<>(value));
        return value;
    }
}
