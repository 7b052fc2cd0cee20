package dev.portolan.members.summary;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.TreeMultiset;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodIdentity;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts pods by their traits. A change visits no other pod. Not thread-safe. */
final class PodTallies {
    /** The mutable form of a {@link PodGroup}. */
    static final class Tally {
        final ResourceKey key;
        final PodGroup.Traits traits;
        private final TreeMultiset<Instant> createdAt = TreeMultiset.create();
        private final TreeMultiset<Instant> readySince = TreeMultiset.create();
        private PersistentMap<String, PodIdentity> identities = PersistentMap.empty();

        private Tally(ResourceKey key, PodGroup.Traits traits) {
            this.key = key;
            this.traits = traits;
        }

        private PodGroup toGroup() {
            List<Instant> latest =
                    Lists.newArrayList(
                            Iterables.limit(
                                    readySince.descendingMultiset(), PodGroup.MAX_LATEST_TIMES));
            if (latest.size() < readySince.size()) {
                latest.add(readySince.elementSet().first());
            }
            return new PodGroup(
                    key,
                    traits,
                    createdAt.size(),
                    createdAt.elementSet().last(),
                    latest.reversed(),
                    identities);
        }
    }

    private record Kind(Namespace namespace, PodGroup.Traits traits) {}

    private final Map<Kind, Tally> tallies = new HashMap<>();
    private final Set<Tally> changed = new LinkedHashSet<>();
    private PersistentMap<ResourceKey, PodGroup> groups = PersistentMap.empty();
    private long anonymousGroups;

    Tally add(PodRecord pod, PodGroup.Traits traits) {
        Tally tally =
                tallies.computeIfAbsent(
                        new Kind(pod.key().namespace(), traits),
                        kind ->
                                new Tally(
                                        traits.name().isEmpty() ? nextKey(kind) : pod.key(),
                                        traits));
        tally.createdAt.add(pod.createdAt());
        if (pod.state().isReady() && !pod.state().isTerminating()) {
            tally.readySince.add(pod.readyChangedAt());
        }
        pod.identity()
                .ifPresent(
                        found -> tally.identities = tally.identities.with(pod.key().name(), found));
        changed.add(tally);
        return tally;
    }

    /** The name of a pod cannot contain a slash. */
    private ResourceKey nextKey(Kind kind) {
        return new ResourceKey(ResourceType.PODS, kind.namespace(), "/" + ++anonymousGroups);
    }

    void remove(PodRecord pod, Tally tally) {
        tally.createdAt.remove(pod.createdAt());
        tally.readySince.remove(pod.readyChangedAt());
        tally.identities = tally.identities.without(pod.key().name());
        changed.add(tally);
    }

    /** Returns the current version of the groups. */
    Map<ResourceKey, PodGroup> groups() {
        // The former and the present group of a named pod have the same key.
        List<PodGroup> filled = new ArrayList<>();
        for (Tally tally : changed) {
            if (tally.createdAt.isEmpty()) {
                tallies.remove(new Kind(tally.key.namespace(), tally.traits));
                groups = groups.without(tally.key);
            } else {
                filled.add(tally.toGroup());
            }
        }
        changed.clear();
        filled.forEach(group -> groups = groups.with(group.key(), group));
        return groups;
    }
}
