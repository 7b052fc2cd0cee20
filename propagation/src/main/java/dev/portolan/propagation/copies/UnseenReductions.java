package dev.portolan.propagation.copies;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.MemberReplicaCounts;
import dev.portolan.propagation.observe.MemberView;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The deletions and scale-downs in one member that its watch has yet to show. A move that turns
 * back must not count on the replicas that they have stopped. Thread-safe.
 */
final class UnseenReductions {
    private final Map<ResourceKey, Reduction> reductions = new ConcurrentHashMap<>();

    private record Reduction(List<String> formerVersion, int replicas) {}

    /** Notes a write that is about to be sent, if it takes replicas away. */
    void record(ResourceKey key, CopyPlan plan, MemberView view) {
        Optional<Integer> left =
                plan.deletes()
                        ? Optional.of(0)
                        : plan.apply()
                                .filter(CopyPlan.Apply::scalesDown)
                                .map(apply -> apply.replicasIn(apply.body()).asInt());
        left.filter(_ -> view.managedObjects().containsKey(key))
                .ifPresent(replicas ->
                        reductions.put(key, new Reduction(versionOf(key, view), replicas)));
    }

    void forget(ResourceKey key) {
        reductions.remove(key);
    }

    /** Forgets the writes that a view shows, and returns their objects. */
    Set<ResourceKey> removeShownBy(MemberView view) {
        Set<ResourceKey> shown = new HashSet<>();
        reductions.forEach((key, reduction) -> {
            if (!reduction.formerVersion().equals(versionOf(key, view))
                    && reductions.remove(key, reduction)) {
                shown.add(key);
            }
        });
        return shown;
    }

    MemberReplicaCounts applyTo(ResourceKey key, MemberReplicaCounts observed) {
        Reduction reduction = reductions.get(key);
        return reduction == null
                ? observed
                : new MemberReplicaCounts(
                        observed.replicas(), Math.min(observed.ready(), reduction.replicas()));
    }

    private static List<String> versionOf(ResourceKey key, MemberView view) {
        Document copy = view.managedObjects().get(key);
        return copy == null
                ? List.of()
                : List.of(
                        copy.uid(),
                        copy.text("metadata", "generation"),
                        ManagedMetadata.contentDigest(copy));
    }
}
