package dev.portolan.replication.planner;

import com.google.common.collect.Iterables;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.ReplicationOptions;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the member clusters that hold the replicas of a volume group: standby copies of the
 * volumes that the primary member writes.
 *
 * <p>A replica needs a failure domain of its own, the claims' storage classes, and a cluster where
 * the workload could run. Current replicas are kept while they are eligible; other candidates are
 * ranked by latency to the primary. One that lacks room for the pods comes last, since a copy there
 * is better than none. Pure and deterministic.
 */
public final class ReplicationPlanner {

    private final ReplicationOptions options;

    public ReplicationPlanner(ReplicationOptions options) {
        this.options = options;
    }

    /**
     * The input of a selection.
     *
     * @param current the members that already hold a replica, highest priority first
     * @param preferred the target of a planned move, which gets a replica even beyond the policy's
     *     count
     * @param verdicts the scheduler's verdicts on where the workload could run
     */
    public record Input(
            ReplicationPolicy.Spec policy,
            ClusterName primary,
            List<ClusterName> current,
            Optional<ClusterName> preferred,
            Map<ClusterName, MemberCluster> members,
            List<ClaimStorage> claims,
            Map<ClusterName, PlacementVerdict> verdicts) {
        private Optional<PlacementVerdict> verdictOn(MemberCluster member) {
            return Optional.ofNullable(verdicts.get(member.name()));
        }
    }

    /**
     * The selected members.
     *
     * @param replicas the members, in order of preference
     * @param shortfall the reason why there are fewer than the policy requires, or an empty string
     */
    public record Selection(List<ClusterName> replicas, String shortfall) {
        public Selection {
            replicas = List.copyOf(replicas);
        }
    }

    public Selection select(Input input, Instant now) {
        Map<ClusterName, MemberCluster> members = input.members();
        Set<String> usedDomains = new HashSet<>();
        MemberCluster primary = members.get(input.primary());
        if (primary != null) {
            usedDomains.add(failureDomain(primary, input.policy()));
        }
        Iterator<MemberCluster> candidates = candidates(input);
        List<ClusterName> replicas = new ArrayList<>();
        List<String> rejections = new ArrayList<>();
        while (replicas.size() < input.policy().replicas() && candidates.hasNext()) {
            MemberCluster member = candidates.next();
            String domain = failureDomain(member, input.policy());
            Optional<String> rejection =
                    usedDomains.contains(domain)
                            ? Optional.of(describeShared(member, input.policy()))
                            : rejectionReason(input, member, now);
            if (rejection.isEmpty()) {
                replicas.add(member.name());
                usedDomains.add(domain);
            } else {
                rejections.add(member.name() + " " + rejection.get());
            }
        }
        int selectedCount = replicas.size();
        input.preferred()
                .filter(name -> !name.equals(input.primary()) && !replicas.contains(name))
                .map(members::get)
                .filter(member -> rejectionReason(input, member, now).isEmpty())
                .ifPresent(member -> replicas.add(member.name()));
        String shortfall =
                selectedCount == input.policy().replicas()
                        ? ""
                        : selectedCount
                                + " of "
                                + MessageText.count(input.policy().replicas(), "replica")
                                + " could be placed: "
                                + (rejections.isEmpty()
                                        ? "the federation has no further member"
                                        : String.join("; ", rejections));
        return new Selection(replicas, shortfall);
    }

    /**
     * Returns the members other than the primary, best first. The others are ranked only if the
     * current replicas do not suffice. A replica on a drained or forbidden member cannot take over,
     * so it stays only for want of another.
     */
    private static Iterator<MemberCluster> candidates(Input input) {
        Map<ClusterName, MemberCluster> members = input.members();
        Predicate<MemberCluster> isLastResort =
                member ->
                        input.verdictOn(member).filter(PlacementVerdict::isBarred).isPresent()
                                || pausesWriters(input, member);
        List<MemberCluster> kept =
                input.current().stream()
                        .distinct()
                        .filter(name -> !name.equals(input.primary()))
                        .flatMap(name -> Stream.ofNullable(members.get(name)))
                        .filter(isLastResort.negate())
                        .toList();
        Iterable<MemberCluster> others =
                () -> {
                    LatencyMatrix latency = LatencyMatrix.of(members.values());
                    Predicate<MemberCluster> isFull =
                            member ->
                                    input.verdictOn(member)
                                            .filter(PlacementVerdict::lacksRoom)
                                            .isPresent();
                    return members.values().stream()
                            .filter(member ->
                                    !member.name().equals(input.primary())
                                            && !kept.contains(member))
                            .sorted(
                                    Comparator.comparing(isLastResort::test)
                                            .thenComparingInt(member -> rank(input, member))
                                            .thenComparing(isFull::test)
                                            .thenComparingDouble(member ->
                                                    latency.between(input.primary(), member.name())
                                                            .orElse(Double.MAX_VALUE))
                                            .thenComparing(MemberCluster::name))
                            .iterator();
                };
        return Iterables.concat(kept, others).iterator();
    }

    /**
     * With an enforced RPO, the application stands still while its replica is lost, so that gets no
     * time to return.
     */
    private static boolean pausesWriters(Input input, MemberCluster member) {
        return input.policy().enforceRpo() && member.lostSince().isPresent();
    }

    private static int rank(Input input, MemberCluster member) {
        int index = input.current().indexOf(member.name());
        return index < 0 ? Integer.MAX_VALUE : index;
    }

    private static String describeShared(MemberCluster member, ReplicationPolicy.Spec policy) {
        String key = policy.topologyKey();
        String value = key.equals("region") ? member.spec().region() : member.spec().provider();
        return value.isEmpty()
                ? "has no %s; set it with `portolan join --%s`, or topologyKey: cluster in the policy"
                        .formatted(key, key)
                : "shares " + key + " " + failureDomain(member, policy);
    }

    /** Members that do not name their domain count as one: nothing shows that they are apart. */
    private static String failureDomain(MemberCluster member, ReplicationPolicy.Spec policy) {
        // Members that share their storage are close to each other.
        return switch (policy.sharedStorage().isPresent() ? "cluster" : policy.topologyKey()) {
            case "region" -> member.spec().provider() + "/" + member.spec().region();
            case "provider" -> member.spec().provider();
            default -> member.name().value();
        };
    }

    /** Returns the reason why a member cannot hold a replica, apart from its failure domain. */
    public Optional<String> rejectionReason(Input input, MemberCluster member, Instant now) {
        if (input.policy()
                .externalStorage()
                .filter(pair ->
                        !pair.members().containsAll(List.of(input.primary(), member.name())))
                .isPresent()) {
            return input.policy()
                    .externalStorage()
                    .map(storage ->
                            "is not the peer of %s in %s.members"
                                    .formatted(input.primary(), storage.field()));
        }
        boolean isCurrentReplica = input.current().contains(member.name());
        if (!member.isReady() && !(isCurrentReplica && isWithinGracePeriod(member, now))) {
            return Optional.of("is not ready");
        }
        if (member.lacksApi(VolumeGroup.API)) {
            return Optional.of("has no volume agent");
        }
        Optional<String> missingClass = missingStorageClass(input.policy(), member, input.claims());
        if (missingClass.isPresent() && !isCurrentReplica) {
            return missingClass;
        }
        if (input.verdicts().isEmpty() && !isCurrentReplica) {
            // Without a policy, nothing shows that the application may use this member.
            return Optional.of("could not run the workload: no policy places it");
        }
        return input.verdictOn(member)
                .filter(verdict ->
                        !isCurrentReplica && !verdict.allowsWithData() && !verdict.lacksRoom())
                .map(verdict -> "could not run the workload: " + verdict.reason());
    }

    /** Describes the first claim whose mapped storage class the member does not offer. */
    public static Optional<String> missingStorageClass(
            ReplicationPolicy.Spec policy, MemberCluster member, List<ClaimStorage> claims) {
        for (ClaimStorage claim : claims) {
            String className = storageClass(policy, member, claim.storageClass());
            if (member.status().storage().stream()
                    .noneMatch(offer -> matchesClass(offer, className))) {
                return Optional.of(
                        className.isEmpty()
                                ? "has no default storage class"
                                : "has no storage class " + className + " for " + claim.claim());
            }
        }
        return Optional.empty();
    }

    private boolean isWithinGracePeriod(MemberCluster member, Instant now) {
        return member.notReadySince()
                .map(since -> since.plus(options.replaceAfter()).isAfter(now))
                .orElse(false);
    }

    private static boolean matchesClass(MemberStorageClass offer, String className) {
        return className.isEmpty() ? offer.isDefault() : offer.name().equals(className);
    }

    /**
     * Maps a federation-level storage class to a member's class, through the policy's map and then
     * the member's.
     */
    public static String storageClass(
            ReplicationPolicy.Spec policy, MemberCluster member, String federationClass) {
        String replicaClass = policy.storageClassOn(member, federationClass);
        return member.spec().storageClasses().getOrDefault(replicaClass, replicaClass);
    }
}
