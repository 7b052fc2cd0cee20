package dev.portolan.scheduler.loop.workload;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadGang;

import java.util.List;

/**
 * Size limits for workloads, which bound the memory and CPU time that one manifest can cost the
 * scheduling loop.
 */
public final class WorkloadLimits {
    public static final int MAX_GANG_SIZE = 256;

    /**
     * The number of pods that Kubernetes supports in a cluster. Dividing replicas among clusters
     * takes time linear in their number.
     */
    private static final int MAX_REPLICAS = 150_000;

    private static final int MAX_SELECTOR_BYTES = 16 * 1024;
    private static final int MAX_REFERENCES = 512;

    private WorkloadLimits() {}

    /** Throws a {@link DocumentException} if the labels or node constraints are too large. */
    static void checkSelectorSizes(Document template, PodTemplate pods) {
        SizeLimit.requireWeight(
                "metadata.labels", template.at("metadata", "labels"), MAX_SELECTOR_BYTES);
        SizeLimit.requireWeight("pod labels", pods.metadata().path("labels"), MAX_SELECTOR_BYTES);
        for (String field : List.of("nodeSelector", "affinity", "tolerations")) {
            SizeLimit.requireWeight(field, pods.spec().path(field), MAX_SELECTOR_BYTES);
        }
    }

    /** Returns the workload, or throws a {@link DocumentException} if a count is too high. */
    static Workload checkCounts(Workload workload) {
        SizeLimit.require("spec", workload.replicas(), MAX_REPLICAS, "replicas");
        SizeLimit.require("spec", workload.dependencies().size(), MAX_REFERENCES, "dependencies");
        SizeLimit.require("spec", workload.volumes().size(), MAX_REFERENCES, "volume claims");
        SizeLimit.require(
                Workload.CALLS_ANNOTATION, workload.calls().size(), MAX_REFERENCES, "services");
        SizeLimit.require(
                WorkloadGang.SIZE_ANNOTATION,
                workload.gang().map(WorkloadGang::size).orElse(0),
                MAX_GANG_SIZE,
                "workloads");
        return workload;
    }
}
