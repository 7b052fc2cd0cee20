package dev.portolan.integrations.alerts;

import com.google.common.collect.Comparators;

import dev.portolan.model.cluster.AlertPolicy;
import dev.portolan.model.cluster.AlertPolicy.Firing;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides {@code AlertPolicy.status.firing}. Its size depends on the number of members, and not on
 * that of alerts. Pure.
 */
final class FiringAlerts {
    private static final int MAX_GROUPS_PER_MEMBER = 8;

    /** The group of the entry that stands for all further ones. Only expiry ends it. */
    private static final String OVERFLOW = "*";

    /** The least time between two writes of a repeated notification. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

    /**
     * The time that Alertmanager gets to reach a new leader, so that an outage of the control
     * cluster ends no alert.
     */
    private static final Duration LEADER_GRACE = Duration.ofMinutes(2);

    private FiringAlerts() {}

    /**
     * Returns the entries after a notification. It changes only those of the members that it names,
     * because the Alertmanagers of several members may use one group key.
     *
     * @param members the names in the notification that are members
     */
    static List<Firing> after(
            AlertNotification notification,
            AlertPolicy policy,
            Set<ClusterName> members,
            Instant now) {
        Map<String, String> matches = matchesByMember(notification, policy);
        String group = notification.group();
        List<Firing> entries = new ArrayList<>(policy.status().firing());
        for (ClusterName member : members) {
            String name = matches.get(member.value());
            if (name != null) {
                refresh(entries, new Firing(member, group, name, now, now));
            } else if (notification.isComplete()) {
                entries.removeIf(
                        entry -> entry.member().equals(member) && entry.group().equals(group));
            }
        }
        return entries;
    }

    /**
     * Returns the name of a firing, matching alert for each value of the member label; the empty
     * value stands for none.
     */
    static Map<String, String> matchesByMember(AlertNotification notification, AlertPolicy policy) {
        Map<String, String> names = new HashMap<>();
        notification.alerts().stream()
                .filter(alert ->
                        alert.status() == AlertNotification.State.firing
                                && policy.spec().selector().matches(alert.labels()))
                .forEach(alert ->
                        names.computeIfAbsent(
                                alert.labels().getOrDefault(policy.spec().memberLabel(), ""),
                                _ -> alert.name()));
        return names;
    }

    static Instant expiryOf(Firing entry, Duration lifetime, Instant leaderSince) {
        return Comparators.max(entry.lastSeen().plus(lifetime), leaderSince.plus(LEADER_GRACE));
    }

    /** Returns the update of a policy's entries. */
    static Write write(StoredObject policy, List<Firing> entries) {
        return Write.status(policy, Json.tree(new AlertPolicy.Status(entries)));
    }

    private static void refresh(List<Firing> entries, Firing seen) {
        Map<String, Firing> groups = new HashMap<>();
        entries.stream()
                .filter(entry -> entry.member().equals(seen.member()))
                .forEach(entry -> groups.put(entry.group(), entry));
        String group =
                groups.containsKey(seen.group()) || groups.size() < MAX_GROUPS_PER_MEMBER
                        ? seen.group()
                        : OVERFLOW;
        Firing before = groups.get(group);
        var next =
                new Firing(
                        seen.member(),
                        group,
                        seen.name(),
                        before == null ? seen.since() : before.since(),
                        seen.lastSeen());
        if (before == null) {
            entries.add(next);
        } else if (Duration.between(before.lastSeen(), seen.lastSeen())
                        .abs()
                        .compareTo(REFRESH_INTERVAL)
                >= 0) {
            entries.set(entries.indexOf(before), next);
        }
    }
}
