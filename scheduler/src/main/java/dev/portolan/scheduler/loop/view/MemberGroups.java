package dev.portolan.scheduler.loop.view;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.Workload;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members that need a closer look, so that a decision does not visit the others.
 *
 * @param changingPods those with a LimitRange or a RuntimeClass
 * @param uncallable those that no other member can call
 * @param allocatable the sum over all members
 */
record MemberGroups(
        List<MemberCluster> all,
        List<MemberCluster> changingPods,
        Set<ClusterName> uncallable,
        ResourceVector allocatable) {
    static MemberGroups of(List<MemberCluster> members) {
        Multiset<String> networks =
                HashMultiset.create(Lists.transform(members, member -> member.spec().podNetwork()));
        networks.setCount("", 0);
        return new MemberGroups(
                members,
                members.stream()
                        .filter(member -> changesPods(member.status().admission()))
                        .toList(),
                members.stream()
                        .filter(member ->
                                member.isBehindNat()
                                        && networks.count(member.spec().podNetwork()) < 2)
                        .map(MemberCluster::name)
                        .collect(Collectors.toUnmodifiableSet()),
                members.stream()
                        .map(member ->
                                member.status()
                                        .allocatable()
                                        .atMost(Long.MAX_VALUE / members.size()))
                        .reduce(ResourceVector.ZERO, ResourceVector::plus));
    }

    private static boolean changesPods(PodAdmission admission) {
        return !admission.defaultRequests().isEmpty()
                || !admission.runtimeClasses().orElse(Map.of()).isEmpty();
    }

    /**
     * Returns the workload with its pods as each member would create them. A new LimitRange does
     * not enlarge those that run.
     */
    Workload admit(Workload workload, Optional<Placement> current) {
        List<MemberCluster> concerned = workload.traits().devices().isEmpty() ? changingPods : all;
        if (concerned.isEmpty() || workload.request().pods() == 0) {
            return workload;
        }
        Map<ClusterName, ResourceVector> running = new HashMap<>();
        current.ifPresent(placement ->
                placement.status().clusters().stream()
                        .filter(report -> report.observed().pods() > 0)
                        .forEach(report ->
                                running.put(
                                        report.cluster(),
                                        report.observed().dividedBy(report.observed().pods()))));
        Map<ClusterName, MemberDemand> demands = new HashMap<>(workload.overridden());
        var budget = new CelBudget(CelBudget.EXPRESSION_UNITS);
        for (MemberCluster member : concerned) {
            MemberDemand written = workload.demandOn(member.name());
            MemberDemand admitted =
                    written.admittedBy(member.status().admission(), workload.ref().namespace());
            if (written.request().equals(running.get(member.name()))) {
                admitted = admitted.withRequest(written.request());
            }
            admitted = new DeviceMatcher(member, budget).resolve(admitted);
            if (!admitted.equals(written)) {
                demands.put(member.name(), admitted);
            }
        }
        return workload.withOverridden(demands);
    }
}
