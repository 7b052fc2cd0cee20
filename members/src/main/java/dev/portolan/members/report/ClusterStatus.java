package dev.portolan.members.report;

import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.observe.AgentHealth;
import dev.portolan.members.observe.Inventory;
import dev.portolan.members.observe.MemberView;
import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Builds {@code MemberCluster.status} from a member's view. Pure. Heartbeats and jitter change
 * nothing.
 */
final class ClusterStatus {
    private ClusterStatus() {}

    /** Returns the object with its new status, or empty if the status is unchanged. */
    static Optional<Document> next(
            Document stored,
            MemberView view,
            ServingRule serving,
            Set<ResourceType> placedTypes,
            Instant now) {
        if (view.health().ready().isEmpty()) {
            return Optional.empty();
        }
        MemberCluster member = MemberCluster.read(stored);
        MemberView.Health health = view.health();
        List<Condition> conditions = new ArrayList<>(member.status().conditions());
        set(
                conditions,
                Condition.of(
                        MemberCluster.READY,
                        view.isReady(),
                        health.reason(),
                        health.message(),
                        now));
        set(conditions, health.agent().condition(now));
        serving.condition(member, health).ifPresent(condition -> set(conditions, condition));
        MemberCluster.Status after = status(stored, conditions, view, placedTypes, now);
        return after.equals(member.status())
                ? Optional.empty()
                : Optional.of(stored.edit(root -> root.set("status", Json.tree(after))));
    }

    /** Replaces a condition in place, because a new order would count as a change. */
    private static void set(List<Condition> conditions, Condition next) {
        Condition merged = next.mergeInto(conditions).getLast();
        conditions.replaceAll(known -> known.type().equals(next.type()) ? merged : known);
        if (!conditions.contains(merged)) {
            conditions.add(merged);
        }
    }

    private static MemberCluster.Status status(
            Document stored,
            List<Condition> conditions,
            MemberView view,
            Set<ResourceType> placedTypes,
            Instant now) {
        MemberCluster.Status before = MemberCluster.read(stored).status();
        Optional<Inventory> inventory = view.inventory();
        return new MemberCluster.Status(
                conditions,
                inventory.map(Inventory::kubernetesVersion).orElse(before.kubernetesVersion()),
                inventory.map(Inventory::apis).orElse(before.apis()),
                inventory.map(Inventory::nodeShapes).orElse(before.nodeShapes()),
                inventory.map(Inventory::allocatable).orElse(before.allocatable()),
                inventory.map(Inventory::foreign).orElse(before.foreign()),
                inventory.map(Inventory::storage).orElse(before.storage()),
                LatencyDamping.next(before.latency(), view.report().latency(), now),
                conditions.equals(before.conditions())
                        ? before.heartbeat()
                        : view.health().agent().heartbeat().or(before::heartbeat),
                unreachable(before, view),
                before.clusterId(),
                before.endpoint(),
                view.health().agent().reason() == AgentHealth.Reason.NoAgent
                        ? Optional.empty()
                        : view.report().agent().or(before::agent),
                inventory.map(Inventory::nodePools).orElse(before.nodePools()),
                view.observed()
                        ? Optional.of(view.facts().adoptable())
                                .filter(found -> Adoption.isAllowedBy(stored) || !found.isEmpty())
                        : before.adoptable(),
                AppliedTypes.next(before, view, placedTypes),
                volumeClaims(before, view));
    }

    /** Only a complete list from a Ready member shows that a claim is gone. */
    private static Map<String, List<String>> volumeClaims(
            MemberCluster.Status before, MemberView view) {
        return view.isReady() && view.facts().synced().contains(ResourceType.VOLUME_CLAIMS)
                ? view.facts().volumeClaims()
                : before.volumeClaims();
    }

    /**
 * Returns the peers that the member cannot reach. The list is cleared when the agent stops, so that its last report does not divert traffic forever.
 */
    private static List<ClusterName> unreachable(MemberCluster.Status before, MemberView view) {
        if (view.isReady() && !view.health().agent().isReady()) {
            return List.of();
        }
        return view.report().equals(AgentReport.NOTHING)
                ? before.unreachable()
                : view.report().unreachable();
    }
}
