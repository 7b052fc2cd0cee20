package dev.portolan.model.cluster;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a MemberCluster that concerns objects left in the member by another federation.
 *
 * @param allowed whether the annotation {@link #ANNOTATION} lets this federation take them over
 * @param workloads replicas by {@link #id}; empty until the member has reported them
 */
public record Adoption(boolean allowed, Optional<Map<String, Integer>> workloads) {
    /**
     * Allows adoption if set to {@code "true"}, on a MemberCluster or on one object in a member.
     */
    public static final String ANNOTATION = "portolan.dev/adopt";

    /** The status field that holds {@link #workloads}. */
    public static final String STATUS_FIELD = "adoptable";

    public Adoption {
        workloads = workloads.map(Map::copyOf);
    }

    /** Reads the annotation and the status field of a MemberCluster. */
    public static Adoption of(Document member) {
        Map<String, Integer> workloads = new HashMap<>();
        member.at("status", STATUS_FIELD)
                .properties()
                .forEach(entry ->
                        workloads.put(entry.getKey(), Math.max(0, entry.getValue().asInt())));
        return new Adoption(
                isAllowedBy(member),
                member.has("status", STATUS_FIELD) ? Optional.of(workloads) : Optional.empty());
    }

    /** Returns true if the object carries the annotation. */
    public static boolean isAllowedBy(Document object) {
        return object.text("metadata", "annotations", ANNOTATION).equals("true");
    }

    /** Returns a workload's key in the status field, such as {@code shop/web-deployment}. */
    public static String id(Namespace namespace, String kind, String name) {
        return namespace.name() + "/" + name + "-" + kind.toLowerCase(Locale.ROOT);
    }
}
