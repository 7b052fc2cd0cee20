package dev.portolan.members.informer;

import static com.google.common.base.Preconditions.checkArgument;

import static dev.portolan.members.informer.PodRecord.SHARED;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.Lists;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The pods of one controller that are alike, and have not ended. Immutable.
 *
 * @param key the pod's own if its name matters, as in a StatefulSet; else one that no pod can have
 * @param readySince the times at which the pods became ready: the earliest, and up to {@link
 *     #MAX_LATEST_TIMES} of the latest, in ascending order. Empty unless they are serving
 * @param identities by the name of the pod; empty unless the leader asks for them
 */
public record PodGroup(
        ResourceKey key,
        Traits traits,
        int count,
        Instant lastCreatedAt,
        List<Instant> readySince,
        Map<String, PodIdentity> identities) {
    public static final int MAX_LATEST_TIMES = 8;

    /** The relation of a pod to its node. */
    public enum Binding {
        /** The pod is not scheduled. */
        NONE,
        BOUND,
        /** The node is cordoned, or an autoscaler drains it. */
        CORDONED,
        /** The node does not exist. */
        LOST
    }

    /**
     * The fields that all pods of a group have in common.
     *
     * @param name empty unless it matters; {@code uid} likewise
     * @param usage the requests and devices of each pod, as far as its node offers such resources
     * @param orphanLabels see {@link PodRecord#orphanLabels}
     */
    public record Traits(
            String name,
            String uid,
            PodRecord.Spec spec,
            PodRecord.State state,
            Binding binding,
            ResourceVector usage,
            Map<String, String> orphanLabels) {
        public Traits {
            requireNonNull(spec, "spec");
            state = SHARED.intern(requireNonNull(state, "state"));
            requireNonNull(binding, "binding");
            orphanLabels = ImmutableCopy.of(orphanLabels);
            // An all-zero vector is omitted from the JSON, so it arrives as null.
            usage = usage == null ? ResourceVector.ZERO : SHARED.intern(usage);
        }
    }

    public PodGroup {
        key = shared(key);
        requireNonNull(traits, "traits");
        lastCreatedAt = SHARED.intern(requireNonNull(lastCreatedAt, "lastCreatedAt"));
        readySince = SHARED.intern(List.copyOf(Lists.transform(readySince, SHARED::intern)));
        identities = identities.isEmpty() ? Map.of() : identities;
    }

    /** A member may report a key without its parts. */
    static ResourceKey shared(ResourceKey key) {
        checkArgument(
                key != null && key.type() != null && key.namespace() != null,
                "a key, its type or its namespace is missing");
        return key.interned();
    }

    /**
     * Checks a group that a member has reported.
     *
     * @throws IllegalArgumentException if no pods can have these values
     */
    public void validate() {
        checkArgument(
                key.type().equals(ResourceType.PODS) && !key.namespace().isNone(),
                "%s is no pod",
                key);
        checkArgument(count > 0, "%s has %s pods", key, count);
        checkArgument(
                usage().max(ResourceVector.ZERO).atMost(PodRequest.MAX_AMOUNT).equals(usage()),
                "%s requests %s",
                key,
                usage().toResourceList());
        checkArgument(readySince.size() <= MAX_LATEST_TIMES + 1, "%s has too many times", key);
        checkArgument(identities.isEmpty(), "%s has addresses, which no agent reports", key);
    }

    /** Returns the approximate memory of the group, without its identities. */
    public long bytes() {
        return spec().bytes()
                + key.name().length()
                + traits.name().length()
                + traits.uid().length()
                + key.namespace().name().length()
                + PodRecord.bytesOf(state(), usage(), traits.orphanLabels());
    }

    /** Counts the pods of the groups that match. */
    public static int count(Collection<PodGroup> groups, Predicate<PodGroup> filter) {
        return groups.stream().filter(filter).mapToInt(PodGroup::count).sum();
    }

    public static int count(Collection<PodGroup> groups) {
        return count(groups, _ -> true);
    }

    /** Returns a lower bound of the serving pods that have become ready after a time. */
    public int countReadyAfter(Instant time) {
        return !readySince.isEmpty() && readySince.getFirst().isAfter(time)
                ? count
                : (int) readySince.stream().filter(time::isBefore).count();
    }

    public PodRecord.Spec spec() {
        return traits.spec();
    }

    public PodRecord.State state() {
        return traits.state();
    }

    /** Returns the usage of one pod. */
    public ResourceVector usage() {
        return traits.usage();
    }

    @JsonIgnore
    public boolean isScheduled() {
        return traits.binding() != Binding.NONE;
    }

    @JsonIgnore
    public boolean isReady() {
        return state().isReady();
    }

    @JsonIgnore
    public boolean isTerminating() {
        return state().isTerminating();
    }

    /** Returns true if the pods are ready and not being deleted. */
    @JsonIgnore
    public boolean isServing() {
        return isReady() && !isTerminating();
    }
}
