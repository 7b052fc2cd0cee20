package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.StorageOffer;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.quantity.ResourceVector;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A coarse summary of the properties of a member cluster that affect scheduling. The work queue compares digests instead of raw status reports, so that measurement jitter does not trigger rescheduling.
 * @param freeTenths free capacity by resource, in tenths of the allocatable amount; two extra entries hold total CPU and memory
 * @param latency round-trip times to other members; a value is updated only if it changes by more than both 20% and 2 ms
 */
record ClusterDigest(
        boolean ready,
        Optional<Instant> lostSince,
        Map<String, String> labels,
        List<Taint> taints,
        List<String> place,
        Map<String, String> storageClasses,
        Set<String> apis,
        List<String> storage,
        List<NodePool> nodePools,
        Map<String, Long> freeTenths,
        Map<ClusterName, Double> latency) {
    private static final double LATENCY_FACTOR = 0.2;
    private static final double LATENCY_MILLIS = 2;
    private static final int CLASSES = 10;

    /**
 * Summarizes a member. Round-trip times that are within the tolerance keep their value from the previous digest.
 */
    static ClusterDigest of(MemberCluster member, Optional<ClusterDigest> before) {
        Map<ClusterName, Double> latency = new TreeMap<>();
        Map<ClusterName, Double> known = before.map(ClusterDigest::latency).orElse(Map.of());
        for (LatencySample sample : member.status().latency()) {
            Double old = known.get(sample.to());
            latency.put(
                    sample.to(),
                    old != null && isNear(old, sample.sustainedMillis())
                            ? old
                            : sample.sustainedMillis());
        }
        return new ClusterDigest(
                member.isReady(),
                member.lostSince(),
                member.labels(),
                member.spec().taints(),
                List.of(
                        member.spec().provider(),
                        member.spec().region(),
                        member.spec().zones().toString()),
                member.spec().storageClasses(),
                member.status().apis(),
                member.status().storage().stream().map(StorageOffer::name).sorted().toList(),
                member.status().nodePools(),
                freeTenths(member),
                latency);
    }

    /**
     * Returns true if nothing has changed except that free capacity has shrunk. Running replicas
     * need no free capacity, so a burst of other work must not move them.
     */
    boolean isSameOrFullerThan(ClusterDigest before) {
        var withEarlierCapacity =
                new ClusterDigest(
                        ready,
                        lostSince,
                        labels,
                        taints,
                        place,
                        storageClasses,
                        apis,
                        storage,
                        nodePools,
                        before.freeTenths,
                        latency);
        return withEarlierCapacity.equals(before)
                && freeTenths.keySet().equals(before.freeTenths.keySet())
                && freeTenths.entrySet().stream()
                        .allMatch(free ->
                                free.getValue()
                                        <= before.freeTenths.getOrDefault(free.getKey(), 0L));
    }

    private static boolean isNear(double one, double other) {
        double difference = Math.abs(one - other);
        return difference <= LATENCY_MILLIS || difference <= LATENCY_FACTOR * one;
    }

    private static Map<String, Long> freeTenths(MemberCluster member) {
        ResourceVector free = ResourceVector.ZERO;
        for (NodeShape shape : member.status().nodeShapes()) {
            free = free.plus(shape.free().times(shape.count()));
        }
        ResourceVector all = member.status().allocatable();
        Map<String, Long> tenths = new TreeMap<>();
        for (String resource : all.toList().keySet()) {
            tenths.put(
                    resource,
                    Math.ceilDiv(
                            CLASSES * free.amount(resource), Math.max(1, all.amount(resource))));
        }
        tenths.put("total cpu", all.cpu().value());
        tenths.put("total memory", all.memory().value());
        return tenths;
    }
}
