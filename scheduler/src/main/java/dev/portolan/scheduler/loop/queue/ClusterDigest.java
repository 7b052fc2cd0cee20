package dev.portolan.scheduler.loop.queue;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.NodeGroup;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.quantity.ResourceVector;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A coarse summary of the properties of a member cluster that affect scheduling. The work queue
 * compares digests instead of raw status reports, so that measurement jitter does not trigger
 * rescheduling.
 *
 * @param freeTenths free capacity by resource, in tenths of the allocatable amount; two extra
 *     entries hold total CPU and memory
 * @param latencyMillis round-trip times to other members; a value is updated only if it changes by
 *     more than both 20% and 2 ms
 */
@RecordBuilder
record ClusterDigest(
        boolean ready,
        Optional<Instant> lostSince,
        Map<String, String> labels,
        List<Taint> taints,
        int scorePenalty,
        boolean suspended,
        List<String> topology,
        Map<String, String> storageClasses,
        Set<String> apis,
        List<String> offeredStorage,
        List<NodePool> nodePools,
        List<NodeGroup> nodeGroups,
        Optional<DeviceCatalog> devices,
        List<String> priorityClasses,
        Optional<Map<String, PodAdmission.RuntimeClass>> runtimeClasses,
        Map<String, Long> freeTenths,
        Map<ClusterName, Double> latencyMillis)
        implements ClusterDigestBuilder.With {
    private static final double RELATIVE_LATENCY_TOLERANCE = 0.2;
    private static final double LATENCY_TOLERANCE_MILLIS = 2;
    private static final int CAPACITY_BUCKETS = 10;

    /**
     * Summarizes a member. Round-trip times that are within the tolerance keep their value from the
     * previous digest.
     */
    static ClusterDigest of(MemberCluster member, Optional<ClusterDigest> previous) {
        Map<ClusterName, Double> latencyMillis = new TreeMap<>();
        Map<ClusterName, Double> previousLatency =
                previous.map(ClusterDigest::latencyMillis).orElse(Map.of());
        for (LatencySample sample : member.status().latency()) {
            Double old = previousLatency.get(sample.to());
            latencyMillis.put(
                    sample.to(),
                    old != null && isWithinTolerance(old, sample.sustainedMillis())
                            ? old
                            : sample.sustainedMillis());
        }
        return new ClusterDigest(
                member.isReady(),
                member.lostSince(),
                member.labels(),
                member.taints(),
                member.scorePenalty(),
                member.spec().suspend(),
                List.of(
                        member.spec().provider(),
                        member.spec().region(),
                        member.spec().zones().toString(),
                        member.status().kubernetesVersion()),
                member.spec().storageClasses(),
                member.status().apis(),
                member.status().storage().stream().map(MemberStorageClass::name).sorted().toList(),
                member.status().nodePools(),
                member.spec().nodeGroups(),
                member.status().devices(),
                member.status().admission().priorityClasses(),
                member.status().admission().runtimeClasses(),
                freeTenths(member),
                latencyMillis);
    }

    /** Returns true if nothing has changed except the amounts of capacity. */
    boolean differsOnlyInCapacityFrom(ClusterDigest previous) {
        return withFreeTenths(previous.freeTenths).equals(previous)
                && freeTenths.keySet().equals(previous.freeTenths.keySet());
    }

    /**
     * Returns true if any amount has grown. Running replicas need no free capacity, so a burst of
     * other work must not move them.
     */
    boolean hasMoreCapacityThan(ClusterDigest previous) {
        return freeTenths.entrySet().stream()
                .anyMatch(free ->
                        free.getValue() > previous.freeTenths.getOrDefault(free.getKey(), 0L));
    }

    private static boolean isWithinTolerance(double previousMillis, double currentMillis) {
        double difference = Math.abs(previousMillis - currentMillis);
        return difference <= LATENCY_TOLERANCE_MILLIS
                || difference <= RELATIVE_LATENCY_TOLERANCE * previousMillis;
    }

    private static Map<String, Long> freeTenths(MemberCluster member) {
        ResourceVector free = ResourceVector.ZERO;
        for (NodeShape shape : member.status().nodeShapes()) {
            free = free.plus(shape.free().times(shape.count()));
        }
        ResourceVector allocatable = member.status().allocatable();
        Map<String, Long> tenths = new TreeMap<>();
        for (String resource : allocatable.toResourceList().keySet()) {
            tenths.put(
                    resource,
                    Math.ceilDiv(
                            CAPACITY_BUCKETS * free.amount(resource),
                            Math.max(1, allocatable.amount(resource))));
        }
        tenths.put("total cpu", allocatable.cpu().value());
        tenths.put("total memory", allocatable.memory().value());
        return tenths;
    }
}
