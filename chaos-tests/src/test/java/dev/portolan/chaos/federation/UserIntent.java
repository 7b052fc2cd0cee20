package dev.portolan.chaos.federation;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        STOP
    }

    /** An object as the operator has written it, or as it was when the operator deleted it. */
    record Version(Document content, boolean isDeleted) {}

    private record Written(Duration at, Version version) {}

    private final Map<ResourceKey, List<Written>> history = new TreeMap<>();
    private final Map<Map.Entry<String, Consent>, Duration> deadlines = new HashMap<>();
    private Duration calmTime = Duration.ZERO;
    private boolean hasLostState;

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
        hasLostState = true;
    }

    boolean hasLostState() {
        return hasLostState;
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
}
