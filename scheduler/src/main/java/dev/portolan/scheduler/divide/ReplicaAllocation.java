package dev.portolan.scheduler.divide;

import dev.portolan.model.cluster.ClusterName;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;

/**
 * The replicas that one scheduling decision assigns to each cluster, by fleet index. Filled by one
 * thread, then only read.
 */
public final class ReplicaAllocation {
    private final int[] shares;
    private final BitSet chosen = new BitSet();
    private int placed;
    private int unplaced;
    private int withheld;
    private int blockedByQuota;
    private Map<ClusterName, Long> ordinals = Map.of();
    private String ordinalsNote = "";

    public ReplicaAllocation(int clusterCount) {
        this.shares = new int[clusterCount];
    }

    public int share(int cluster) {
        return shares[cluster];
    }

    /** Returns true if the cluster gets the object, possibly with zero replicas. */
    public boolean isChosen(int cluster) {
        return chosen.get(cluster);
    }

    /** Returns the indexes of the clusters that get the object. */
    public int[] chosen() {
        return chosen.stream().toArray();
    }

    /**
     * Returns the number of replicas that are unassigned, or left on a cluster that cannot run
     * them.
     */
    public int unplaced() {
        return unplaced;
    }

    /** Returns the number of replicas that fit but were dropped because of {@code allOrNothing}. */
    public int withheld() {
        return withheld;
    }

    /** Returns the number of replicas that quotas do not admit. */
    public int blockedByQuota() {
        return blockedByQuota;
    }

    public void addBlockedByQuota(int replicas) {
        blockedByQuota += replicas;
    }

    /** Marks a cluster as a target, even if it gets no replicas. */
    public void choose(int cluster) {
        chosen.set(cluster);
    }

    /** Adds replicas to a cluster's share. */
    public void add(int cluster, int replicas) {
        shares[cluster] += replicas;
        placed += replicas;
        if (shares[cluster] > 0) {
            choose(cluster);
        }
    }

    /** Clears all assignments, because {@code allOrNothing} forbids a partial placement. */
    public void withholdAll() {
        withheld = placed;
        placed = 0;
        Arrays.fill(shares, 0);
        chosen.clear();
    }

    public boolean isEmpty() {
        return chosen.isEmpty();
    }

    public int placed() {
        return placed;
    }

    public void setUnplaced(int replicas) {
        unplaced = replicas;
    }

    /** Returns the first ordinal of a divided StatefulSet in each cluster. */
    public Map<ClusterName, Long> ordinals() {
        return ordinals;
    }

    /** Returns the reason why ordinals repeat or have changed the shares; otherwise empty. */
    public String ordinalsNote() {
        return ordinalsNote;
    }

    public void setOrdinals(Map<ClusterName, Long> starts, String note) {
        ordinals = starts;
        ordinalsNote = note;
    }
}
