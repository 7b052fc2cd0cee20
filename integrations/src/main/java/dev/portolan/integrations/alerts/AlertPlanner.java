package dev.portolan.integrations.alerts;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;

import dev.portolan.model.cluster.AlertActions;
import dev.portolan.model.cluster.AlertPolicy;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberAlert;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which alerts act on which members, within the share of members that they may take out.
 * Pure.
 */
final class AlertPlanner {
    /** The numbers of members that alerts may take out: of all, and of the usable ones. */
    record Limit(int all, int usable) {}

    private record Match(AlertPolicy policy, AlertPolicy.Firing alert, MemberCluster member) {
        AlertActions wanted() {
            return policy.spec().mode() == AlertPolicy.Mode.Enforce
                    ? policy.spec().actions()
                    : AlertActions.NONE;
        }

        boolean isEvicted() {
            return evicts(wanted()) && member.alertThat(AlertPlanner::evicts).isPresent();
        }
    }

    /**
     * An eviction, such as a quarantine, comes first. Then a member that is out stays out, so that
     * a storm moves no work back and forth.
     */
    private static final Comparator<Match> PRECEDENCE =
            Comparator.comparing((Match match) -> !evicts(match.wanted()))
                    .thenComparing(match -> !match.isEvicted())
                    .thenComparing(match -> !takesOut(match.member().status().alerts()))
                    .thenComparing(match -> match.alert().since())
                    .thenComparing(match -> match.member().name());

    private AlertPlanner() {}

    /**
     * Returns {@code status.alerts} for each member.
     *
     * @param policies the policies in the order of their names, without expired alerts
     * @param members at least those that the alerts name
     */
    static ListMultimap<ClusterName, MemberAlert> plan(
            List<AlertPolicy> policies, List<MemberCluster> members, Limit limit) {
        List<Match> matches = matches(policies, Maps.uniqueIndex(members, MemberCluster::name));
        Set<ClusterName> out = takenOut(matches, limit);
        ListMultimap<ClusterName, MemberAlert> alerts = ArrayListMultimap.create();
        for (Match match : matches) {
            alerts.put(
                    match.member().name(),
                    new MemberAlert(
                            match.policy().name(),
                            match.alert().name(),
                            stateOf(match, out),
                            match.policy().spec().actions()));
        }
        return alerts;
    }

    /** Returns false for a member that is out anyway. */
    static boolean isUsable(MemberCluster member) {
        return member.isServing() && !member.isDrained();
    }

    static boolean takesOut(List<MemberAlert> alerts) {
        return alerts.stream().anyMatch(alert -> alert.effective().takesOut());
    }

    /**
     * The share holds among all members, and among the usable ones. A quarantine is exempt from the
     * latter, or the loss of another member would send work back into it.
     */
    private static Set<ClusterName> takenOut(List<Match> matches, Limit limit) {
        int usableRoom = limit.usable();
        Set<ClusterName> out = new HashSet<>();
        for (Match match :
                matches.stream()
                        .filter(found -> found.wanted().takesOut())
                        .sorted(PRECEDENCE)
                        .toList()) {
            MemberCluster member = match.member();
            boolean fits =
                    isUsable(member)
                            ? usableRoom > 0 || match.isEvicted()
                            : takesOut(member.status().alerts());
            if (fits && out.size() < limit.all() && out.add(member.name()) && isUsable(member)) {
                usableRoom--;
            }
        }
        return out;
    }

    private static boolean evicts(AlertActions actions) {
        return actions.taint().equals(Optional.of(Taint.Effect.NoExecute));
    }

    private static List<Match> matches(
            List<AlertPolicy> policies, Map<ClusterName, MemberCluster> members) {
        List<Match> matches = new ArrayList<>();
        for (AlertPolicy policy : policies) {
            Set<ClusterName> seen = new HashSet<>();
            for (AlertPolicy.Firing alert : policy.status().firing()) {
                MemberCluster member = members.get(alert.member());
                if (member != null && seen.add(alert.member())) {
                    matches.add(new Match(policy, alert, member));
                }
            }
        }
        return matches;
    }

    private static MemberAlert.State stateOf(Match match, Set<ClusterName> out) {
        if (match.policy().spec().mode() == AlertPolicy.Mode.Report) {
            return MemberAlert.State.Reported;
        }
        return match.wanted().takesOut() && !out.contains(match.member().name())
                ? MemberAlert.State.Limited
                : MemberAlert.State.Enforced;
    }
}
