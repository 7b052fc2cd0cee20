package dev.portolan.chaos.federation;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The record of what the operator has asked for, against which losses are judged. It learns only
 * from accepted requests and injected faults, never from Portolan's own records, and no restore
 * rolls it back.
 */
final class UserIntent {
    /** The time without faults in which an act must have had its effect on pods. */
    private static final Duration EFFECT_TIME = Duration.ofMinutes(2);

    enum Consent {
        /** Pods may stop in order to start elsewhere. */
        MOVE,
        /** Pods may stop for good. */
        STOP,
        /** Pods may stop if a rollback of the disks undoes a recent edit. */
        UNDO
    }

    /** An object as the operator has written it, or as it was when the operator deleted it. */
    record Version(Document content, boolean isDeleted) {}

    private record Written(Duration at, Version version) {}

    private final Map<ResourceKey, List<Written>> history = new TreeMap<>();
    private final Map<Map.Entry<String, Consent>, Duration> deadlines = new HashMap<>();
    private final Multiset<String> surplusPods = HashMultiset.create();
    private final Multiset<String> rollouts = HashMultiset.create();
    private final Set<Map.Entry<ClusterName, ResourceKey>> givenUp = new HashSet<>();
    private int protectionEnds;
    private Duration calmTime = Duration.ZERO;
    private int lossesOfState;
    private Duration lastLossOfState = Duration.ZERO;

    /**
     * Returns the time on a clock that stands still while anything may delay the effect of an act.
     */
    Duration calmTime() {
        return calmTime;
    }

    void recordCalmStep() {
        calmTime = calmTime.plus(FederationClock.STEP);
    }

    void recordVersion(ResourceKey key, Version version) {
        history.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Written(calmTime, version));
    }

    /** Returns true if the latest version, or one written since a calm time, passes a test. */
    boolean askedSince(Duration since, ResourceKey key, Predicate<Version> test) {
        List<Written> versions = history.getOrDefault(key, List.of());
        return versions.stream()
                .filter(written ->
                        written.at().compareTo(since) >= 0 || written.equals(versions.getLast()))
                .map(Written::version)
                .anyMatch(test);
    }

    /**
     * Records that the control cluster has forgotten something, so that stray copies are to be
     * expected.
     */
    void recordLossOfState() {
        lossesOfState++;
        lastLossOfState = calmTime;
    }

    /** A member that joins again shows only now what the control cluster has forgotten about it. */
    void recordJoin() {
        lastLossOfState = calmTime;
    }

    boolean hasLostState() {
        return lossesOfState > 0;
    }

    Duration calmTimeSinceLossOfState() {
        return calmTime.minus(lastLossOfState);
    }

    int lossesOfState() {
        return lossesOfState;
    }

    void allow(String application, Consent consent) {
        deadlines.put(Map.entry(application, consent), calmTime.plus(EFFECT_TIME));
    }

    void allowAll(Consent consent) {
        Manifests.APPLICATIONS.forEach(application -> allow(application, consent));
    }

    boolean allows(String application, Consent consent) {
        return deadlines
                        .getOrDefault(Map.entry(application, consent), Duration.ZERO)
                        .compareTo(calmTime)
                > 0;
    }

    /**
     * Returns every version of an object that the operator has written or deleted, oldest first.
     */
    List<Document> versionsOf(ResourceKey key) {
        return history.getOrDefault(key, List.of()).stream()
                .map(written -> written.version().content())
                .toList();
    }

    /** A rollback of the last few writes can go unnoticed, and then has no preview. */
    void recordRollbackOfDisks() {
        Manifests.APPLICATIONS.stream()
                .filter(application -> allows(application, Consent.UNDO))
                .forEach(application -> allow(application, Consent.STOP));
    }

    /**
     * Disks that return into a pause look like a restart, so the deletions of that pause count
     * again.
     */
    void repeatDeletions(Predicate<ResourceKey> isAbsent) {
        for (ResourceKey key : history.keySet()) {
            history.get(key).reversed().stream()
                    .map(Written::version)
                    .filter(version -> version.isDeleted() && isAbsent.test(key))
                    .findFirst()
                    .ifPresent(deletion -> recordVersion(key, deletion));
        }
    }

    /** Lets a number of pods stop, at any time. */
    void allowScaleDown(String application, int pods) {
        surplusPods.add(application, pods);
    }

    /** Counts a stopped pod against the scale-downs, and returns false if they are used up. */
    boolean takeSurplusPod(String application) {
        return surplusPods.remove(application);
    }

    /** Lets the pod template of each copy change once more, and change back. */
    void allowRollout(String application) {
        rollouts.add(application);
    }

    int allowedTemplateChanges(String application) {
        return 2 * rollouts.count(application);
    }

    /** Records the request to delete one member's copy of a claim. */
    void giveUp(ClusterName member, ResourceKey claim) {
        givenUp.add(Map.entry(member, claim));
    }

    /** Returns true once after {@link #giveUp}. */
    boolean takeGivenUp(ClusterName member, ResourceKey claim) {
        return givenUp.remove(Map.entry(member, claim));
    }

    /** Records a request that takes a claim out of its volume group. */
    void recordEndOfProtection() {
        protectionEnds++;
    }

    int protectionEnds() {
        return protectionEnds;
    }

    boolean hasRequestedRestore() {
        return history.keySet().stream()
                .filter(key -> key.type().equals(ResourceType.RECOVERY_OPERATIONS))
                .anyMatch(key -> versionsOf(key).getLast().text("spec", "type").equals("Restore"));
    }
}
