package dev.portolan.propagation.diff;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.policy.RolloutRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ContentPins;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.staging.VersionContent;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares the copies that the members should have in two states. Used once; not thread-safe. */
public final class CopyComparison {
    /** The size of the rendered copies that one request may compare, and that it may return. */
    private static final long MAX_COMPARED_BYTES = 256L << 20;

    private static final long MAX_RESULT_BYTES = 8L << 20;

    private final Side before;
    private final Side after;
    private final ResourceStore afterStore;
    private final Predicate<ResourceKey> mayGet;
    private final List<FleetDiff.CopyChange> changes = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private long comparedBytes;
    private long resultBytes;

    /** One state, with its desired objects including the Namespaces that follow them. */
    private record Side(FederationSnapshot snapshot, Map<ResourceKey, DesiredObject> objects) {
        static Side of(FederationSnapshot snapshot) {
            Map<ResourceKey, DesiredObject> objects = new HashMap<>(snapshot.intents().byKey());
            // A staged rollout delays a change. The comparison shows its end.
            objects.replaceAll((_, desired) -> desired.withPins(ContentPins.NONE));
            Map<Namespace, Map<ClusterName, Integer>> hosts = new HashMap<>();
            objects.forEach((key, desired) -> {
                for (ClusterName member : desired.shares().keySet()) {
                    hosts.computeIfAbsent(key.namespace(), _ -> new HashMap<>()).put(member, 0);
                }
            });
            hosts.forEach((namespace, shares) ->
                    snapshot.objects()
                            .find(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                            .ifPresent(template ->
                                    objects.putIfAbsent(
                                            template.key(),
                                            new DesiredObject(template, 0, shares))));
            return new Side(snapshot, objects);
        }

        Set<ClusterName> members(ResourceKey key) {
            DesiredObject desired = objects.get(key);
            return desired == null ? Set.of() : desired.shares().keySet();
        }

        boolean lacksPolicy(ResourceKey key) {
            List<PlacedWorkload> users = snapshot.usersOf(key);
            return !users.isEmpty()
                    && users.stream().allMatch(user -> user.placement().lostItsPolicy());
        }

        /** Returns the copy of the newest template. */
        Optional<Document> render(ResourceKey key, ClusterName name) {
            return render(objects.get(key), name);
        }

        /** Returns the copy in the version that a staged rollout has given the member. */
        Optional<Document> renderStaged(ResourceKey key, ClusterName name) {
            return render(
                    snapshot.desired(key).map(desired -> desired.in(name)).orElse(objects.get(key)),
                    name);
        }

        private Optional<Document> render(@Nullable DesiredObject desired, ClusterName name) {
            FederationSnapshot.Member member = snapshot.members().get(name);
            Integer share = desired == null ? null : desired.shares().get(name);
            return desired == null || member == null || share == null
                    ? Optional.empty()
                    : Optional.of(
                            CopyText.withoutStamps(
                                    new ManifestCache(new FederationUid("diff"))
                                            .render(desired, member.cluster(), share)));
        }
    }

    private record Pair(Optional<Document> before, Optional<Document> after) {
        long weight() {
            return before.map(Document::weight).orElse(0L) + after.map(Document::weight).orElse(0L);
        }
    }

    /**
     * @param mayGet tests whether the caller may read an object
     */
    public CopyComparison(
            FederationSnapshot before,
            FederationSnapshot after,
            ResourceStore afterStore,
            Predicate<ResourceKey> mayGet) {
        this.before = Side.of(before);
        this.after = Side.of(after);
        this.afterStore = afterStore;
        this.mayGet = mayGet;
    }

    /**
     * @throws TooLargeException if too much would change
     */
    public FleetDiff compare(List<WhatIf.Change> placements) {
        Set<ClusterName> changedMembers = new HashSet<>();
        after.snapshot()
                .members()
                .forEach((name, member) -> {
                    if (!member.equals(before.snapshot().members().get(name))) {
                        changedMembers.add(name);
                    }
                });
        Set<ResourceKey> keys = new TreeSet<>(before.objects().keySet());
        keys.addAll(after.objects().keySet());
        for (ResourceKey key : keys) {
            Set<ClusterName> members = new TreeSet<>(before.members(key));
            members.addAll(after.members(key));
            if (Objects.equals(before.objects().get(key), after.objects().get(key))
                    && before.lacksPolicy(key) == after.lacksPolicy(key)) {
                members.retainAll(changedMembers);
            }
            if (!members.isEmpty() && isVisible(key)) {
                compareCopies(key, members);
            }
        }
        List<FleetDiff.Move> moves =
                placements.stream()
                        .filter(change ->
                                hasReplicas(change) && isVisible(Placement.key(change.workload())))
                        .map(change ->
                                new FleetDiff.Move(
                                        display(
                                                change.workload().kind(),
                                                change.workload().namespace(),
                                                change.workload().name()),
                                        change.before(),
                                        change.after(),
                                        change.unplaced(),
                                        change.reason()))
                        .toList();
        return new FleetDiff(changes, moves, List.copyOf(notes));
    }

    private static boolean hasReplicas(WhatIf.Change change) {
        return change.unplaced() > 0
                || Stream.concat(change.before().stream(), change.after().stream())
                        .anyMatch(share -> share.replicas() > 0);
    }

    /** The members of an object are otherwise known only to the readers of its Placement. */
    private boolean isVisible(ResourceKey key) {
        Namespace namespace =
                key.type().equals(ResourceType.NAMESPACES)
                        ? Namespace.of(key.name())
                        : key.namespace();
        boolean visible =
                mayGet.test(key)
                        && mayGet.test(new ResourceKey(ResourceType.PLACEMENTS, namespace, ""));
        if (!visible && !key.type().equals(ResourceType.NAMESPACES)) {
            notes.add("Objects that you may not read are not shown.");
        }
        return visible;
    }

    private void compareCopies(ResourceKey key, Set<ClusterName> members) {
        DesiredObject desired =
                Objects.requireNonNull(
                        after.objects().getOrDefault(key, before.objects().get(key)));
        String object = display(desired.template().content().kind(), key.namespace(), key.name());
        Map<Pair, List<ClusterName>> groups = new LinkedHashMap<>();
        for (ClusterName member : members) {
            changeIn(key, member, object)
                    .ifPresent(pair -> groups.computeIfAbsent(pair, this::newGroup).add(member));
        }
        groups.forEach((pair, group) -> {
            changes.add(
                    CopyText.masked(
                            new FleetDiff.CopyChange(object, group, pair.before(), pair.after())));
            group.forEach(member -> noteObstacles(key, object, member, pair));
        });
        if (!groups.isEmpty()) {
            noteRollout(key);
        }
    }

    private Optional<Pair> changeIn(ResourceKey key, ClusterName member, String object) {
        Pair pair;
        try {
            pair = new Pair(previousCopy(key, member, object), after.render(key, member));
        } catch (OverrideFailure e) {
            notes.add(object + " would not be written: " + e.getMessage());
            return Optional.empty();
        }
        if (pair.after().isPresent() && after.lacksPolicy(key)) {
            notes.add(
                    object + " would stay in " + member + ", under the rules of its last policy.");
        }
        comparedBytes += pair.weight();
        requireWithin(comparedBytes, MAX_COMPARED_BYTES);
        // A shared object outlives its Placements, and the member may have it already.
        boolean isHidden =
                ManagedMetadata.isShared(key)
                        && (pair.before().isEmpty() || pair.after().isEmpty());
        return isHidden || pair.before().equals(pair.after())
                ? Optional.empty()
                : Optional.of(pair);
    }

    private Optional<Document> previousCopy(ResourceKey key, ClusterName member, String object) {
        try {
            return isEdited(key) ? before.renderStaged(key, member) : before.render(key, member);
        } catch (OverrideFailure e) {
            notes.add(object + " is shown as new, because at present " + e.getMessage());
            return Optional.empty();
        }
    }

    /** A change of scale or placement starts no rollout, so the members keep their versions. */
    private boolean isEdited(ResourceKey key) {
        DesiredObject old = before.objects().get(key);
        DesiredObject next = after.objects().get(key);
        return old != null
                && next != null
                && !VersionContent.Part.of(old).isSame(VersionContent.Part.of(next));
    }

    private List<ClusterName> newGroup(Pair pair) {
        resultBytes += pair.weight();
        requireWithin(resultBytes, MAX_RESULT_BYTES);
        return new ArrayList<>();
    }

    private static void requireWithin(long bytes, long limit) {
        if (bytes > limit) {
            throw new TooLargeException(
                    "the copies that would change exceed "
                            + (limit >> 20)
                            + " MiB; compare fewer manifests at once");
        }
    }

    private void noteObstacles(ResourceKey key, String object, ClusterName member, Pair pair) {
        var controls = after.snapshot().controls();
        controls.suspendedBy(key)
                .ifPresent(source ->
                        notes.add(
                                object
                                        + " would wait: its propagation is suspended by "
                                        + source
                                        + "."));
        if (after.snapshot().intents().control().isPaused()) {
            notes.add("Changes in " + member + " would wait: the control cluster is paused.");
        } else if (controls.suspendedMembers().contains(member)) {
            notes.add("Changes in " + member + " would wait: the member is suspended.");
        }
        if (pair.after().isEmpty() && key.type().holdsData()) {
            notes.add(object + " would keep its data in the members until you delete it.");
        }
    }

    private void noteRollout(ResourceKey key) {
        for (PlacedWorkload placed : after.snapshot().usersOf(key)) {
            Placement placement = placed.placement();
            if (before.snapshot().placements().containsKey(placement.key())
                    && (placed.workload().equals(key)
                            || (placement.namespace().equals(key.namespace())
                                    && placement.configuration().contains(key)))
                    && placement
                            .policyKey()
                            .flatMap(policy -> afterStore.getLocal(policy))
                            .flatMap(policy -> RolloutRule.read(policy.content()))
                            .isPresent()) {
                notes.add(
                        placement.spec().policy()
                                + " rolls changes out in waves; this is the result after the last"
                                + " wave.");
            }
        }
    }

    private static String display(String kind, Namespace namespace, String name) {
        return kind + " " + (namespace.isNone() ? "" : namespace + "/") + name;
    }

    /** A refusal to compare, because the copies would take too much memory. */
    public static final class TooLargeException extends RuntimeException {
        private TooLargeException(String message) {
            super(message);
        }
    }
}
