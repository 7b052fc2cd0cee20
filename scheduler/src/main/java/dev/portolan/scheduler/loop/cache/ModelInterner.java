package dev.portolan.scheduler.loop.cache;

import com.google.common.collect.Maps;

import dev.portolan.model.collection.WeakInterner;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reduces the memory of cached placements and workloads. Many workloads share few policies,
 * clusters and namespaces, so equal values are replaced by one instance. Fields that only explain a
 * decision are dropped. Not thread-safe.
 */
final class ModelInterner {
    private final WeakInterner values = new WeakInterner();

    /**
     * Returns a copy without verdicts, history and conditions, which remain in the stored object.
     * The reason, and refusals other than by overrides, are kept only if replicas are unplaced.
     */
    Placement compact(Placement placement) {
        Placement.Spec spec = placement.spec();
        Placement.Status status = placement.status();
        boolean isPlaced = status.unplaced() == 0;
        Map<String, Integer> refusals =
                isPlaced
                        ? Maps.filterKeys(
                                status.refusals(), PlacementVerdict.OVERRIDE_FAILS::equals)
                        : status.refusals();
        return new Placement(
                intern(placement.namespace()),
                placement.name(),
                new Placement.Spec(
                        new Placement.Target(
                                intern(spec.workload().apiVersion()),
                                intern(spec.workload().kind()),
                                intern(spec.workload().name())),
                        intern(spec.policy()),
                        spec.replicas(),
                        intern(spec.templateReplicas()),
                        intern(spec.request()),
                        internAll(spec.clusters()),
                        intern(spec.dependencies()),
                        intern(spec.basedOn()),
                        intern(spec.madeAt()),
                        spec.turn(),
                        spec.ordinals()),
                intern(
                        status.with()
                                .conditions(List.of())
                                .verdicts(List.of())
                                .history(List.of())
                                .opinions(List.of())
                                .reason(isPlaced ? "" : status.reason())
                                .refusals(refusals)
                                .nominated(internAll(status.nominated()))
                                .retainedVolumes(internAll(status.retainedVolumes()))
                                .build()));
    }

    Workload compact(Workload workload) {
        WorkloadRef ref = workload.ref();
        Namespace namespace = intern(ref.namespace());
        return new Workload(
                new WorkloadRef(
                        intern(ref.apiVersion()),
                        intern(ref.kind()),
                        namespace,
                        intern(ref.name())),
                intern(
                        workload.labels().entrySet().stream()
                                .collect(
                                        Collectors.toUnmodifiableMap(
                                                label -> intern(label.getKey()),
                                                label -> intern(label.getValue())))),
                workload.replicas(),
                workload.firstOrdinal(),
                workload.partition(),
                intern(workload.request()),
                intern(workload.nodeConstraints()),
                intern(workload.traits()),
                intern(workload.apis()),
                intern(workload.volumes()),
                intern(workload.calls()),
                intern(workload.serves()),
                intern(workload.dependencies()),
                intern(workload.priority()),
                workload.gang().isEmpty() ? Optional.empty() : workload.gang(),
                Map.of());
    }

    private List<ClusterReplicas> internAll(List<ClusterReplicas> shares) {
        return shares.stream().map(this::intern).toList();
    }

    private <T> T intern(T value) {
        return values.intern(value);
    }
}
