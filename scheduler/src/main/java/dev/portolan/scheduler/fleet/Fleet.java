package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.workload.NodeConstraints;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Precomputed, workload-independent data about all member clusters, shared by many scheduling decisions. A cluster is identified by its index in name order.
 * 
 * <p>The cost of building it grows with the node shapes and latency samples. Thread-safe.
 */
public final class Fleet {
    private static final int REMEMBERED = 1_024;

    /** A capacity takes about half a megabyte for 1,000 clusters, so fewer are cached. */
    private static final int CACHED_CAPACITIES = 64;

    private final List<MemberCluster> members;
    private final Map<ClusterName, Integer> positions = new HashMap<>();
    private final Memo<NodeConstraints, Capacity> capacities;
    private final RoundTrips roundTrips;
    private final List<Integer> silent;
    private final List<Integer> tainted;
    private final Map<Set<String>, BitSet> byApis = new HashMap<>();
    private final Memo<ClusterAffinity, BitSet> allowed = new Memo<>(REMEMBERED, this::allows);
    private final Memo<String, int[]> domains;

    /**
 * @param members sorted by name
 */
    public Fleet(List<MemberCluster> members) {
        this.members = members;
        this.domains = new Memo<>(REMEMBERED, by -> Domains.of(members, by));
        for (int c = 0; c < members.size(); c++) {
            MemberCluster member = members.get(c);
            positions.put(member.name(), c);
            byApis.computeIfAbsent(member.status().apis(), apis -> new BitSet()).set(c);
        }
        this.silent = positions(member -> !member.isReady());
        this.tainted =
                positions(member ->
                        member.spec().taints().stream()
                                .anyMatch(taint -> !taint.key().equals(Taint.UNREACHABLE)));
        this.capacities =
                new Memo<>(CACHED_CAPACITIES, constraints -> new Capacity(members, constraints));
        this.roundTrips = new RoundTrips(members, positions);
    }

    private List<Integer> positions(Predicate<MemberCluster> condition) {
        return IntStream.range(0, members.size())
                .filter(c -> condition.test(members.get(c)))
                .boxed()
                .toList();
    }

    public int size() {
        return members.size();
    }

    /**
 * Returns true if the index was built from this list instance. Comparing contents would be too slow.
 */
    @SuppressWarnings("ReferenceEquality")
    public boolean isOf(List<MemberCluster> others) {
        return members == others;
    }

    public MemberCluster member(int cluster) {
        return members.get(cluster);
    }

    /**
 * Returns a cluster's index, or -1 if it is not a member.
 */
    public int position(ClusterName name) {
        return positions.getOrDefault(name, -1);
    }

    public RoundTrips roundTrips() {
        return roundTrips;
    }

    Capacity capacity(NodeConstraints constraints) {
        return capacities.of(constraints);
    }

    public boolean isReady(int cluster) {
        return !silent.contains(cluster);
    }

    public List<Integer> silent() {
        return silent;
    }

    /**
 * Returns the clusters with a taint other than the unreachable taint.
 */
    public List<Integer> tainted() {
        return tainted;
    }

    /**
 * Returns the clusters that do not serve all of these kinds.
 */
    public BitSet lacking(Set<String> apis) {
        BitSet lacking = new BitSet();
        byApis.forEach((served, clusters) -> {
            if (!served.containsAll(apis)) {
                lacking.or(clusters);
            }
        });
        return lacking;
    }

    /**
 * Returns the clusters that match an affinity. The result is cached; do not modify it.
 */
    public BitSet allowed(ClusterAffinity affinity) {
        return allowed.of(affinity);
    }

    /**
 * Returns each cluster's failure domain, identified by the index of the domain's first cluster. The result is cached; do not modify it.
 * @param by a field or label name, as in a spread rule
 */
    public int[] domains(String by) {
        return domains.of(by);
    }

    private BitSet allows(ClusterAffinity affinity) {
        BitSet clusters = new BitSet();
        for (int c = 0; c < size(); c++) {
            clusters.set(c, affinity.allows(members.get(c)));
        }
        return clusters;
    }
}
