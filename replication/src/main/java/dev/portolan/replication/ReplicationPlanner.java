package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.StorageOffer;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Selects the member clusters that hold the replicas of a volume group.
 * 
 * <p>A replica needs a failure domain of its own, the claims' storage classes, and a cluster where the workload could run. Current replicas are kept while they are eligible; other candidates are ranked by latency to the primary. Pure and deterministic.
 */
public final class ReplicationPlanner {
    /** Scheduler filters that refuse a cluster only because the data is elsewhere. */
    private static final Set<String> DATA_FILTERS = Set.of("primary", "volume-affinity");

    private final ReplicationOptions options;

    public ReplicationPlanner(ReplicationOptions options) {
        this.options = options;
    }

    /**
 * The input of a selection.
 * @param current the members that already hold a replica, highest priority first
 * @param preferred the failback target, which gets a replica even beyond the policy's count
 * @param verdicts the scheduler's verdicts on where the workload could run
 */
    public record Input(
            ReplicationPolicy.Spec policy,
            ClusterName primary,
            List<ClusterName> current,
            Optional<ClusterName> preferred,
            Collection<MemberCluster> members,
            List<ClaimStorage> claims,
            List<Verdict> verdicts) {}

    /**
 * The selected members.
 * @param replicas the members, in order of preference
 * @param shortfall the reason why there are fewer than the policy requires, or an empty string
 */
    public record Choice(List<ClusterName> replicas, String shortfall) {
        public Choice {
            replicas = List.copyOf(replicas);
        }
    }

    public Choice choose(Input input, Instant now) {
        Map<ClusterName, MemberCluster> members = new HashMap<>();
        input.members().forEach(member -> members.put(member.name(), member));
        LatencyMatrix latency = LatencyMatrix.of(input.members());
        Set<String> taken = new HashSet<>();
        MemberCluster primary = members.get(input.primary());
        if (primary != null) {
            taken.add(domain(primary, input.policy()));
        }
        List<MemberCluster> order =
                members.values().stream()
                        .filter(member -> !member.name().equals(input.primary()))
                        .sorted(
                                Comparator.comparingInt(
                                                (MemberCluster member) -> rank(input, member))
                                        .thenComparingDouble(member ->
                                                latency.between(input.primary(), member.name())
                                                        .orElse(Double.MAX_VALUE))
                                        .thenComparing(MemberCluster::name))
                        .toList();
        List<ClusterName> replicas = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (MemberCluster member : order) {
            if (replicas.size() == input.policy().replicas()) {
                break;
            }
            String domain = domain(member, input.policy());
            Optional<String> refusal =
                    taken.contains(domain)
                            ? Optional.of("shares " + input.policy().spreadBy() + " " + domain)
                            : refusal(input, member, now);
            if (refusal.isEmpty()) {
                replicas.add(member.name());
                taken.add(domain);
            } else {
                refusals.add(member.name() + " " + refusal.get());
            }
        }
        int found = replicas.size();
        input.preferred()
                .filter(name -> !name.equals(input.primary()) && !replicas.contains(name))
                .map(members::get)
                .filter(member -> refusal(input, member, now).isEmpty())
                .ifPresent(member -> replicas.add(member.name()));
        String shortfall =
                found == input.policy().replicas()
                        ? ""
                        : found + " of " + input.policy().replicas() + " replicas could be placed: " + String.join("; ", refusals);
        return new Choice(replicas, shortfall);
    }

    private static int rank(Input input, MemberCluster member) {
        int place = input.current().indexOf(member.name());
        return place < 0 ? Integer.MAX_VALUE : place;
    }

    private static String domain(MemberCluster member, ReplicationPolicy.Spec policy) {
        String domain =
                switch (policy.spreadBy()) {
                    case "region" -> member.spec().provider() + "/" + member.spec().region();
                    case "provider" -> member.spec().provider();
                    case "cluster" -> member.name().value();
                    default -> member.labels().getOrDefault(policy.spreadBy(), "");
                };
        return domain.isEmpty() ? member.name().value() : domain;
    }

    private Optional<String> refusal(Input input, MemberCluster member, Instant now) {
        boolean chosen = input.current().contains(member.name());
        if (!member.isReady() && !(chosen && lostBriefly(member, now))) {
            return Optional.of("is not ready");
        }
        for (ClaimStorage claim : input.claims()) {
            String wanted = storageClass(input.policy(), member, claim.storageClass());
            boolean offered =
                    member.status().storage().stream().anyMatch(offer -> offers(offer, wanted));
            if (!offered && !chosen) {
                return Optional.of(
                        wanted.isEmpty()
                                ? "has no default storage class"
                                : "has no storage class " + wanted + " for " + claim.claim());
            }
        }
        if (input.verdicts().isEmpty() && !chosen) {
            // Without a policy, nothing shows that the application may use this member.
            return Optional.of("could not run the workload: no policy places it");
        }
        return input.verdicts().stream()
                .filter(verdict -> verdict.cluster().equals(member.name()))
                .filter(verdict -> !chosen && !couldRun(verdict))
                .map(verdict -> "could not run the workload: " + verdict.reason())
                .findFirst();
    }

    private boolean lostBriefly(MemberCluster member, Instant now) {
        return notReadySince(member)
                .map(since -> since.plus(options.replaceAfter()).isAfter(now))
                .orElse(false);
    }

    private static boolean offers(StorageOffer offer, String wanted) {
        return wanted.isEmpty() ? offer.isDefault() : offer.name().equals(wanted);
    }

    private static boolean couldRun(Verdict verdict) {
        return verdict.refusedBy().isEmpty() || DATA_FILTERS.contains(verdict.refusedBy());
    }

    /**
 * Maps a federation-level storage class to a member's class, through the policy's map and then the member's.
 */
    static String storageClass(
            ReplicationPolicy.Spec policy, MemberCluster member, String federationClass) {
        String copied = policy.storageClassMap().getOrDefault(federationClass, federationClass);
        return member.spec().storageClasses().getOrDefault(copied, copied);
    }

    /**
 * Returns the time at which a member stopped being ready, or empty if it is ready or has no Ready condition.
 */
    static Optional<Instant> notReadySince(MemberCluster member) {
        return member.status().conditions().stream()
                .filter(condition -> condition.type().equals(MemberCluster.READY))
                .filter(condition -> !condition.isTrue())
                .map(Condition::lastTransitionTime)
                .findFirst();
    }
}
